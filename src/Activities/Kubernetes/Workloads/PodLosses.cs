using k8s.Models;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>A replica gets another name and node with each drain. Consent to its loss also covers its successor.</summary>
internal static class PodLosses
{
    /// <param name="pod">The pod that has the data.</param>
    /// <param name="kind">The kind of the data.</param>
    /// <param name="part">Identifies the data among that of the pod.</param>
    /// <param name="text">A sentence.</param>
    public static Loss Of(V1Pod pod, LossKind kind, string part, string text)
    {
        var workload = WorkloadId.Of(pod);
        var name = $"{pod.Namespace()}/{pod.Name()}";
        if (workload.Kind == WorkloadId.Pod)
            return new(kind, $"{name}@{pod.Spec?.NodeName}/{part}", text);

        var lastingName = $"{pod.Namespace()}/{LastingName(workload, pod)}";
        return new(kind, $"{lastingName}/{part}", text)
        {
            IsOfJob = kind == LossKind.PodData && workload.Kind == "Job",
            ScratchSince = kind == LossKind.PodData ? pod.Metadata.CreationTimestamp : null,
        };
    }

    /// <summary>A CronJob names its Jobs after itself and the minute of their schedule.</summary>
    private static string LastingName(WorkloadId workload, V1Pod pod) => workload.Kind switch
    {
        "StatefulSet" => pod.Name(),
        "Job" => workload.Name.TrimEnd([.. "0123456789"]),
        _ => $"{workload}",
    };
}
