using Masterplan.Activities.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using k8s.Models;

namespace Masterplan.Host.Clusters;

/// <summary>Leaves out what does not answer in time. A process without a cloud has neither connectors nor clouds.</summary>
internal sealed class ClusterObservations(ClusterSecrets secrets, IKubernetesClients kubernetes, IEnumerable<INodeConnector> connectors,
    IEnumerable<IClouds> clouds, TimeProvider clock)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    public async Task<ClusterObservation> LookAsync(ClusterPlan plan, IReadOnlyList<LedgerEntry> held, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        var etcd = Task.WhenAll(EtcdCluster.All.Select(cluster => EtcdAsync(plan, cluster, held, either.Token)));
        var unknown = UnknownMachinesAsync(plan, held, either.Token);
        var (server, nodes) = await NodesAsync(plan, held, either.Token);
        return new(server, nodes, [.. (await etcd).OfType<EtcdView>()]) { UnknownMachines = await unknown };
    }

    private async Task<IReadOnlyList<string>> UnknownMachinesAsync(
        ClusterPlan plan, IReadOnlyList<LedgerEntry> held, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var cloud in clouds)
                return UnknownMachines.Of(plan, held,
                    await cloud.Zone(plan.Spec.Zone).Instances.ListAsync(cancellationToken: cancellationToken));
        }
        catch (Exception exception) when (IsNoAnswer(exception) || exception is ExoscaleException)
        {
            // The cloud may answer the next time.
        }

        return [];
    }

    private async Task<(string? Server, IReadOnlyDictionary<string, V1Node> Nodes)> NodesAsync(
        ClusterPlan plan, IReadOnlyList<LedgerEntry> held, CancellationToken cancellationToken)
    {
        try
        {
            if (await kubernetes.FindReadyAsync(plan, held, cancellationToken) is { } api)
                return (api.Server, (await api.NodesAsync(cancellationToken))
                    .ToDictionary(node => node.Metadata.Name, StringComparer.Ordinal));
        }
        catch (Exception exception) when (IsNoAnswer(exception))
        {
            // The next look may get an answer.
        }

        return (null, ClusterObservation.Nothing.Nodes);
    }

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
                    view = view with { Summary = view.Summary.Replace(" NAME`", $" {plan.Name}`", StringComparison.Ordinal) };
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
        return new(cluster.Id, health.HasQuorum, health.Summary,
            [.. seen.Members.Select(
                member => new EtcdView.Member(member.Name, member.Name == health.Leader, member.Status is not null,
                    member.Status?.Version ?? ""))])
        { IsNearlyFull = health.IsNearlyFull, AllHealthy = health.AllHealthy };
    }

    private static bool IsNoAnswer(Exception exception) =>
        exception is MasterplanException or OperationCanceledException || Transience.IsTransient(exception);
}

/// <summary>The id is <c>infra</c> or <c>kubernetes</c>.</summary>
internal sealed record EtcdView(string Id, bool HasQuorum, string Summary, IReadOnlyList<EtcdView.Member> Members)
{
    /// <summary>It will soon refuse changes.</summary>
    public bool IsNearlyFull { get; init; }

    public bool AllHealthy { get; init; }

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
                return await reader.ReadAsync(cluster, await reader.LookAsync(cluster, cancellationToken), cancellationToken);
            var last = _looks.GetOrAdd(cluster, _ => new LastLook(() => reader.LookAsync(cluster, CancellationToken.None), clock));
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

    public static ClusterObservation Nothing { get; } = new(null, new Dictionary<string, V1Node>(), []);
}
