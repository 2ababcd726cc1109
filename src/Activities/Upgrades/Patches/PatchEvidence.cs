using Masterplan.Activities.Cloud;
using Masterplan.Activities.Health;
using Masterplan.Activities.Records;

namespace Masterplan.Activities.Upgrades.Patches;

/// <summary>Only evidence against a version rejects it.</summary>
internal static class PatchEvidence
{
    /// <summary>Why the failure says nothing about the version. Null if it does.</summary>
    public static async Task<string?> FindExcuseAsync(ClusterScope scope, UpgradeRecord upgrade, HealthReport? baseline)
    {
        if (upgrade.Phase == UpgradePhase.Upgraded)
            return null;

        var health = HealthReport.Of(await new ClusterObserver(scope).TakeAsync(SnapshotParts.Live));
        return health.WorseThan(baseline).Count == 0 ? "The cluster is healthy with it." : null;
    }

    public static async Task<IReadOnlyList<AbsentMachine>> AbsentAsync(ClusterScope scope)
    {
        var snapshot = await new ClusterObserver(scope).TakeAsync(SnapshotParts.Cloud);
        return snapshot.Absent;
    }
}
