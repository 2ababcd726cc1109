namespace Masterplan.Activities.Nodes;

/// <summary>An upgrade that soaks or is suspended must not continue after another run has decided the cluster's fate.</summary>
internal static class WaitingUpgrade
{
    /// <summary>Null once no other upgrade of the cluster is left.</summary>
    public static async Task<Progress?> CancelAsync(ClusterScope scope)
    {
        await CancelSoakAsync(scope);
        if ((await scope.OtherRunsAsync()).FirstOrDefault(run => run.Workflow == WorkflowIds.Upgrade) is not { } upgrade)
            return null;
        await scope.Service<IClusterRuns>().CancelAsync(upgrade.Id, scope.CancellationToken);
        return Progress.NotYet($"The upgrade '{upgrade.Id}' is being cancelled");
    }

    public static async Task CancelSoakAsync(ClusterScope scope)
    {
        var runs = scope.Service<IClusterRuns>();
        if (await runs.FindSoakingAsync(scope.Cluster, scope.CancellationToken) is { } soaking && soaking != scope.Run)
            await runs.CancelAsync(soaking, scope.CancellationToken);
    }
}
