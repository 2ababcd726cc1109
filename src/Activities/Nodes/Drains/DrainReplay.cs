using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>The drain of a node. Without a node, new NoExecute taints evict the pods.</summary>
internal sealed record PlannedDrain(string? Node, ClusterMoment Moment);

/// <summary>What all the drains of a run do to the pods of one workload.</summary>
internal sealed class Fate
{
    public int Evictions { get; set; }

    public bool IsDrained { get; set; }

    public bool LosesReadyPod { get; set; }

    public bool IsEvictedByTaint { get; set; }

    /// <summary>At some drain, no replica serves on another node.</summary>
    public bool IsAlone { get; set; }

    /// <summary>An surge pod would be needed, and could not start.</summary>
    public bool LacksRoom { get; set; }

    /// <summary>Why the pods that its budget waits for do not start.</summary>
    public string? Stuck { get; set; }

    /// <summary>The pods that are pending after the run, beyond those before it.</summary>
    public List<PlacedPod> Stranded { get; set; } = [];

    /// <summary>The pods that have a node after the run.</summary>
    public int Running { get; set; }
}

/// <summary>Plays the drains of a run in their order. So many nodes may be away together.</summary>
internal sealed class DrainReplay(PresentCluster present, IReadOnlyList<Workload> workloads, int atOnce)
{
    private readonly Placement _placement = new(present);
    private readonly Dictionary<WorkloadId, Workload> _workloads = workloads.ToDictionary(one => one.Id);
    private readonly Dictionary<WorkloadId, Fate> _fates = [];
    private readonly HashSet<string> _readyNodes = [.. present.Nodes.Where(node => node.IsReady()).Select(node => node.Name())];

    public Dictionary<WorkloadId, Fate> Play(IReadOnlyList<PlannedDrain> drains, ClusterMoment end)
    {
        foreach (var workload in workloads.Where(one => one.PinnedTo is not null))
            _placement.Of(workload.Id).ForEach(pod => pod.PinnedTo = workload.PinnedTo);

        foreach (var (index, (node, moment)) in drains.Index())
        {
            _placement.Avoided = [.. drains.Skip(index).Select(drain => drain.Node).OfType<string>()];
            if (node is null)
                Taint(moment);
            else
                Drain(node, moment with { Cordons = new(moment.Cordons) { [node] = true } });
        }

        _placement.Enter(end.Settled());

        // A pod with a nodeName has returned to its node, which may be gone since.
        foreach (var pod in end.Gone.SelectMany(_placement.On).Where(pod => !pod.IsAgent).ToList())
            _placement.Evict(pod);

        foreach (var (id, fate) in _fates)
        {
            var before = _workloads.GetValueOrDefault(id)?.Pods.Count(pod => pod.Spec.NodeName is null) ?? 0;
            fate.Stranded = [.. _placement.Of(id).Where(pod => pod.Node is null).Skip(before)];
            fate.Running = _placement.Of(id).Count(pod => pod.Node is not null);
        }

        return _fates;
    }

    /// <summary>Whether it has no working node now, and gets one in the run. No replay can know which node is Ready first.</summary>
    public bool StartsMeanwhile(Workload workload) =>
        workload.Pods.All(pod => !Workload.IsReady(pod) && !_readyNodes.Contains(pod.Spec.NodeName ?? ""))
        && _placement.Of(workload.Id).Exists(pod => pod.Node is not null);

    private Fate FateOf(WorkloadId id) => _fates.GetValueOrDefault(id) ?? (_fates[id] = new());

    private void Taint(ClusterMoment moment)
    {
        _placement.Enter(moment);
        var evicted = _placement.Running
            .Where(
                one => NodeFit.Untolerated(one.Node, one.Pod.Pod).Any(taint => taint.Effect == "NoExecute"))
            .Select(one => one.Pod);
        foreach (var pods in evicted.Where(pod => !pod.IsAgent).GroupBy(pod => pod.Owner).ToList())
        {
            var fate = FateOf(pods.Key);
            fate.IsEvictedByTaint |= !_placement.Of(pods.Key).Except(pods).Any(pod => pod.IsReady);
            fate.Evictions += pods.Count();
            foreach (var pod in pods)
                _placement.Evict(pod);
        }
    }

    /// <summary>Large pods choose first. Pods with an affinity follow their partners.</summary>
    private void Drain(string node, ClusterMoment moment)
    {
        _placement.Enter(moment);
        var leaving = _placement.On(node)
            .Where(pod => !pod.IsAgent)
            .OrderBy(pod => pod.Affinity.Count)
            .ThenByDescending(pod => pod.Requests.GetValueOrDefault("memory"))
            .ThenByDescending(pod => pod.Requests.GetValueOrDefault("cpu"));
        foreach (var pod in leaving.ToList())
        {
            var fate = FateOf(pod.Owner);
            var budget = _workloads.GetValueOrDefault(pod.Owner)?.Budget;
            var isAlone = !_placement.Of(pod.Owner)
                .Exists(other => other is { IsReady: true, Node: { } host }
                    && !moment.Cordons.GetValueOrDefault(host));

            fate.Evictions++;
            fate.IsDrained = true;
            fate.LosesReadyPod |= pod.IsReady;
            fate.IsAlone |= isAlone;
            if (isAlone || atOnce > 1 || budget?.DemandsAll == true)
                fate.LacksRoom |= !HasRoom(pod, moment.Plan);
            if (budget is not null && (pod.IsReady || (pod.IsFailing && !budget.Releases(pod.Pod))))
                fate.Stuck ??= WhyStuck(budget);

            _placement.Evict(pod);
        }
    }

    /// <summary>
    /// A worker whose drain is to come may be cordoned at the same time, unless it is a spare one.
    /// </summary>
    private bool HasRoom(PlacedPod pod, ClusterPlan plan)
    {
        var places = _placement.PlacesFor(pod).Take(atOnce).Select(node => node.Name()).ToList();
        var isEnough = places.Count == atOnce
            || places.Exists(
                name => !_placement.Avoided.Contains(name) || plan.SpareCalled(name) is not null);
        return pod.PinnedTo is null && isEnough;
    }

    private string? WhyStuck(Budget budget)
    {
        var covered = workloads.Where(one => one.Budget == budget)
            .SelectMany(one => _placement.Of(one.Id))
            .ToList();
        if (covered.Exists(pod => pod.Node is null))
            _placement.SchedulePending();

        var down = covered.FindAll(pod => pod.Node is null || pod.IsFailing);
        if (budget.Slack is not { } slack || down.Count < Math.Max(1, slack))
            return null;

        return down[0].IsFailing ? "its containers do not start" : PodFilter.Describe(down[0].Misfit);
    }
}
