using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Runs;

/// <summary>Finds the cloud of runs whose name lacks it: those of schedules and of earlier releases.</summary>
internal sealed class RunClouds(ClusterRegistry registry, ResourceLedger ledger, HostSetup host)
{
    public async Task<RunLine> CompleteAsync(RunLine run, CancellationToken cancellationToken) =>
        (await CompleteAsync([run], cancellationToken))[0];

    public async Task<IReadOnlyList<RunLine>> CompleteAsync(IReadOnlyList<RunLine> runs, CancellationToken cancellationToken)
    {
        if (runs.All(run => run.Cloud is not null))
            return runs;
        var clusters = new List<KnownCluster>();
        foreach (var row in await registry.ListAsync(cancellationToken))
            clusters.Add(new(row.Name, row.CreatedAt, CloudName.OfLedger(await ledger.ListAsync(row.Name, cancellationToken))));
        return [.. runs.Select(run => run with { Cloud = run.Cloud ?? CloudOf(run, clusters) })];
    }

    private string? CloudOf(RunLine run, List<KnownCluster> clusters)
    {
        if (run.Cluster is not null)
        {
            // An earlier cluster of the same name may have been in another cloud.
            return clusters.Find(cluster => cluster.Name == run.Cluster && !(run.FinishedAt < cluster.CreatedAt))?.Cloud;
        }

        var clouds = clusters.Select(cluster => cluster.Cloud).OfType<string>().Distinct().ToList();
        return clouds is [var common] ? common : CloudName.Of(host.Cloud?.IsRehearsal);
    }

    private sealed record KnownCluster(string Name, DateTimeOffset CreatedAt, string? Cloud);
}
