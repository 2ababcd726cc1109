using k8s.Models;
using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>Decides whether the drain of a node may evict all of its pods of a workload.</summary>
internal sealed record LastReplicaRule(V1Node Node, bool IsForGood)
{
    /// <summary>A controller's status lags, so it proves a working replica only with this margin.</summary>
    private const int Plenty = 3;

    public static bool HasPlenty(LiveReplicas replicas, int taken) => replicas.Available - taken >= Plenty;

    /// <summary>
    /// The pod among the due ones that must stay, or null. Other drains take some pods, given by uid.
    /// </summary>
    public V1Pod? Keep(LiveReplicas replicas, IReadOnlyList<V1Pod> due, IReadOnlySet<string> taken)
    {
        var working = replicas.Working.Select(pod => pod.Uid()).ToList();
        var staying = working.Except(taken).Except(due.Select(pod => pod.Uid()));
        var isServed = replicas.HasPods ? staying.Any() : HasPlenty(replicas, taken.Count + due.Count);

        // The successor of a single replica exists only after the eviction. The plan announces that gap.
        var isSingle = replicas.Desired <= 1 && working.Count + replicas.Starting.Count <= 1;
        if (isServed || isSingle || AwaitsRoom(replicas))
            return null;

        // A StatefulSet starts its pods in the order of their numbers.
        return due
            .OrderBy(pod => working.Contains(pod.Uid()))
            .ThenBy(pod => pod.Name(), StringComparer.Ordinal)
            .Last();
    }

    /// <summary>
    /// The plan announces pods that wait for this node's return, and those that lose their place with it.
    /// </summary>
    public bool AwaitsRoom(LiveReplicas replicas) =>
        replicas.LacksOnlyRoom && (IsForGood || replicas.Starting.Any(MayReturn));

    private bool MayReturn(V1Pod pod) =>
        NodeFit.IsSelected(Node, pod) && !NodeFit.Untolerated(Node, pod).Any();
}
