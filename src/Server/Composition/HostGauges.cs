using System.Diagnostics.Metrics;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Composition;

internal sealed class HostGauges(
    IWorkflowInstances instances, ClusterRegistry registry, ClusterWatch clusters, IMeterFactory meters, TimeProvider clock)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    /// <summary>Clusters are asked over the network, and certificates change by the day.</summary>
    private const int PeriodsBetweenClusters = 4;

    /// <summary>Many clusters are asked less often, so that an idle server stays idle.</summary>
    private const int ClustersPerPeriod = 3;

    /// <summary>Each look needs several megabytes for its connections and rendered files.</summary>
    private const int ClustersAtOnce = 2;

    /// <summary>A look's garbage reaches the oldest generation, where it would pile up during a round of many clusters.</summary>
    private const int ClustersPerCollection = 10;

    private readonly Meter _meter = meters.Create("Masterplan.Host");
    private volatile Measurement<long>[] _runs = [];
    private volatile List<ClusterStatus> _clusters = [];

    public override void Dispose()
    {
        _meter.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        _meter.CreateObservableGauge("masterplan.runs", () => _runs, null, "Runs that people or schedules started, by state.");
        _meter.CreateObservableGauge("masterplan.cluster.broken", () => Of(cluster => cluster.Problem is null ? 0 : 1), null,
            "1 while the spec or a secret of a cluster cannot be read.");
        _meter.CreateObservableGauge("masterplan.cluster.findings", () => Of(cluster => cluster.Findings.Count), null,
            "How many causes of trouble the status of a cluster names.");
        _meter.CreateObservableGauge("masterplan.cluster.unknown", () => Of(cluster => UnknownParts(cluster)), null,
            "How many of these findings are parts that could not be read.");
        _meter.CreateObservableGauge("masterplan.certificates.days_left", () => Of(cluster => cluster.CertificateDays), null,
            "Days until the first certificate of a cluster ends.");
        _meter.CreateObservableGauge("masterplan.backup.overdue_hours",
            () => Of(cluster => cluster.Nodes.Count == 0 ? null : cluster.Backup.OverdueHours), null,
            "By how many hours the scheduled backup of a cluster is late.");
        _meter.CreateObservableGauge("masterplan.backup.copy_failed", () => Of(cluster => cluster.Backup.CopyFailure is null ? 0 : 1), null,
            "1 from a failed copy of a cluster's backups to its bucket until the next successful one.");
        _meter.CreateObservableGauge("masterplan.etcd.quorum", () => OfEtcd(etcd => etcd.HasQuorum ? 1 : 0), null,
            "1 while the etcd cluster has a quorum.");
        _meter.CreateObservableGauge("masterplan.etcd.members_answering", () => OfEtcd(etcd => etcd.Members.Count(one => one.Answers)),
            null, "How many members of the etcd cluster answer.");
        using var timer = new PeriodicTimer(Period, clock);
        var periodsLeft = 0;
        do
            try
            {
                _runs = await RunsAsync(stoppingToken);
                if (--periodsLeft > 0)
                    continue;
                _clusters = await ClustersAsync(stoppingToken);
                periodsLeft = Math.Max(PeriodsBetweenClusters, _clusters.Count / ClustersPerPeriod);
            }
            catch (Exception) when (!stoppingToken.IsCancellationRequested)
            {
                // The database or a cluster does not answer: the last measures stay, and other checks report it.
            }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task<List<ClusterStatus>> ClustersAsync(CancellationToken cancellationToken)
    {
        var statuses = new List<ClusterStatus?>();
        foreach (var some in (await registry.ListAsync(cancellationToken)).Chunk(ClustersAtOnce))
        {
            statuses.AddRange(await Task.WhenAll(some.Select(cluster => clusters.FindAsync(cluster.Name, cancellationToken))));
            if (statuses.Count % ClustersPerCollection == 0)
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }

        return [.. statuses.OfType<ClusterStatus>()];
    }

    private async Task<Measurement<long>[]> RunsAsync(CancellationToken cancellationToken)
    {
        async Task<Measurement<long>> CountAsync(string state, InstanceFilter filter) =>
            new((await instances.ListAsync(filter with { RootsOnly = true, Take = 1 }, cancellationToken)).TotalCount, Tag("state", state));
        var underWay = new InstanceFilter { Status = WorkflowStatus.Running };
        return
        [
            await CountAsync("under way", underWay with { HasIncidents = false, IsPaused = false }),
            await CountAsync("suspended", underWay with { HasIncidents = true }),
            await CountAsync("paused", underWay with { IsPaused = true }),
            await CountAsync("finished", new() { Status = WorkflowStatus.Finished }),
        ];
    }

    private static int UnknownParts(ClusterStatus cluster) =>
        cluster.Conditions.Count(condition => condition is { IsFinding: true, IsUnknown: true });

    private IEnumerable<Measurement<double>> Of(Func<ClusterStatus, double?> measure) =>
        from cluster in _clusters
        where measure(cluster) is not null
        select new Measurement<double>(measure(cluster)!.Value, Tag("cluster", cluster.Cluster));

    private IEnumerable<Measurement<long>> OfEtcd(Func<EtcdView, long> measure) =>
        from cluster in _clusters
        from etcd in cluster.Etcd
        select new Measurement<long>(measure(etcd), Tag("cluster", cluster.Cluster), Tag("etcd", etcd.Id));

    private static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}
