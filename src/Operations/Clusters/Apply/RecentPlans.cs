using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>
/// The command starts its run right after it has shown the plan. That start need not read all nodes again.
/// </summary>
internal sealed class RecentPlans(TimeProvider clock)
{
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Recent> _byCluster = new(StringComparer.Ordinal);

    public void Keep(OperationScope scope, string spec, ApplyPlan plan) =>
        _byCluster[scope.Cluster] = new(spec, Caller.Current?.Name, clock.GetTimestamp(), plan);

    public async Task<ApplyPlan?> TakeAsync(OperationScope scope, string spec)
    {
        if (!_byCluster.TryRemove(scope.Cluster, out var recent))
            return null;

        var isSameRequest = recent.Spec == spec && recent.Caller == Caller.Current?.Name;
        var stored = (await scope.FindAsync())?.ReadSpec().LastKnown;
        var isSameCluster = JsonSerializer.Serialize(stored) == JsonSerializer.Serialize(recent.Plan.Plan.StoredSpec);
        return isSameRequest && isSameCluster && clock.GetElapsedTime(recent.Made) < Life ? recent.Plan : null;
    }

    private sealed record Recent(string Spec, string? Caller, long Made, ApplyPlan Plan);
}
