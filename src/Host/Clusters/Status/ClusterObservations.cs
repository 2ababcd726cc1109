using k8s.Models;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Health;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Undeletion;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Host.Clusters.Status;

/// <summary>Leaves out what does not answer in time. A process without a cloud has neither connectors nor clouds.</summary>
internal sealed class ClusterObservations(
    ClusterSecrets secrets,
    IKubernetesClients kubernetes,
    IEnumerable<INodeConnector> connectors,
    IEnumerable<IClouds> clouds,
    TimeProvider clock,
    IServiceProvider services,
    ClusterDiagnosis diagnoses)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    /// <summary>Unless the look is fresh, its diagnosis may be that of an earlier one.</summary>
    public async Task<ClusterObservation> LookAsync(
        ClusterPlan plan, IReadOnlyList<LedgerEntry> held, bool isFresh, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        var hurried = new ClusterScope(services, "", plan, either.Token);

        var etcd = Task.WhenAll(EtcdCluster.All.Select(cluster => EtcdAsync(plan, cluster, held, either.Token)));
        var listing = TryAsync(() => InstancesAsync(plan, either.Token));
        var finding = TryAsync(() => kubernetes.FindReadyAsync(plan, held, either.Token));
        var diagnosing = TryAsync<Diagnosis>(async () =>
        {
            var recent = isFresh ? null : diagnoses.FindRecent(plan.Name);
            return recent ?? await diagnoses.ReadAsync(hurried, finding, cancellationToken);
        });

        var api = await finding;
        var nodes = await NodesAsync(api, either.Token);
        var instances = await listing;
        var diagnosis = await diagnosing ?? Diagnosis.None;
        var views = (await etcd).OfType<EtcdView>().ToList();
        var byName = (nodes ?? []).ToDictionary(node => node.Metadata.Name, StringComparer.Ordinal);

        // Without a quorum, the questions about etcd occupy a living master until the time is up.
        var silent = diagnosis.SilentMasters
            .Except(views.Select(view => view.AskedMaster))
            .Where(master => byName.GetValueOrDefault(master)?.IsReady() != true);
        var absent = instances is null ? [] : AbsentMachines.Of(plan, held, instances);
        var server = nodes is null ? null : api!.Server;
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
    private static async Task<T?> TryAsync<T>(Func<Task<T?>> ask) where T : class
    {
        try
        {
            return await ask();
        }
        catch (Exception exception) when (IsNoAnswer(exception) || exception is ExoscaleException)
        {
            return null;
        }
    }

    private static async Task<IReadOnlyList<V1Node>?> NodesAsync(KubernetesApi? api, CancellationToken cancellationToken)
    {
        if (api is null)
            return null;

        return await TryAsync<IReadOnlyList<V1Node>>(async () => await api.NodesAsync(cancellationToken));
    }

    private async Task<IReadOnlyList<Instance>?> InstancesAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        if (clouds.FirstOrDefault() is not { } cloud)
            return null;

        return await cloud.Zone(plan.Spec.Zone).Instances.ListAsync(cancellationToken: cancellationToken);
    }

    private async Task<EtcdView?> EtcdAsync(
        ClusterPlan plan, EtcdCluster cluster, IReadOnlyList<LedgerEntry> held, CancellationToken cancellationToken)
    {
        EtcdView? best = null;
        foreach (var (name, address) in held.AddressesOf(plan.Masters))
        {
            try
            {
                foreach (var connector in connectors)
                {
                    var key = secrets.SshKey(plan.Name);
                    await using var node = await connector.OpenAsync(new(plan.Name, name, address, key), cancellationToken);
                    var etcd = new EtcdCtl(node, cluster, held.MasterAddresses(plan));
                    var seen = await etcd.ObserveAsync(cancellationToken);

                    var view = View(cluster, seen, plan.Masters.Count);
                    var summary = view.Summary.Replace(" NAME`", $" {plan.Name}`", StringComparison.Ordinal);
                    view = view with { Summary = summary, AskedMaster = name };
                    if (view.HasQuorum)
                        return view;

                    best ??= view;
                }
            }
            catch (Exception exception) when (IsNoAnswer(exception))
            {
                // Another master may answer.
            }
        }

        return best;
    }

    private static EtcdView View(EtcdCluster cluster, EtcdObservation seen, int masters)
    {
        var health = EtcdVerdict.Judge(seen, masters);

        // Without a quorum, etcd lists no members, so even a living one has no status.
        var isUnlisted = masters > 1 && seen.Members.All(member => member.Status is null);
        var summary = isUnlisted
            ? $"0 of {masters} members are healthy; without a quorum, none can be asked"
            : health.Summary;

        var members = seen.Members.Select(member => new EtcdView.Member(
            member.Name,
            IsLeader: member.Name == health.Leader,
            Answers: member.Status is not null,
            Version: member.Status?.Version ?? ""));
        return new(cluster.Id, health.HasQuorum, summary, [.. members])
        {
            IsNearlyFull = health.IsNearlyFull,
            AllHealthy = health.AllHealthy,
        };
    }

    public static bool IsNoAnswer(Exception exception) =>
        exception is MasterplanException or OperationCanceledException || Transience.IsTransient(exception);
}

/// <summary>The id is <c>infra</c> or <c>kubernetes</c>.</summary>
internal sealed record EtcdView(string Id, bool HasQuorum, string Summary, IReadOnlyList<EtcdView.Member> Members)
{
    /// <summary>It will soon refuse changes.</summary>
    public bool IsNearlyFull { get; init; }

    public bool AllHealthy { get; init; }

    [JsonIgnore]
    public string AskedMaster { get; init; } = "";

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
