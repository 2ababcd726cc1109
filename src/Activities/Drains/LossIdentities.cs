using System.Collections.Concurrent;
using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Drain;

/// <summary>
/// A replica gets another name and node with each drain. Consent to its loss also covers its successor.
/// </summary>
internal sealed class LossIdentities
{
    private readonly ConcurrentDictionary<string, string> _byLoss = new(StringComparer.Ordinal);

    public string Of(string loss) => _byLoss.GetValueOrDefault(loss, loss);

    public void Note(V1Pod pod)
    {
        var workload = WorkloadId.Of(pod);
        if (workload.Kind == WorkloadId.Pod)
            return;

        var anyReplica = new V1Pod
        {
            Metadata = new()
            {
                Name = workload.Kind == "StatefulSet" ? pod.Name() : $"{workload}",
                NamespaceProperty = pod.Namespace(),
                OwnerReferences = pod.Metadata.OwnerReferences,
            },
            Spec = new() { Volumes = pod.Spec.Volumes, Containers = pod.Spec.Containers },
        };

        var ofDrain = DrainPlan.Losses([pod]).Zip(DrainPlan.Losses([anyReplica]));
        var ofDisk = DiskData.LossesOf(pod).Zip(DiskData.LossesOf(anyReplica));
        foreach (var (loss, identity) in ofDrain.Concat(ofDisk))
            _byLoss[loss] = identity;
    }
}
