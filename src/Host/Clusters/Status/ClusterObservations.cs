using k8s.Models;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Health;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Host.Clusters.Status;

/// <summary>Leaves out what does not answer in time. A process without a cloud has neither connectors nor clouds.</summary>
internal sealed class ClusterObservations(ClusterSecrets secrets, IKubernetesClients kubernetes, IEnumerable<INodeConnector> connectors,
    IEnumerable<IClouds> clouds, TimeProvider clock, IServiceProvider services, ClusterDiagnosis diagnoses)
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
        var diagnosing = TryAsync<Diagnosis>(async () => (isFresh ? null : diagnoses.FindRecent(plan.Name))
            ?? await diagnoses.ReadAsync(hurried, finding, cancellationToken));

        var api = await finding;
        var nodes = api is null ? null : await TryAsync<IReadOnlyList<V1Node>>(async () => await api.NodesAsync(either.Token));
        var (instances, diagnosis) = (await listing, await diagnosing ?? Diagnosis.None);
        var views = (await etcd).OfType<EtcdView>().ToList();

        var byName = (nodes ?? []).ToDictionary(node => node.Metadata.Name, StringComparer.Ordinal);

        // Without a quorum, the questions about etcd occupy a living master until the time is up.
        var silent = diagnosis.SilentMasters
            .Except(views.Select(view => view.AskedMaster))
            .Where(master => byName.GetValueOrDefault(master)?.IsReady() != true);
        var absent = instances is null ? [] : AbsentMachines.Of(plan, held, instances);
        return new(nodes is null ? null : api!.Server, byName, views)
        {
            UnknownMachines = UnknownMachines.Of(plan, held, instances ?? []),
            Outage = new(absent, [.. silent], IsApiReady: nodes is not null),
            Findings = diagnosis.Findings,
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

    private async Task<IReadOnlyList<Instance>?> InstancesAsync(ClusterPlan plan, CancellationToken cancellationToken) =>
        clouds.FirstOrDefault() is { } cloud
            ? await cloud.Zone(plan.Spec.Zone).Instances.ListAsync(cancellationToken: cancellationToken)
            : null;

    private async Task<EtcdView?> EtcdAsync(ClusterPlan plan, EtcdCluster cluster, IReadOnlyList<LedgerEntry> held,
        CancellationToken cancellationToken)
    {
        EtcdView? best = null;
        foreach (var (name, address) in held.AddressesOf(plan.Masters))
        {
            try
            {
                foreach (var connector in connectors)
                {
                    await using var node = await connector.OpenAsync(new(plan.Name, name, address, secrets.SshKey(plan.Name)),
                        cancellationToken);
                    var view = View(cluster, await new EtcdCtl(node, cluster, held.MasterAddresses(plan)).ObserveAsync(cancellationToken),
                        plan.Masters.Count);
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
        var summary = isUnlisted ? $"0 of {masters} members are healthy; without a quorum, none can be asked" : health.Summary;
        return new(cluster.Id, health.HasQuorum, summary,
            [.. seen.Members.Select(
                member => new EtcdView.Member(member.Name, member.Name == health.Leader, member.Status is not null,
                    member.Status?.Version ?? ""))])
        { IsNearlyFull = health.IsNearlyFull, AllHealthy = health.AllHealthy };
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

/// <summary>Looks at a cluster once for all who ask, and never while nobody asks.</summary>
internal sealed class ClusterWatch(ClusterRegistry registry, ClusterStatusReader reader, TimeProvider clock)
{
    private readonly ConcurrentDictionary<string, LastLook> _looks = new(StringComparer.Ordinal);

    public async Task<IReadOnlyList<ClusterStatus>> AllAsync(CancellationToken cancellationToken)
    {
        var clusters = await registry.ListAsync(cancellationToken);
        return (await Task.WhenAll(clusters.Select(cluster => FindAsync(cluster.Name, cancellationToken))))
            .OfType<ClusterStatus>().ToList();
    }

    public async Task<ClusterStatus?> FindAsync(string cluster, CancellationToken cancellationToken, bool isFresh = false)
    {
        if (await registry.FindAsync(cluster, cancellationToken) is not ClusterRow)
            return null;
        try
        {
            if (isFresh)
                return await reader.ReadAsync(cluster, await reader.LookAsync(cluster, isFresh, cancellationToken), cancellationToken);
            var last = _looks.GetOrAdd(cluster, _ => new LastLook(() => reader.LookAsync(cluster, isFresh: false, default), clock));
            var status = await reader.ReadAsync(cluster, await last.GetAsync(cancellationToken), cancellationToken);
            if (!last.HasRunEnded(isRunning: status.Run is not null))
                return status;
            return await reader.ReadAsync(cluster, await last.GetAsync(cancellationToken), cancellationToken);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            // Without a record, it was torn down meanwhile.
            return await registry.FindAsync(cluster, cancellationToken) is { } row
                ? await reader.ReadBrokenAsync(row, exception, cancellationToken) : null;
        }
    }

    private sealed class LastLook(Func<Task<ClusterObservation>> look, TimeProvider clock)
    {
        private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(5);

        /// <summary>An older result is only shown if the next look takes longer than the patience.</summary>
        private static readonly TimeSpan Usable = TimeSpan.FromSeconds(90);

        private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

        private readonly Lock _lock = new();
        private Task<ClusterObservation>? _looking;
        private ClusterObservation? _seen;
        private DateTimeOffset _at;
        private long _looks;
        private bool _wasRunning;

        /// <summary>Callers get the last result while the next look runs.</summary>
        public async Task<ClusterObservation> GetAsync(CancellationToken cancellationToken)
        {
            var (looking, seen, age) = Begin();
            if (seen is null)
                return await looking!.WaitAsync(cancellationToken);
            if (age <= Usable)
                return seen;
            await ((Task)looking!.WaitAsync(Patience, clock, cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return looking.IsCompletedSuccessfully ? await looking : seen;
        }

        /// <summary>A look from the time of a run shows nodes as missing that the run has added, so the run's end outdates it.</summary>
        public bool HasRunEnded(bool isRunning)
        {
            lock (_lock)
            {
                var hasEnded = _wasRunning && !isRunning;
                _wasRunning = isRunning;
                if (hasEnded)
                    (_at, _looking, _looks) = (DateTimeOffset.MinValue, null, _looks + 1);
                return hasEnded;
            }
        }

        private (Task<ClusterObservation>? Looking, ClusterObservation? Seen, TimeSpan Age) Begin()
        {
            lock (_lock)
            {
                var age = clock.GetUtcNow() - _at;
                if (_looking is null && age > Fresh)
                {
                    var number = ++_looks;
                    _looking = Task.Run(() => LookAsync(number), CancellationToken.None);
                }

                return (_looking, _seen, age);
            }
        }

        private async Task<ClusterObservation> LookAsync(long number)
        {
            var seen = ClusterObservation.Nothing;
            try
            {
                return seen = await look();
            }
            finally
            {
                lock (_lock)
                {
                    if (number == _looks)
                        (_seen, _at, _looking) = (seen, clock.GetUtcNow(), null);
                }
            }
        }
    }
}

internal sealed record ClusterObservation(string? ApiServer, IReadOnlyDictionary<string, V1Node> Nodes, IReadOnlyList<EtcdView> Etcd)
{
    public IReadOnlyList<string> UnknownMachines { get; init; } = [];

    public Outage Outage { get; init; } = Outage.None;

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    public static ClusterObservation Nothing { get; } = new(null, new Dictionary<string, V1Node>(), []);
}
