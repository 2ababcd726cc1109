using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>Why pods do not start. Null means that they may only need time.</summary>
internal static class StartObstacles
{
    public static string? Of(IEnumerable<V1Pod> pods)
    {
        var obstacles =
            from pod in pods
            let why = Unscheduled(pod)?.Message ?? OfContainers(pod)
            where why is not null
            select $"pod '{pod.Name()}' is {pod.Status?.Phase}: {why.TrimEnd('.', ':', ' ')}";
        return obstacles.FirstOrDefault();
    }

    public static V1PodCondition? Unscheduled(V1Pod pod) =>
        pod.Status?.Conditions?.FirstOrDefault(one => one is { Type: "PodScheduled", Status: "False" });

    /// <summary>
    /// A pod that a quota or a policy refuses does not exist, so its controller has the reason.
    /// </summary>
    public static string? InStatusOf(JsonObject controller) => controller.Fields("status.conditions")
        .FirstOrDefault(condition => condition.String("type") == "ReplicaFailure")?.String("message");

    public static async Task<string?> InEventsOfAsync(
        KubernetesApi api, JsonObject controller, CancellationToken cancellationToken)
    {
        var space = controller.String("metadata.namespace");
        var path = ApiPath.List<Corev1Event>(space).WithFields("reason=FailedCreate");
        var events = await api.ItemsAsync(path, cancellationToken);
        return events.LastOrDefault(one => IsAbout(one, controller))?.String("message");
    }

    /// <summary>The name of a ReplicaSet is that of its Deployment and a hash.</summary>
    private static bool IsAbout(JsonObject happened, JsonObject controller)
    {
        var name = happened.String("involvedObject.name");
        var isReplicaSet = happened.String("involvedObject.kind") == "ReplicaSet";
        if (isReplicaSet && controller.String("kind") != "ReplicaSet")
            name = string.Join('-', name.Split('-').SkipLast(1));

        return name == Workload.NameOf(controller);
    }

    private static string? OfContainers(V1Pod pod)
    {
        var containers =
            (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? []);
        var waiting = containers
            .Select(container => container.State?.Waiting)
            .FirstOrDefault(state => state?.Reason is not (null or "ContainerCreating" or "PodInitializing"));
        return waiting is null ? null : $"{waiting.Reason}: {waiting.Message}";
    }
}
