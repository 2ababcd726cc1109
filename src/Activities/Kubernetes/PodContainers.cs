using k8s.Models;

namespace Masterplan.Activities.Kubernetes;

/// <summary>A sidecar is an init container that runs for as long as its pod.</summary>
internal static class PodContainers
{
    public static IEnumerable<V1Container> ContainersWithSidecars(this V1Pod pod) =>
        [.. Sidecars(pod), .. pod.Spec?.Containers ?? []];

    public static IEnumerable<V1ContainerStatus> StatusesWithSidecars(this V1Pod pod)
    {
        var names = Sidecars(pod).Select(sidecar => sidecar.Name);
        return (pod.Status?.InitContainerStatuses ?? [])
            .IntersectBy(names, status => status.Name)
            .Concat(pod.Status?.ContainerStatuses ?? []);
    }

    private static IEnumerable<V1Container> Sidecars(V1Pod pod) =>
        (pod.Spec?.InitContainers ?? []).Where(one => one.RestartPolicy == "Always");
}
