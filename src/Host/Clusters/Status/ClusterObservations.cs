using k8s.Models;
using Masterplan.Activities.Health;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Undeletion;

namespace Masterplan.Host.Clusters.Status;

/// <summary>The reading behind a status. It leaves out the parts that do not answer in time.</summary>
internal sealed class ClusterObservations(TimeProvider clock, IServiceProvider services, ClusterDiagnosis diagnoses)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    /// <summary>Unless the look is fresh, its diagnosis may be that of an earlier one.</summary>
    public async Task<ClusterObservation> LookAsync(
        ClusterPlan plan, IReadOnlyList<LedgerEntry> held, bool isFresh, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        var reading = new ClusterReading(new(services, "", plan, either.Token));

        // A process without a cloud can ask neither nodes nor Exoscale.
        var etcdClusters = services.GetService<INodeConnector>() is null ? [] : EtcdCluster.All;
        var etcd = Task.WhenAll(etcdClusters.Select(cluster => EtcdAsync(reading, cluster)));
        var listing = services.GetService<IClouds>() is null ? null : TryAsync(reading.InstancesAsync);
        var diagnosing = TryAsync(async () =>
        {
            var recent = isFresh ? null : diagnoses.FindRecent(plan.Name);
            return recent ?? await diagnoses.ReadAsync(reading, cancellationToken);
        });

        var nodes = await TryAsync(reading.NodesAsync);
        var instances = listing is null ? null : await listing;
        var diagnosis = await diagnosing ?? Diagnosis.None;
        var views = (await etcd).OfType<EtcdView>().ToList();
        var byName = (nodes ?? []).ToDictionary(node => node.Metadata.Name, StringComparer.Ordinal);

        // Without a quorum, the questions about etcd occupy a living master until the time is up.
        var silent = diagnosis.SilentMasters
            .Except(views.Select(view => view.AskedMaster))
            .Where(master => byName.GetValueOrDefault(master)?.IsReady() != true);
        var absent = instances is null ? [] : AbsentMachines.Of(plan, held, instances);
        var server = nodes is null ? null : (await reading.ApiServerAsync()).Server;
        var areAllReady = plan.AllNodes.All(node => byName.GetValueOrDefault(node.Name)?.IsReady() == true);
        return new(server, byName, views)
        {
            UnknownMachines = UnknownMachines.Of(plan, held, instances ?? []),
            Outage = new(absent, [.. silent], IsApiReady: nodes is not null),
            Findings = areAllReady ? [.. diagnosis.Findings, .. diagnosis.OfComponents] : diagnosis.Findings,
            KeptVolumes = diagnosis.KeptVolumes,
            OldCredentials = diagnosis.OldCredentials,
        };
    }

    /// <summary>Null without an answer. The next look may get one.</summary>
    public static async Task<T?> TryAsync<T>(Func<Task<T>> ask) where T : class?
    {
        try
        {
            return await ask();
        }
        catch (Exception exception) when (ClusterReading.IsNoAnswer(exception) || exception is ExoscaleException)
        {
            return null;
        }
    }

    private static async Task<EtcdView?> EtcdAsync(ClusterReading reading, EtcdCluster cluster)
    {
        if (await TryAsync(() => reading.EtcdAsync(cluster)) is not { Health: var health } seen)
            return null;

        var members = seen.Members.Select(member => new EtcdView.Member(
            member.Name,
            IsLeader: member.Name == health.Leader,
            Answers: member.Status is not null,
            Version: member.Status?.Version ?? ""));
        return new(cluster.Id, health.HasQuorum, health.Summary, [.. members])
        {
            IsNearlyFull = health.IsNearlyFull,
            AllHealthy = health.AllHealthy,
            AskedMaster = seen.AskedMaster,
            IsCorrupt = seen.IsCorrupt,
        };
    }
}

/// <summary>The id is <c>infra</c> or <c>kubernetes</c>.</summary>
internal sealed record EtcdView(string Id, bool HasQuorum, string Summary, IReadOnlyList<EtcdView.Member> Members)
{
    /// <summary>It will soon refuse changes.</summary>
    public bool IsNearlyFull { get; init; }

    public bool AllHealthy { get; init; }

    [JsonIgnore]
    public string AskedMaster { get; init; } = "";

    [JsonIgnore]
    public bool IsCorrupt { get; init; }

    internal sealed record Member(string Name, bool IsLeader, bool Answers, string Version);
}

internal sealed record ClusterObservation(
    string? ApiServer,
    IReadOnlyDictionary<string, V1Node> Nodes,
    IReadOnlyList<EtcdView> Etcd)
{
    public IReadOnlyList<string> UnknownMachines { get; init; } = [];

    public Outage Outage { get; init; } = Outage.None;

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    public IReadOnlyList<KeptVolume> KeptVolumes { get; init; } = [];

    public IReadOnlyList<string> OldCredentials { get; init; } = [];

    public static ClusterObservation Nothing { get; } = new(null, new Dictionary<string, V1Node>(), []);
}
