using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.Reboots;

[Activity("Masterplan", "Clusters",
    "Finds the clusters with an open maintenance window and a node that waits for a reboot. "
    + "Skips clusters with a conflicting run.",
    DisplayName = "Find open windows")]
public sealed class FindOpenWindows : FindClusters
{
    private protected override string Workflow => WorkflowIds.Maintenance;

    /// <summary>A run without need would keep people from starting theirs.</summary>
    private protected override async Task<bool> IsDueAsync(
        ActivityExecutionContext context, ClusterPlan plan, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var roles = Enum.GetValues<NodeRole>();
        if (!roles.Any(role => CalendarRule.Reboot.Allows(plan.Spec.Maintenance, role, now)))
            return false;

        var scope = new ClusterScope(context, plan, cancellationToken);
        foreach (var node in await NodeSurvey.BuiltAsync(scope))
        {
            // The run reports a node that does not answer. Stopping at the first one keeps a silent cluster from delaying the others.
            var survey = await NodeSurvey.TakeAsync(scope, [node]);
            if (survey.NeedReboot.Count > 0 && !IsPreview(context))
                await AwaitedReboot.NoteAsync(scope, node.Name);

            if (survey is { Away.Count: > 0 } or { NeedReboot.Count: > 0 })
                return true;
        }

        if (!IsPreview(context))
            await AwaitedReboot.NoteAsync(scope, node: null);
        return false;
    }
}
