using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Health.Usage;

/// <summary>No pod of an ordinary size waits because other pods have taken all room.</summary>
internal static class FullWorkers
{
    private const decimal MostCores = 1;
    private const decimal MostBytes = 1 << 30;
    private const string Cordoned = "were unschedulable";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>The default of cluster-autoscaler's max-node-provision-time.</summary>
    private static readonly TimeSpan ScalingTime = TimeSpan.FromMinutes(15);

    /// <summary>The scheduler gives its reasons only as text.</summary>
    private static readonly string[] Shortages = ["Insufficient cpu", "Insufficient memory", "Too many pods"];

    public static TrafficPath Judge(ClusterSpec spec, IEnumerable<V1Pod> pending, DateTime now)
    {
        var patience = spec.AddOns.Autoscaler.Length > 0 ? ScalingTime : Patience;
        var path = UsageProbe.PathTo("", UsageKinds.Capacity);
        var waiting = pending.Where(pod => now - pod.CreationTimestamp() > patience);
        foreach (var pod in waiting.Where(pod => IsSmall(pod) && !IsMeantToWait(pod)))
        {
            var reasons = ReasonsOf(pod);
            if (Shortages.FirstOrDefault(reasons.Contains) is not { } shortage)
                continue;

            var name = $"{pod.Namespace()}/{pod.Name()}";
            return reasons.Contains(Cordoned, StringComparison.Ordinal)
                ? path.Skipped($"The pod '{name}' finds no room, but a cordoned node may have some.")
                : path.Failed($"No worker has room for the pod '{name}': {shortage}.");
        }

        return path;
    }

    /// <summary>Jobs queue, pods of negative priority only reserve room, and a nominated pod gets room soon.</summary>
    private static bool IsMeantToWait(V1Pod pod) =>
        pod.GetController()?.Kind is not ("ReplicaSet" or "StatefulSet" or null)
        || pod.Spec.Priority < 0
        || !string.IsNullOrEmpty(pod.Status?.NominatedNodeName);

    /// <summary>A larger pod may fit on no empty worker either, which is its own mistake.</summary>
    private static bool IsSmall(V1Pod pod)
    {
        var requests = new PlacedPod(WorkloadId.Of(pod), pod).Requests;
        return requests.GetValueOrDefault("cpu") <= MostCores
            && requests.GetValueOrDefault("memory") <= MostBytes;
    }

    private static string ReasonsOf(V1Pod pod) =>
        pod.Status?.Conditions?.FirstOrDefault(one => one.Reason == "Unschedulable")?.Message ?? "";
}
