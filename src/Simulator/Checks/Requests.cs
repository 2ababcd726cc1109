using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Operations.Plans;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// Follows the way of a request after each change of the world, so no gap is too short to be seen:
/// a worker's haproxy, its routes and rules, and a pod of the ingress controller, of DNS and of each application.
/// </summary>
internal sealed class Requests
{
    private static readonly string[] AddOns = ["coredns", "nginx-ingress", "traefik"];

    /// <summary>For this long after its restart, a real kubelet can report ready pods as unready.</summary>
    private static readonly TimeSpan FirstReports = TimeSpan.FromSeconds(5);

    private readonly Scene _scene;
    private readonly Dictionary<string, RunPreview> _plans = new(StringComparer.Ordinal);
    private readonly Dictionary<Guid, DateTimeOffset> _stoppedRouting = [];
    private HashSet<Guid> _following = [];
    private HashSet<Guid> _accepting = [];
    private HashSet<Guid> _routing = [];
    private HashSet<Guid> _servingApi = [];
    private HashSet<Backend> _answering = [];
    private long _revision;

    public Requests(Scene scene)
    {
        _scene = scene;
        scene.Terminal.Accepted += typed =>
        {
            if (typed is { IsNewRun: true, Run: { } run, Plan: { Unreached: [], Obstacles: [], NotPreviewed: [] } plan })
                _plans[run] = plan;
        };
        scene.Runs.Stopped += (run, _) => _plans.Remove(run.Id);
    }

    public void Check(IReadOnlyList<NodeState> nodes)
    {
        var workers = nodes.Where(IsServingWorker).ToList();
        CheckEntries(workers);
        CheckRoutes(workers);
        CheckProxies(nodes);
        CheckRestarts(nodes);
        CheckBackends();
    }

    /// <summary>Plans name each drain and each reboot.</summary>
    private bool IsServingWorker(NodeState node) =>
        node is { IsUp: true, IsRegistered: true, IsCordoned: false }
        && !_scene.IsMaster(node)
        && !_scene.Injuries.Open.ContainsKey(node.Name);

    /// <summary>Neither DNS nor an elastic IP tries a second worker.</summary>
    private void CheckEntries(List<NodeState> workers)
    {
        var before = _accepting;
        _accepting = [.. workers.Where(node => node.Machine.Network.AcceptsIngress).Select(node => node.Id)];
        if (workers.Find(node => before.Contains(node.Id) && !_accepting.Contains(node.Id)) is { } closed)
            Fail($"Requests through '{closed.Name}' are refused, because its haproxy does not listen.");
    }

    /// <summary>On a real node, routes and rules outlast their programs, but no longer follow the pods.</summary>
    private void CheckRoutes(List<NodeState> workers)
    {
        var routing = workers.Where(node => node.Machine.Network.RoutesServices).Select(node => node.Id).ToList();
        _routing = [.. _routing.Intersect(workers.Select(node => node.Id)), .. routing];
        routing.ForEach(worker => _stoppedRouting.Remove(worker));
        foreach (var worker in _routing.Except(routing))
            _stoppedRouting.TryAdd(worker, _scene.Now);

        var allowed = _scene.Plan.Spec.Maintenance.MaxUnavailable;
        if (routing.Count > 0 || _routing.Count <= allowed || _scene.Runs.Active.Count == 0)
            return;

        var began = _scene.Runs.Active.Min(run => run.Began);
        var restarted = _routing.Count(worker => _stoppedRouting[worker] >= began);
        if (!_scene.Excuses.Allow(Excuse.AlreadyDown, restarted <= allowed && _scene.Runs.Has(WorkflowIds.Recovery)))
            Fail("No worker routes requests to Services, because all restart their programs at once.");
    }

    /// <summary>The pods that stay on a drained node still send requests to Services, by the rules of its kube-proxy.</summary>
    private void CheckProxies(IReadOnlyList<NodeState> nodes)
    {
        var servedApi = _servingApi;
        _servingApi = [.. nodes.Where(node => node.ApiServer is not null).Select(node => node.Id)];
        var stale = nodes.Where(node => node is { IsUp: true, HasOurCordon: true, Machine.Network.FollowsEndpoints: false });
        foreach (var node in stale.Where(_ => IsUndisturbedChangeOfVersion()))
        {
            if (_scene.World.Cluster!.Objects.PodsOn(node.Name).FirstOrDefault(IsEvicted) is { } pod)
                Fail($"Requests from '{node.Name}' still go to '{pod.Name()}', because kube-proxy is away during the drain.");
            if (node.ApiServer is null && servedApi.Contains(node.Id))
                Fail($"Requests from '{node.Name}' still go to its API server, which has stopped while kube-proxy is away.");
        }

        static bool IsEvicted(JsonObject pod) => pod.IsEnding() && BackendOf(pod) is not null;
    }

