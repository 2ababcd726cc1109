using Masterplan.Activities.Hooks;
using Masterplan.Activities.Specs;
using Masterplan.Host.Clusters.Triggers;
using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Elsa.Definitions;

/// <summary>Keeps a request from deleting or retracting a workflow that others still start.</summary>
internal static class CalledWorkflows
{
    /// <summary>Workflows that go together may call each other.</summary>
    public static async Task GuardAsync(HttpRequest request, Func<WorkflowDefinition, bool> isRemoved)
    {
        if (request.Query["force"] == "true")
            return;

        var (services, token) = (request.HttpContext.RequestServices, request.HttpContext.RequestAborted);
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var published = (await definitions.ListAsync(VersionOptions.Published, token)).ToLookup(isRemoved);
        if (!published.Contains(true))
            return;

        var callers = published[false].Select(one => (Name: $"'{NameOf(one)}'", Version: one)).ToList();
        var unfinished = new InstanceFilter { Status = WorkflowStatus.Running, Take = int.MaxValue };
        var runs = await services.GetRequiredService<IWorkflowInstances>().ListAsync(unfinished, token);
        var known = callers.ConvertAll(caller => caller.Version.Id);
        foreach (var run in runs.Items.ExceptBy(known, run => run.DefinitionVersionId))
        {
            if (await definitions.FindByVersionIdAsync(run.DefinitionVersionId, token) is { } version)
                callers.Add(($"run '{run.Id}' of '{NameOf(version)}'", version));
        }

        var hooks = await HooksAsync(services, token);
        var release = services.GetRequiredService<Release>();
        var refusals = published[true].Select(Describe).OfType<string>().ToList();
        if (refusals.Count > 0)
            throw new WorkflowIsCalledException(string.Join(' ', refusals));

        string? Describe(WorkflowDefinition removed)
        {
            var names = callers
                .Where(caller => WorkflowCalls.Starts(caller.Version.Document, removed.DefinitionId))
                .Select(caller => caller.Name)
                .Union(hooks[removed.DefinitionId].Concat(hooks[NameOf(removed)]))
                .ToList();
            if (removed.IsInternal && release.Find(removed.DefinitionId) is not null)
                names.Add("the shipped operations");

            var list = string.Join(", ", names);
            return names.Count == 0 ? null : $"'{NameOf(removed)}' is started by {list}.";
        }
    }

    /// <summary>By the id or name of their workflows. A hook that has left its spec may still be owed.</summary>
    private static async Task<ILookup<string, string>> HooksAsync(
        IServiceProvider services, CancellationToken token)
    {
        var plans = await services.GetRequiredService<SpecTriggers>().PlansAsync(token);
        var claims = await services.GetRequiredService<HookBook>().ListAsync(token);
        var lists = plans
            .Select(plan => (Cluster: plan.Name, plan.Spec.Hooks))
            .Concat(claims.Select(claim => (claim.Cluster, Hooks: claim.Owed)));
        var uses =
            from list in lists
            from hook in list.Hooks
            from phase in HookPhase.Both.Where(hook.Has)
            select (Workflow: hook.WorkflowOf(phase), Caller: $"hook '{hook.Name}' of cluster '{list.Cluster}'");
        return uses.ToLookup(use => use.Workflow, use => use.Caller, StringComparer.OrdinalIgnoreCase);
    }

    private static string NameOf(WorkflowDefinition workflow) => workflow.Name ?? workflow.DefinitionId;
}
