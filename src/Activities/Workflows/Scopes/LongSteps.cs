namespace Masterplan.Activities.Workflows.Scopes;

internal static class LongSteps
{
    /// <summary>A user's program may run for longer than the lease of its run's disruption lock.</summary>
    public static async Task KeepLockAsync(this ClusterScope scope)
    {
        var (locks, token) = (scope.DisruptionLock, scope.CancellationToken);
        var holding = await locks.FindAsync(scope.Cluster, token);
        if (holding?.Owner == scope.Run)
            await locks.TakeAsync(scope.Cluster, scope.Run, holding.Purpose, token);
    }
}
