using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>Elects one controller manager and one scheduler. Their loops run only while one is elected.</summary>
internal sealed class Leaders
{
    private const int LeaseSeconds = 15;
    private const string Leases = "/registry/coordination.k8s.io/leases/kube-system/";

    private readonly ApiCluster _cluster;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, List<string>> _candidates = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ReconcileLoop> _loops;
    private readonly ReconcileLoop _volumes;
    private readonly ConcurrentDictionary<string, DateTimeOffset> _heldSince = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _leaseWritten = new(StringComparer.Ordinal);

    public Leaders(ApiCluster cluster)
    {
        _cluster = cluster;
        _loops = new Dictionary<string, ReconcileLoop>(StringComparer.Ordinal)
        {
            ["kube-controller-manager"] =
                Loop("kube-controller-manager", new WorkloadControllers(cluster).Reconcile),
            ["kube-scheduler"] = Loop("kube-scheduler", new Scheduler(cluster).Reconcile),
        };
        _volumes = new(cluster.World.Pace, Nodes, new VolumeDriver(cluster).ReconcileAsync) { IsOn = true };

        int Nodes() => cluster.Kubelets.Count;

        ReconcileLoop Loop(string component, Action pass) => new(cluster.World.Pace, Nodes, () =>
        {
            if (!IsHeldByOther(component))
                pass();
        });
    }

    public string ServiceRange { get; set; } = "10.100.0.0/16";

    /// <summary>False if the candidates are processes that renew their leases themselves.</summary>
    public bool RenewsLeases { get; set; } = true;

    public IDisposable AddCandidate(string component, string identity)
    {
        lock (_gate)
        {
            if (!_candidates.TryGetValue(component, out var list))
                _candidates[component] = list = [];
            list.Add(identity);
            if (list.Count == 1)
                Take(component, identity);
        }

        return new Candidacy(this, component, identity);
    }

    public void Notice(StoreEvent change)
    {
        if (change.Key.StartsWith(Leases, StringComparison.Ordinal))
            NoticeLease(change.Key[Leases.Length..], isDeleted: change.After is null);
        if (change.Key.StartsWith("/registry/coordination.k8s.io/leases/", StringComparison.Ordinal)
            || change.Key.StartsWith("/registry/core/events/", StringComparison.Ordinal))
            return;
        foreach (var loop in _loops.Values)
            loop.Wake();
        _volumes.Wake();
    }

    public void WakeAfter(TimeSpan simulated) =>
        _ = _cluster.World.Pace.Wait(simulated).ContinueWith(_ => _loops["kube-controller-manager"].Wake(), TaskScheduler.Default);

    public void WakeVolumesAfter(TimeSpan simulated) =>
        _ = _cluster.World.Pace.Wait(simulated).ContinueWith(_ => _volumes.Wake(), TaskScheduler.Default);

    /// <summary>The fault <c>pdb-blocks</c> refuses evictions for one to four simulated minutes.</summary>
    public bool BlocksEvictions(JsonObject budget)
    {
        var since = _heldSince.GetOrAdd(budget.Uid(), _ => _cluster.World.Now);
        var length = TimeSpan.FromSeconds(60 + (180 * _cluster.World.Faults.Roll(FaultNames.PdbBlocks, budget.Name(), 1)));
        return _cluster.World.Pace.ToSimulated(_cluster.World.Now - since) < length;
    }

    /// <summary>Renewals are computed when a lease is read, so an idle cluster costs nothing.</summary>
    internal JsonObject Renewed(JsonObject lease)
    {
        if (LeaderOf(lease.Name()) is not { } leader || IsHeldByOther(lease.Name()))
            return lease;

        var fresh = lease.Clone();
        fresh["spec"] = SpecOf(leader);
        return fresh;
    }

    private string? LeaderOf(string component)
    {
        lock (_gate)
            return RenewsLeases ? _candidates.GetValueOrDefault(component)?.FirstOrDefault() : null;
    }

    /// <summary>A candidate waits for the lease's own duration, from its last change.</summary>
    private bool IsHeldByOther(string component)
    {
        var spec = _cluster.Objects.Find("leases", "kube-system", component).At("spec");
        var seconds = spec.Number("leaseDurationSeconds");
        var age = _cluster.World.Now - _leaseWritten.GetOrAdd(component, _cluster.World.Now);
        return seconds > LeaseSeconds
            && seconds > age.TotalSeconds
            && spec.Text("holderIdentity") != LeaderOf(component);
    }

    private void NoticeLease(string component, bool isDeleted)
    {
        _leaseWritten[component] = _cluster.World.Now;
        if (LeaderOf(component) is not { } leader)
            return;

        if (isDeleted)
            Take(component, leader);
        else
            _loops[component].Wake();
    }

    private void Leave(string component, string identity)
    {
        lock (_gate)
        {
            var list = _candidates[component];
            var led = list[0] == identity;
            list.Remove(identity);
            if (!led)
                return;
            if (list.Count > 0)
                Take(component, list[0]);
            else
                _loops[component].IsOn = false;
        }
    }

    private void Take(string component, string identity)
    {
        _loops[component].IsOn = true;
        _ = Task.Run(() => Record(component, identity));
        _loops[component].Wake();
    }

    private void Record(string component, string identity)
    {
        if (IsHeldByOther(component))
            return;

        try
        {
            if (_cluster.Objects.Find("leases", "kube-system", component) is { } known)
                _cluster.Objects.Change("leases", known, lease => lease["spec"] = SpecOf(identity));
            else
                _cluster.Objects.Create("leases", "kube-system",
                    Json.Of(("metadata", Json.Of(("name", component))), ("spec", SpecOf(identity))));
        }
        catch (ApiException)
        {
            // Another candidate wrote first.
        }
    }

    private JsonObject SpecOf(string identity) => Json.Of(
        ("holderIdentity", identity),
        ("leaseDurationSeconds", LeaseSeconds),
        ("renewTime", _cluster.World.Now.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ")));

    private sealed class Candidacy(Leaders leaders, string component, string identity) : IDisposable
    {
        public void Dispose() => leaders.Leave(component, identity);
    }
}
