using Masterplan.Activities.Records;

namespace Masterplan.Activities.Nodes;

/// <summary>An upgrade that soaks must not continue after another run has decided the cluster's fate.</summary>
internal static class WaitingUpgrade
{
    public static async Task CancelSoakAsync(ClusterScope scope)
    {
        if (scope.Preview is not null)
            return;

        var runs = scope.Service<IClusterRuns>();
        if (await runs.FindSoakingAsync(scope.Cluster, scope.CancellationToken) is { } soaking && soaking != scope.Run)
            await runs.CancelAsync(soaking, scope.CancellationToken);
    }
}
