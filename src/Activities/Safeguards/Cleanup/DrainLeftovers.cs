using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Safeguards.Reservations;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Safeguards.Cleanup;

/// <summary>The surge pods and surge nodes of runs that end early.</summary>
internal sealed class DrainLeftovers(IServiceProvider services)
{
    private readonly DrainRecords _records = services.GetRequiredService<DrainRecords>();

    /// <summary>
    /// Removes a run's surge pods. False if something is left for the workflow drain-cleanup.
    /// </summary>
    public async Task<bool> TryUndoAsync(string cluster, string run, CancellationToken cancellationToken)
    {
        await RestoreAsync(cluster, extra => extra.Run == run, cancellationToken);
        return !await _records.HasAnyOfAsync(cluster, run, cancellationToken);
    }

    internal async Task<bool> HasSparesAsync(string cluster, CancellationToken cancellationToken) =>
        (await _records.SparesAsync(cluster, cancellationToken)).Count > 0;

    /// <summary>Removes the surge pods for the drain of one node.</summary>
    public Task UndoDrainAsync(string cluster, string node, CancellationToken cancellationToken) =>
        RestoreAsync(cluster, extra => extra.Node == node, cancellationToken);

    /// <summary>One sentence, or none. Active runs remove their own.</summary>
    public async Task<IReadOnlyList<string>> WarningsAsync(
        string cluster, CancellationToken cancellationToken)
    {
        var spares = await _records.SparesAsync(cluster, cancellationToken);
        var extras = await _records.ReplicasAsync(cluster, cancellationToken);
        List<string> found =
        [
            .. spares.Select(spare => $"the surge node '{spare.Name}'"),
            .. extras.Select(extra => $"a surge pod of {extra.Workload}"),
        ];
        if (found.Count == 0)
            return [];

        var runs = services.GetRequiredService<IClusterRuns>();
        if (await runs.IsAnyUnderWayAsync(cluster, cancellationToken))
            return [];

        var leftovers = string.Join(", ", found);
        return [$"A cancelled run has left {leftovers}. Run `masterplan drain-cleanup {cluster}`."];
    }

    private async Task RestoreAsync(
        string cluster, Func<ExtraReplica, bool> isDue, CancellationToken cancellationToken)
    {
        var recorded = await _records.ReplicasAsync(cluster, cancellationToken);
        var extras = recorded.Where(isDue).ToList();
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

    private async Task<KubernetesApi?> FindApiServerAsync(string cluster, CancellationToken cancellationToken)
    {
        var clients = services.GetRequiredService<IKubernetesClients>();
        var plan = await services.GetRequiredService<ClusterRegistry>().PlanAsync(cluster, cancellationToken);
        var held = await services.GetRequiredService<ResourceLedger>().ListAsync(cluster, cancellationToken);
        return await clients.FindReadyAsync(plan, held, cancellationToken);
    }
}
