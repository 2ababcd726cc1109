using System.Collections.Concurrent;
using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Workloads;

namespace Masterplan.Activities.Drains;

/// <summary>
/// A replica gets another name and node with each drain. Consent to its loss also covers its successor.
/// </summary>
internal sealed class LossIdentities
{
    private readonly ConcurrentDictionary<string, string> _byLoss = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, DateTime?> _scratch = new(StringComparer.Ordinal);

    public string Of(string loss) => _byLoss.GetValueOrDefault(loss, loss);

    /// <summary>Whether it is only the temporary data of a replica that was created since then.</summary>
    public bool IsScratchSince(string loss, DateTimeOffset time) =>
        _scratch.GetValueOrDefault(loss)?.ToUniversalTime() >= time.UtcDateTime;

    public void Note(string loss, string identity) => _byLoss[loss] = identity;

    public void Note(V1Pod pod)
    {
        var workload = WorkloadId.Of(pod);
        if (workload.Kind == WorkloadId.Pod)
            return;

        var anyReplica = new V1Pod
        {
            Metadata = new()
            {
                Name = LastingName(workload, pod),
                NamespaceProperty = pod.Namespace(),
                OwnerReferences = pod.Metadata.OwnerReferences,
            },
            Spec = new() { Volumes = pod.Spec.Volumes, Containers = [.. pod.ContainersWithSidecars()] },
        };

        var ofDrain = DrainPlan.Losses([pod]).Zip(DrainPlan.Losses([anyReplica]));
        var ofDisk = DiskData.LossesOf(pod).Zip(DiskData.LossesOf(anyReplica));
        foreach (var (loss, identity) in ofDrain.Concat(ofDisk))
            _byLoss[loss] = identity;
        foreach (var loss in DrainPlan.Losses([pod]))
            _scratch[loss] = pod.Metadata.CreationTimestamp;
    }

    /// <summary>A CronJob names its Jobs after itself and the minute of their schedule.</summary>
    private static string LastingName(WorkloadId workload, V1Pod pod) => workload.Kind switch
    {
        "StatefulSet" => pod.Name(),
        "Job" => workload.Name.TrimEnd([.. "0123456789"]),
        _ => $"{workload}",
    };
}
