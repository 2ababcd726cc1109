using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Triggers;

/// <summary>Finds the triggers and hooks whose workflow was retracted, deleted or lost.</summary>
internal static class MissingWorkflows
{
    private const string Part = "workflow";

    private const string Advice =
        "Publish it in Studio or with `masterplan workflows apply FOLDER`, or remove it from the spec.";

    public static async Task<List<Condition>> FindAsync(
        IServiceProvider services, ClusterSpec spec, CancellationToken token)
    {
        List<Use> uses =
        [
            .. from trigger in spec.Triggers
               where Operation.Find(trigger.Workflow) is null
               select new Use("trigger", trigger.Name, trigger.Workflow),
            .. from hook in spec.Hooks
               from phase in HookPhase.Both.Where(hook.Has)
               select new Use("hook", hook.Name, hook.WorkflowOf(phase)),
        ];
        if (uses.Count == 0)
            return [];

        var catalog = services.GetRequiredService<IDefinitionCatalog>();
        var published = await catalog.ListAsync(new() { Version = VersionOptions.Published }, token);
        return
        [
            .. from use in uses.Distinct()
               where !published.Items.Any(use.Names)
               group $"the {use.Kind} '{use.Name}'" by use.Workflow into users
               select Describe(spec.Name, users.Key, string.Join(" and ", users)),
        ];
    }

    private static Condition Describe(string cluster, string workflow, string users)
    {
        var missing = new Condition($"{Part}/{workflow}", Part)
        {
            Kind = ConditionKind.Care, Alert = $"A workflow of cluster '{cluster}' is missing",
        };
        var cause = $"The workflow '{workflow}' is not published, so {users} cannot run.";
        return missing.Fails("A workflow is missing", cause)
            .Advise(Advice, Remedy.Work(Remedy.Always, Advice));
    }

    private sealed record Use(string Kind, string Name, string Workflow)
    {
        public bool Names(DefinitionSummary definition) =>
            definition.DefinitionId == Workflow
            || string.Equals(definition.Name, Workflow, StringComparison.OrdinalIgnoreCase);
    }
}
