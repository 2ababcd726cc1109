using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups;

[Activity("Masterplan", "etcd",
    "Finds the clusters whose last backup is older than their spec allows. "
    + "Skips unfinished clusters, and those with a conflicting run.",
    DisplayName = "Find due backups")]
public sealed class FindDueBackups : FindClusters
{
    private protected override string Workflow => WorkflowIds.ScheduledBackup;

    private protected override bool NeedsLock => false;

    private protected override async Task<bool> IsDueAsync(
        ActivityExecutionContext context, ClusterPlan plan, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var backups = await context.GetRequiredService<EtcdBackups>().ListAsync(plan.Name, cancellationToken);
        if (BackupPace.Due(plan.Spec.Backup, backups, now) == DueBackup.None)
            return false;

        var nodes = await context.GetRequiredService<ClusterRegistry>().NodesAsync(plan.Name, cancellationToken);
        var configured = nodes.Where(node => node.ConfiguredAt is not null);
        var built = plan.Masters.Count(master => configured.Any(node => node.Name == master.Name));

        // A cluster that gets another master, or a replacement, has data already.
        var hasData = backups.Count > 0 || nodes.Any(node => node.EtcdJoins is not null);
        return built == plan.Masters.Count || (built > 0 && hasData);
    }
}
