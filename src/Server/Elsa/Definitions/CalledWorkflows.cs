using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Operations.Triggers;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>Keeps a request from deleting or retracting a workflow that others still start.</summary>
internal sealed class CalledWorkflows(IServiceProvider services)
{
    public static async Task GuardAsync(HttpRequest request, Func<WorkflowDefinition, bool> isRemoved)
    {
        if (request.Query["force"] == "true")
            return;

        var called = request.HttpContext.RequestServices.GetRequiredService<CalledWorkflows>();
        var refusals = await called.RefusalsAsync(isRemoved, replacements: [], request.HttpContext.RequestAborted);
        if (refusals.Count > 0)
            throw new WorkflowIsCalledException(string.Join(' ', refusals));
    }

    /// <summary>Workflows that go together may call each other. The replacements are published at the same time.</summary>
    public async Task<List<string>> RefusalsAsync(
        Func<WorkflowDefinition, bool> isRemoved, IReadOnlyList<JsonObject> replacements, CancellationToken token)
    {
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var published = (await definitions.ListAsync(VersionOptions.Published, token)).ToLookup(isRemoved);
        if (!published.Contains(true))
            return [];

        var staying = published[false].ExceptBy(replacements.Select(IdOf), one => one.DefinitionId).ToList();
        var callers = staying.Select(one => one.Document).Concat(replacements)
            .Select(document => (Name: $"'{document["name"] ?? IdOf(document)}'", Document: document))
            .ToList();
        var unfinished = new InstanceFilter { Status = WorkflowStatus.Running, Take = int.MaxValue };
        var runs = await services.GetRequiredService<IWorkflowInstances>().ListAsync(unfinished, token);
        var known = staying.ConvertAll(one => one.Id);
        foreach (var run in runs.Items.ExceptBy(known, run => run.DefinitionVersionId))
        {
            if (await definitions.FindByVersionIdAsync(run.DefinitionVersionId, token) is { } version)
                callers.Add(($"run '{run.Id}' of '{NameOf(version)}'", version.Document));
        }

        var inSpecs = await SpecCallersAsync(token);
        var release = services.GetRequiredService<Release>();
        return [.. published[true].Select(Describe).OfType<string>()];

        string? Describe(WorkflowDefinition removed)
        {
            var names = callers
                .Where(caller => WorkflowCalls.Starts(caller.Document, removed.DefinitionId))
                .Select(caller => caller.Name)
                .Union(inSpecs[removed.DefinitionId].Concat(inSpecs[NameOf(removed)]))
                .ToList();
            if (removed.IsInternal && release.Find(removed.DefinitionId) is not null)
                names.Add("the shipped operations");

            var list = string.Join(", ", names);
            return names.Count == 0 ? null : $"'{NameOf(removed)}' is started by {list}.";
        }
    }

    /// <summary>Hooks and triggers, by the id or name of their workflows. A hook that has left its spec may still be owed.</summary>
    private async Task<ILookup<string, string>> SpecCallersAsync(CancellationToken token)
    {
        var plans = await services.GetRequiredService<SpecTriggers>().PlansAsync(token);
        var claims = await services.GetRequiredService<HookBook>().ListAsync(token);
        var lists = plans
            .Select(plan => (Cluster: plan.Name, plan.Spec.Hooks))
            .Concat(claims.Select(claim => (claim.Cluster, Hooks: claim.Owed)));
        var hooks =
            from list in lists
            from hook in list.Hooks
            from phase in HookPhase.Both.Where(hook.Has)
            select (Workflow: hook.WorkflowOf(phase), Caller: $"hook '{hook.Name}' of cluster '{list.Cluster}'");
        var triggers =
            from plan in plans
            from trigger in plan.Spec.Triggers
            select (trigger.Workflow, Caller: $"trigger '{trigger.Name}' of cluster '{plan.Name}'");
        return hooks.Concat(triggers).ToLookup(use => use.Workflow, use => use.Caller, StringComparer.OrdinalIgnoreCase);
    }

    private static string IdOf(JsonObject document) => $"{document["definitionId"]}";

    private static string NameOf(WorkflowDefinition workflow) => workflow.Name ?? workflow.DefinitionId;
}
