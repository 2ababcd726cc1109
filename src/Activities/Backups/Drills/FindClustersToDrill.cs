using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups.Drills;

[Activity("Masterplan", "Drills", "Finds the clusters that have a backup, and no conflicting run.", DisplayName = "Find clusters to test")]
public sealed class FindClustersToDrill : FindClusters
{
    private protected override string Workflow => WorkflowIds.Drill;

    private protected override bool NeedsLock => false;

    private protected override async Task<bool> IsDueAsync(
        ActivityExecutionContext context, ClusterPlan plan, DateTimeOffset now, CancellationToken cancellationToken) =>
        await context.GetRequiredService<EtcdBackups>().NewestAsync(plan.Name, cancellationToken) is not null;
}
