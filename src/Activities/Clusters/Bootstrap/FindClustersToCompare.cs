using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Clusters.Bootstrap;

[Activity("Masterplan", "Notifications",
    "Finds the clusters that have no active run, if a channel would receive their drift.",
    DisplayName = "Find clusters to compare")]
public sealed class FindClustersToCompare : FindClusters
{
    private protected override bool NeedsLock => false;

    private protected override Task<bool> IsDueAsync(
        ActivityExecutionContext context,
        ClusterPlan plan,
        DateTimeOffset now,
        CancellationToken cancellationToken) =>
        Task.FromResult(context.GetRequiredService<Notifier>().HasChannels);
}
