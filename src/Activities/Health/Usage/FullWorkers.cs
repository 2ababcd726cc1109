using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Specs;

namespace Masterplan.Activities.Health.Usage;

/// <summary>No pod of an ordinary size waits because other pods have taken all room.</summary>
internal static class FullWorkers
{
    private const decimal MostCores = 1;
    private const decimal MostBytes = 1 << 30;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>The default of cluster-autoscaler's max-node-provision-time.</summary>
    private static readonly TimeSpan ScalingTime = TimeSpan.FromMinutes(15);

    /// <summary>The scheduler gives its reasons only as text.</summary>
    private static readonly string[] Shortages = ["Insufficient cpu", "Insufficient memory", "Too many pods"];

    public static TrafficPath Judge(ClusterSpec spec, IEnumerable<V1Pod> pending, DateTime now)
    {
        var patience = spec.AddOns.Autoscaler.Length > 0 ? ScalingTime : Patience;
        var path = UsageProbe.PathTo("", UsageKinds.Capacity);
        var failures =
            from pod in pending
            where now - pod.CreationTimestamp() > patience && IsSmall(pod) && !IsMeantToWait(pod)
            let shortage = ShortageOf(pod)
            where shortage is not null
            select path.Failed($"No worker has room for the pod '{pod.Namespace()}/{pod.Name()}': {shortage}.");
        return failures.FirstOrDefault(path);
    }

    /// <summary>Jobs queue, pods of negative priority only reserve room, and a nominated pod gets room soon.</summary>
    private static bool IsMeantToWait(V1Pod pod) =>
        pod.GetController()?.Kind is not ("ReplicaSet" or "StatefulSet" or null)
        || pod.Spec.Priority < 0
        || !string.IsNullOrEmpty(pod.Status?.NominatedNodeName);

    /// <summary>A larger pod may fit on no empty worker either, which is its own mistake.</summary>
    private static bool IsSmall(V1Pod pod)
    {
        var requests = pod.Spec.Containers.Concat(pod.Spec.InitContainers ?? [])
            .Select(container => container.Resources)
            .Append(pod.Spec.Resources)
            .SelectMany(resources => resources?.Requests?.ToList() ?? [])
            .ToLookup(request => request.Key, request => request.Value.ToDecimal());
        return requests["cpu"].Sum() <= MostCores && requests["memory"].Sum() <= MostBytes;
    }

    /// <summary>A cordoned node may have the room, as during a drain.</summary>
    private static string? ShortageOf(V1Pod pod)
    {
        var reasons = pod.Status?.Conditions?.FirstOrDefault(one => one.Reason == "Unschedulable")?.Message;
        if (reasons is null || reasons.Contains("unschedulable", StringComparison.Ordinal))
            return null;

        return Shortages.FirstOrDefault(shortage => reasons.Contains(shortage, StringComparison.Ordinal));
    }
}
