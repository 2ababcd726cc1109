namespace Masterplan.Host.Clusters.Operations;

/// <summary>Losses that only a look at the cluster or the cloud can find.</summary>
internal static class LiveLosses
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>A broken cluster must not prevent its repair, so a failed look becomes a sentence.</summary>
    public static async Task<IReadOnlyList<string>> LookAsync(
        OperationScope scope, string subject, Func<CancellationToken, Task<IReadOnlyList<string>>> look)
    {
        using var limit = new CancellationTokenSource(Patience, scope.Get<TimeProvider>());
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, scope.CancellationToken);
        try
        {
            return await look(either.Token);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, scope.CancellationToken))
        {
            var why = limit.IsCancellationRequested ? $"No answer came within {Patience.TotalSeconds:0} s." : exception.Message;
            return [$"{subject} could not be listed, so more may be lost: {why}"];
        }
    }
}
