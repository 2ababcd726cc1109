using k8s.Models;

namespace Masterplan.Activities.Kubernetes;

internal static class ContainerStates
{
    /// <summary>A webhook may add containers to any pod, and the kubelet sorts their statuses by name.</summary>
    public static V1ContainerState? StateOf(this V1Pod pod, string container) =>
        pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == container)?.State;
}
