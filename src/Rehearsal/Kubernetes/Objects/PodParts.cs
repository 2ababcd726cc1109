namespace Masterplan.Rehearsal.Kubernetes.Objects;

/// <summary>Sidecars run beside a pod's containers. Other init containers are not simulated.</summary>
internal static class PodParts
{
    public static IEnumerable<JsonObject> Sidecars(this JsonObject pod) =>
        pod.Items("spec", "initContainers").Where(one => one.Text("restartPolicy") == "Always");

    public static IEnumerable<JsonObject> Containers(this JsonObject pod) =>
        pod.Sidecars().Concat(pod.Items("spec", "containers"));

    public static IEnumerable<JsonObject> ContainerStatuses(this JsonObject pod) =>
        pod.Items("status", "containerStatuses").Concat(pod.Items("status", "initContainerStatuses"));
}