    /// <summary>A kube-proxy that sees an endpoint leave, but not return, leaves an empty chain to its successor.</summary>
    private void CheckRestarts(IReadOnlyList<NodeState> nodes)
    {
        var before = _following;
        _following = [.. nodes.Where(node => node.Machine.Network.FollowsEndpoints).Select(node => node.Id)];
        var hasty = nodes.FirstOrDefault(node => before.Contains(node.Id) && !_following.Contains(node.Id)
            && node is { IsUp: true, IsCordoned: false }
            && _scene.Now - node.Machine.Network.KubeletStartedAt < FirstReports);
        if (hasty is not null && IsUndisturbedRunWithPlan())
            Fail($"A Service can refuse requests from '{hasty.Name}', whose kube-proxy has stopped while its kubelet was starting.");
    }

    private bool IsUndisturbedRunWithPlan() =>
        _scene.Runs.Active.Any(run => _plans.ContainsKey(run.Id) && IsUndisturbed(run)) && !IsBesideFailure();

    private bool IsBesideFailure() => _scene.Excuses.Allow(
        Excuse.ForecastBesideFailure, _scene.Injuries.Open.Count > 0 || _scene.Runs.Has(WorkflowIds.Restore, WorkflowIds.Recovery));

    private bool IsUndisturbedChangeOfVersion() =>
        _scene.Injuries.Open.Count == 0
        && _scene.Runs.Active.Any(run => run.Workflow is WorkflowIds.Upgrade or WorkflowIds.Rollback && IsUndisturbed(run));

    /// <summary>The one event is the command that has started the run.</summary>
    private bool IsUndisturbed(WatchedRun run) => _scene.Story.Lines.Count(line => line.IsEvent && line.Time >= run.Began) <= 1;

    private void CheckBackends()
    {
        if (_scene.World.Cluster is not { } cluster || cluster.Store.Revision == _revision)
            return;
        _revision = cluster.Store.Revision;
        var before = _answering;
        _answering =
        [
            .. from pod in cluster.Objects.List("pods")
               let backend = BackendOf(pod)
               where backend is not null && !pod.IsEnding() && Budgets.IsReady(pod)
               select backend,
        ];
        foreach (var silent in before.Except(_answering).Where(IsUnannounced))
            Fail($"Requests to '{silent.Space}/{silent.Name}' find no pod, and the plan has announced no downtime.");
    }

    private static Backend? BackendOf(JsonObject pod)
    {
        var name = pod.Namespace() == Workloads.Space
            ? pod.Text("metadata", "labels", "app")
            : Array.Find(AddOns, addOn => pod.Name().StartsWith(addOn, StringComparison.Ordinal));
        return name is null ? null : new(pod.Namespace(), name);
    }

    /// <summary>A forecast does not know what people do after the run has begun.</summary>
    private bool IsUnannounced(Backend backend)
    {
        var runs = _scene.Runs.Active.Where(run => _plans.ContainsKey(run.Id)).ToList();
        return runs is [var only]
            && IsUndisturbed(only)
            && IsWanted(backend)
            && !Announces(_plans[only.Id], backend)
            && !IsBesideFailure();
    }

    /// <summary>A DaemonSet has no second pod to serve on an only worker.</summary>
    private bool IsWanted(Backend backend)
    {
        var objects = _scene.World.Cluster!.Objects;
        if (objects.Find("daemonsets", backend.Space, backend.Name) is { } set)
            return !set.IsEnding() && set.Number("status", "desiredNumberScheduled") > 1;
        return objects.Find("deployments", backend.Space, backend.Name) is { } deployment
            && !deployment.IsEnding()
            && deployment.Number("spec", "replicas") != 0;
    }

    private static bool Announces(RunPreview plan, Backend backend) => plan.Workloads
        .Where(forecast => forecast.Namespace == backend.Space && forecast.Name == backend.Name)
        .Any(forecast => forecast.Outcome != WorkloadForecast.Moves || forecast.MayHaveGap);

    private void Fail(string how)
    {
        if (_scene.Runs.Active.Count > 0)
            _scene.Break(Promise.Requests, how);
    }

    private sealed record Backend(string Space, string Name);
}
