using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Workflows;

/// <summary>Finds the steps of a hook that would wait for the very turn that waits for the hook.</summary>
internal sealed class HookChecks(IServiceProvider services, CancellationToken token)
{
    private readonly HashSet<string> _seen = [];

    /// <summary>Includes the workflows that it calls by a written id.</summary>
    public async Task<List<ConfigurationFault>> FaultsAsync(WorkflowDefinition workflow)
    {
        var faults = new List<ConfigurationFault>();
        if (!_seen.Add(workflow.DefinitionId))
            return faults;

        var name = workflow.Name ?? workflow.DefinitionId;
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        foreach (var step in DefinitionNodes.All(workflow.Document["root"]))
        {
            var target = step["workflowDefinitionId"];
            var id = References.Text(target) ?? DefinitionNodes.Literal(target);
            var subject = $"The step '{DefinitionNodes.NameOf(step)}' of '{name}'";
            if (Disrupts(step))
                faults.Add(new("", $"{subject} needs the disruption lock or a node. The turn holds both."));
            else if (id is null)
                continue;
            else if (services.GetRequiredService<Release>().Find(id) is not null)
                faults.Add(new("", $"{subject} calls a shipped workflow. Use 'Run operation' in a hook."));
            else if (await definitions.FindAsync(id, VersionOptions.Published, token) is { } called)
                faults.AddRange(await FaultsAsync(called));
        }

        return faults;
    }

    private static bool Disrupts(JsonObject step)
    {
        var type = ClusterSteps.TypeOf(step);
        if (type == typeof(ForEachNode))
            return DefinitionNodes.Literal(step["onlyRead"]) is not ("true" or "True");

        return type == typeof(AcquireDisruptionLock)
            || typeof(IDisruptsNode).IsAssignableFrom(type)
            || RunbookChecks.NeedsLock(step);
    }
}
