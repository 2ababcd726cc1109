using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Driver;

/// <summary>
/// The programs that carry traffic restart on few nodes at a time, however many steps run side by side.
/// </summary>
internal sealed class RestartQueue(ClusterScope scope)
{
    private const int KubeProxyPort = 10249;

    /// <summary>A node that stops answering loses its place after this time.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(2);

    /// <summary>An attempt may take this long in real time, even in a fast rehearsal.</summary>
    private static readonly TimeSpan SlowAttempt = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan UsualRestart = TimeSpan.FromSeconds(30);

    private readonly ReservationBook _reservations = scope.Service<ReservationBook>();
    private readonly ReservationKey _key = new(scope.Cluster, ReservationKinds.Restarts);

    private DateTimeOffset Now => scope.Clock.GetUtcNow();

    private int Width => WidthOf(scope.Plan.Workers.Count, scope.Plan.Spec.Maintenance.MaxUnavailable);

    /// <summary>A tenth of the workers, or as many as may be unavailable, but never all of several.</summary>
    public static int WidthOf(int workers, int maxUnavailable)
    {
        var allowed = Math.Max(workers / 10, maxUnavailable);
        return Math.Max(1, Math.Min(allowed, workers - 1));
    }

    public static bool IsNeededFor(NodeChanges changes) =>
        changes.StaticPods.Count > 0
        || changes.Units.Any(unit => unit.Name is NodeUnits.Flanneld or NodeUnits.Containerd);

    public static async Task<bool> RunsKubeProxyAsync(INode node, CancellationToken cancellationToken)
    {
        // The spec may give kube-proxy another port.
        var sockets = await node.MustRunAsync(cancellationToken, "ss", "-Hltnp");
        return sockets.Contains($"\"{StaticPods.KubeProxy}\"", StringComparison.Ordinal)
            || ListeningPort.Find(sockets, [KubeProxyPort]) is not null;
    }

    /// <summary>The nodes whose restart has just begun, in any run.</summary>
    public List<string> Restarting() =>
        [.. from place in _reservations.Find<List<Place>>(_key) ?? [] where !IsSlow(place) select place.Node];

    /// <summary>Done if the node has a place, or one is free. It asks no node.</summary>
    public Progress WaitForPlace(string node) => WaitAmong(Read(), node);

    /// <summary>Done once the node may restart. A node that is already broken needs no place.</summary>
    public Task<Progress> EnterAsync(INode node) => scope.WaitAsync(() => TakePlaceAsync(node));

    private async Task<Progress> TakePlaceAsync(INode node)
    {
        // After a pause or a crash, the node's place has expired, and another node may have taken it.
        var hasPlace = PlaceOf(node)?.ExpiresAt > Now;
        if (!hasPlace && await FindStoppedAsync(node) is not null)
            return Progress.Done;
        if (!hasPlace)
            await RequireEtcdAsync();
        return WaitAmong(Take(node.Name), node.Name);
    }

    /// <summary>
    /// Done once the node's programs and these pods run. Urgent work and recoveries wait only briefly.
    /// </summary>
    public async Task<Progress> LeaveAsync(INode node, IReadOnlyList<StaticPod> pods, bool isUrgent = false)
    {
        if (PlaceOf(node) is not { } place)
            return Progress.Done;
        var waiting = await scope.WaitAsync(() => WaitForProgramsAsync(node, pods));
        if (!waiting.IsDone && !await IsOverdueAsync(place, isUrgent))
        {
            Take(node.Name, isRestarting: true);
            return waiting;
        }

        // The expired place of a node that has not returned holds up nobody, but warns the next one.
        List<Place> left = waiting.IsDone ? [] : [place with { ExpiresAt = Now }];
        _reservations.Change<List<Place>>(_key, stored => [.. OfRun(stored).Where(other => other.Node != node.Name), .. left]);
        return Progress.Done;
    }

    /// <summary>flanneld does not start without infra-etcd, so each further restart would fail as the last one has.</summary>
    private async Task RequireEtcdAsync()
    {
        if (!scope.Plan.Spec.Network.IsFlannel() || Read().Find(place => place.ExpiresAt <= Now) is not { } failed)
            return;

        var health = await EtcdObserver.ObserveAsync(scope, EtcdCluster.Infra);
        if (!health.HasQuorum)
            throw new NotYetException(
                new Cause.EtcdUnhealthy(), $"flanneld on '{failed.Node}' has not started without infra-etcd: {health.Summary}");
    }

    private async Task<bool> IsOverdueAsync(Place place, bool isUrgent) =>
        IsSlow(place) && (isUrgent || (await scope.FootprintAsync()).IsRecovery);

    private bool IsSlow(Place place) => Now - place.TakenAt > scope.Tempo.ToReal(UsualRestart);

    private async Task<Progress> WaitForProgramsAsync(INode node, IReadOnlyList<StaticPod> pods)
    {
        // The first look protects crictl from a stopped containerd, and may still see an old process.
        var stopped = await FindStoppedAsync(node);
        if (stopped is null && pods.Count > 0)
        {
            var start = await StaticPodChange.WaitAsync(scope, node, pods);
            return start.IsDone ? await WaitForProgramsAsync(node, []) : start;
        }

        return stopped is null ? Progress.Done : Progress.NotReady(node.Name, $"{stopped} on '{node.Name}' is starting");
    }

    private async Task<string?> FindStoppedAsync(INode node)
    {
        List<string> units = [NodeUnits.Containerd];
        if (scope.Plan.Spec.Network.IsFlannel())
            units.Add(NodeUnits.Flanneld);
        if (await node.UnreadyAsync(units, scope.CancellationToken) is [var unit, ..])
            return unit;

        return await RunsKubeProxyAsync(node, scope.CancellationToken) ? null : StaticPods.KubeProxy;
    }

    /// <summary>Takes a free place, or extends that of the node. Returns all places.</summary>
    private List<Place> Take(string node, bool isRestarting = false) => _reservations.Change<List<Place>>(_key, stored =>
    {
        var places = OfRun(stored);
        if (!isRestarting && !WaitAmong(places, node).IsDone)
            return places;

        var earlier = places.Find(place => place.Node == node && (isRestarting || place.ExpiresAt > Now));
        var takenAt = earlier?.TakenAt ?? Now;
        var own = new Place(scope.Run, node, takenAt, Now + scope.Tempo.ToReal(Lease) + SlowAttempt);
        return [.. places.Where(place => place.Node != node), own];
    });

    private Progress WaitAmong(List<Place> places, string node)
    {
        var held = places.FindAll(place => place.ExpiresAt > Now);
        if (held.Count < Width || held.Exists(place => place.Node == node))
            return Progress.Done;
        var first = held.MinBy(place => place.TakenAt)!;
        return Progress.NotReady(first.Node, $"Node '{node}' waits until '{first.Node}' has restarted its programs");
    }

    private Place? PlaceOf(INode node) => Read().Find(place => place.Node == node.Name);

    private List<Place> Read() => OfRun(_reservations.Find<List<Place>>(_key));

    /// <summary>The runs that restart nodes exclude each other, so other places are left from a cancel.</summary>
    private List<Place> OfRun(List<Place>? stored) => stored?.FindAll(place => place.Run == scope.Run) ?? [];

    internal sealed record Place(string Run, string Node, DateTimeOffset TakenAt, DateTimeOffset ExpiresAt);
}
