using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Teardown;
using Masterplan.Operations.Clusters.Workers;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Server.Pages.Forms;

namespace Masterplan.Server.Pages.Clusters;

/// <summary>The menus of a cluster's page, in their order.</summary>
internal enum ActionGroup
{
    Change,
    Backups,
    Maintenance,
    Workflows,
    Danger,
}

/// <summary>An action is not possible while a conflicting run is active.</summary>
internal sealed record ActionLink(ActionGroup Group, string Label, string Path, bool IsPossible = true, bool NeedsAdmin = false);

internal sealed class ClusterActions(ActiveRuns active, OwnWorkflows own)
{
    public async Task<IReadOnlyList<ActionLink>> ListAsync(ClusterStatus cluster, CancellationToken cancellationToken)
    {
        var work = cluster.Runs.Count == 0 ? null : await active.ReadAsync(cluster.Cluster, cancellationToken);
        var operations =
            from operation in Operation.All
            let path = ClusterPath.Below(cluster.Cluster, operation.Page)
            let obstacle = work?.Obstacle(operation.Id)
            let replaces = operation.Footprint.Does(Duties.ApplySpec)
                && obstacle is { Pace: RunPace.Halted }
                && obstacle.Does(Duties.ApplySpec)
            select new ActionLink(GroupOf(operation), operation.Label, path, obstacle is null || replaces, operation.NeedsAdmin);
        var workflows =
            from workflow in await own.ListAsync(cluster.Cluster, cancellationToken)
            let path = ClusterPath.Below(cluster.Cluster, $"workflows/{Uri.EscapeDataString(workflow.Id)}")
            select new ActionLink(ActionGroup.Workflows, workflow.Name, path);
        return [.. operations.Concat(workflows).OrderBy(action => action.Group)];
    }

    private static ActionGroup GroupOf(Operation operation) => operation switch
    {
        WorkerAddOperation or { Command: "apply" or "upgrade" or "rollback" or "patch" } => ActionGroup.Change,
        { Command: "backup" or "undelete" or "restore" } => ActionGroup.Backups,
        UnprotectOperation or { Consent: Consent.Losses or Consent.LossesByName } => ActionGroup.Danger,
        _ => ActionGroup.Maintenance,
    };
}
