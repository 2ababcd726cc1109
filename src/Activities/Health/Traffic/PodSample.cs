using k8s.Models;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>
/// Chooses the running pods that each node pings, and the DNS servers that it asks. No connection is opened to an application.
/// A failure counts only after a second round, in which other senders show whether the pod answers at all.
/// </summary>
internal sealed class PodSample(TrafficTargets targets, NetworkPolicies policies)
{
    public const int PodsPerNode = 24;

    private const int ServersPerNode = 4;
    private const int MostExamined = 8;

    public static bool Includes(TrafficPath path) => path.Kind is PathKinds.RealPod or PathKinds.OwnPod or PathKinds.EachDns;

    /// <summary>
    /// Another turn gives another sample, always with a pod of the same node. A pod that a policy may isolate is pinged only by
    /// its own node. So is an unready pod, because a kubelet that does not reach it may be the cause.
    /// </summary>
    public List<TrafficTest> Choose(IEnumerable<V1Pod> pods, int turn)
    {
        var nodes = targets.Nodes.ToHashSet();
        var byReadiness = pods
            .Where(pod => HasNetwork(pod) && nodes.Contains(pod.Spec.NodeName))
            .Where(pod => pod.Namespace() != TrafficProbeAddOn.Namespace)
            .OrderBy(pod => pod.Status.PodIP, StringComparer.Ordinal)
            .ToLookup(Workload.IsReady);
        var (ready, unready) = (byReadiness[true].ToList(), byReadiness[false].ToLookup(pod => pod.Spec.NodeName));
        var readyOn = ready.ToLookup(pod => pod.Spec.NodeName);
        var servers = targets.DnsServers.Where(PodList.HasOwnAddress).ToList();

        var tests = new List<TrafficTest>();
        foreach (var (index, node) in targets.Nodes.Index())
        {
            var queries = Spread(servers, ServersPerNode, turn + index).Select(server => TestOf(PathKinds.EachDns, node, server));
            tests.AddRange(queries.Where(IsAllowed));
            tests.AddRange(Spread([.. unready[node]], MostExamined, turn).Select(FromOwnNode));
            var sample = Spread(ready, PodsPerNode, turn + index).Union(Spread([.. readyOn[node]], 1, turn));
            var pings = sample.Select(pod => TestOf(PathKinds.RealPod, node, pod));
            tests.AddRange(pings.Select(ping => IsAllowed(ping) ? ping : FromOwnNode(TargetOf(ping))));
        }

        return [.. Unique(tests).GroupBy(test => test.From).SelectMany(ofNode => ofNode.Take(ServersPerNode + (2 * PodsPerNode)))];
    }

    /// <summary>The failed tests again, beside the same tests from the pod's node and its neighbours.</summary>
    public List<TrafficTest> SecondRound(IEnumerable<TrafficTest> failed)
    {
        var tests = new List<TrafficTest>();
        foreach (var same in failed.GroupBy(TargetOf).Take(MostExamined))
        {
            var (pod, home) = (same.Key, same.Key.Spec.NodeName);
            var controls =
                from kind in same.Select(test => test.Kind).Except([PathKinds.OwnPod])
                from node in targets.NextTo(home).Append(home)
                select TestOf(kind, node, pod);
            tests.AddRange([.. same, FromOwnNode(pod), .. controls.Where(IsAllowed)]);
        }

        return [.. Unique(tests)];
    }

    /// <summary>The failures of the second round, each with the node at fault.</summary>
    public static IEnumerable<TrafficPath> Judge(IEnumerable<(TrafficTest Test, TrafficPath Path)> results) =>
        results.GroupBy(result => TargetOf(result.Test), result => result.Path).SelectMany(paths => Judge(paths.Key, [.. paths]));

    public static bool HasNetwork(V1Pod pod) => pod.DeletionTimestamp() is null && PodList.HasOwnAddress(pod);

    public static V1Pod TargetOf(TrafficTest test) => test.Pods[^1]!;

    private static IEnumerable<TrafficPath> Judge(V1Pod pod, List<TrafficPath> paths)
    {
        var home = pod.Spec.NodeName;
        var failing = paths.FindAll(path => path.Result == TrafficPath.Fails);
        if (failing.Find(path => path.Kind == PathKinds.OwnPod) is { } ofHome)
            return [Blame(ofHome, home)];

        return failing.Select(path =>
        {
            var reaching = paths.FindAll(other => other.Kind == path.Kind && other.Result == TrafficPath.Works);
            if (reaching.Count == 0 && path.Kind == PathKinds.RealPod)
                return path.Skipped($"The pod '{pod.Namespace()}/{pod.Name()}' answers no ping, which may be its own choice.");

            return Blame(path, reaching.Exists(other => other.From != home) ? path.From : home);
        });

        TrafficPath Blame(TrafficPath path, string node)
        {
            var sender = path.Kind == PathKinds.OwnPod ? "its own node" : $"'{path.From}'";
            var target = $"The pod '{pod.Namespace()}/{pod.Name()}' at {pod.Status.PodIP} on '{home}'";
            return path.Failed($"{target} cannot be reached from {sender}: {path.Detail}.") with { Culprit = node };
        }
    }

    /// <summary>Takes items at equal distances, so that each node reaches into the whole cluster.</summary>
    private static IEnumerable<V1Pod> Spread(List<V1Pod> pods, int most, int offset)
    {
        var count = Math.Min(most, pods.Count);
        return Enumerable.Range(0, count).Select(step => pods[(offset + (step * pods.Count / count)) % pods.Count]);
    }

    private static IEnumerable<TrafficTest> Unique(List<TrafficTest> tests) => tests.DistinctBy(test => (test.From, test.Argument));

    private static TrafficTest FromOwnNode(V1Pod pod) =>
        new(pod.Spec.NodeName, pod.Spec.NodeName, PathKinds.OwnPod, pod.Status.PodIP, null, pod);

    private TrafficTest TestOf(string kind, string node, V1Pod pod) =>
        new(node, pod.Spec.NodeName, kind, pod.Status.PodIP, targets.PodOn(node), pod);

    private bool IsAllowed(TrafficTest test) => policies.FindCause(test, working: []) is null;
}
