using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Kubernetes.Drain;

/// <summary>The extra replicas and spare workers of runs that end early.</summary>
public sealed class DrainLeftovers(IServiceProvider services)
{
    private readonly DrainRecords _records = services.GetRequiredService<DrainRecords>();

    /// <summary>Removes a run's extra replicas. False if something is left for the workflow drain-cleanup.</summary>
    public async Task<bool> TryUndoAsync(string cluster, string run, CancellationToken cancellationToken)
    {
        await RestoreAsync(cluster, extra => extra.Run == run, cancellationToken);
        return !await _records.HasAnyOfAsync(cluster, run, cancellationToken);
    }

    internal async Task<bool> HasSparesAsync(string cluster, CancellationToken cancellationToken) =>
        (await _records.SparesAsync(cluster, cancellationToken)).Count > 0;

    /// <summary>Removes the extra replicas for the drain of one node.</summary>
    public Task UndoDrainAsync(string cluster, string node, CancellationToken cancellationToken) =>
        RestoreAsync(cluster, extra => extra.Node == node, cancellationToken);

    /// <summary>One sentence, or none. Active runs remove their own.</summary>
    public async Task<IReadOnlyList<string>> WarningsAsync(string cluster, CancellationToken cancellationToken)
    {
        List<string> found =
        [
            .. (await _records.SparesAsync(cluster, cancellationToken)).Select(spare => $"the spare worker '{spare.Name}'"),
            .. (await _records.ReplicasAsync(cluster, cancellationToken)).Select(extra => $"an extra replica of {extra.Workload}"),
        ];
        if (found.Count == 0 || await services.GetRequiredService<IClusterRuns>().IsAnyUnderWayAsync(cluster, cancellationToken))
            return [];
        return [$"A cancelled run has left {string.Join(", ", found)}. Run `masterplan drain-cleanup {cluster}`."];
    }

    private async Task RestoreAsync(string cluster, Func<ExtraReplica, bool> isDue, CancellationToken cancellationToken)
    {
        var extras = (await _records.ReplicasAsync(cluster, cancellationToken)).Where(isDue).ToList();
        try
        {
            if (extras.Count > 0 && await FindApiServerAsync(cluster, cancellationToken) is { } api)
            {
                foreach (var extra in extras)
                    await _records.RestoreAsync(cluster, api, extra, cancellationToken);
            }
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            // The records stay, and the workflow retries.
        }
    }

    private async Task<KubernetesApi?> FindApiServerAsync(string cluster, CancellationToken cancellationToken) =>
        await services.GetRequiredService<IKubernetesClients>().FindReadyAsync(
            await services.GetRequiredService<ClusterRegistry>().PlanAsync(cluster, cancellationToken),
            await services.GetRequiredService<ResourceLedger>().ListAsync(cluster, cancellationToken), cancellationToken);
}
