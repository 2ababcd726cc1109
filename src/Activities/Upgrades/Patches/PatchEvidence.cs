using Masterplan.Activities.Cloud;
using Masterplan.Activities.Health;

namespace Masterplan.Activities.Patches;

/// <summary>Only evidence against a version rejects it.</summary>
internal static class PatchEvidence
{
    /// <summary>The rollback waits for this look.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>Why the failure says nothing about the version. Null if it does.</summary>
    public static async Task<string?> FindExcuseAsync(ClusterScope scope, UpgradeRecord upgrade, HealthReport? baseline)
    {
        if (upgrade.Phase == UpgradePhase.Upgraded)
            return null;

        var health = await new HealthSurvey(new(scope)).TakeAsync();
        return health.WorseThan(baseline).Count == 0 ? "The cluster is healthy with it." : null;
    }

    public static async Task<IReadOnlyList<AbsentMachine>> AbsentAsync(ClusterScope scope)
    {
        using var late = new CancellationTokenSource(Patience, scope.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
        try
        {
            var instances = await scope.Cloud.Instances.ListAsync(cancellationToken: either.Token);
            return AbsentMachines.Of(scope.Plan, await scope.HeldAsync(), instances);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, scope.CancellationToken))
        {
            return [];
        }
    }
}
