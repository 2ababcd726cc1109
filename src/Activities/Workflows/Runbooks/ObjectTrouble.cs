using k8s;
using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>Why an object does not become ready, or does not go. It reads what `kubectl describe` would show.</summary>
internal sealed class ObjectTrouble(KubernetesApi api, CancellationToken token)
{
    /// <summary>Whole sentences, or an empty text.</summary>
    public async Task<string> ReadAsync(JsonObject live)
    {
        var cause = InObject(live) ?? await InPodsAsync(live) ?? await InEventsAsync(live) ?? InConditions(live);
        return cause is [var first, .. var rest] ? $"{char.ToUpperInvariant(first)}{rest.TrimEnd('.', ' ')}." : "";
    }

    internal static string? InObject(JsonObject live)
    {
        var finalizers = string.Join(", ", live.Strings("metadata.finalizers"));
        if (live.String("metadata.deletionTimestamp").Length > 0 && finalizers.Length > 0)
            return $"Its deletion waits for the finalizers {finalizers}";

        return StartObstacles.InStatusOf(live);
    }

    /// <summary>A crashing container runs at times, so its last end counts too.</summary>
    internal static string? InPod(V1Pod pod)
    {
        var containers = (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? []);
        foreach (var container in containers.Where(container => !container.Ready))
        {
            if ((container.State?.Terminated ?? container.LastState?.Terminated) is { ExitCode: not 0 } end)
                return $"The container '{container.Name}' of pod '{pod.Name()}' ended with exit code {end.ExitCode} ({end.Reason})";
        }

        return StartObstacles.Of([pod]);
    }

    private static string? InConditions(JsonObject live) => live.Fields("status.conditions")
        .Where(condition => condition.String("status") != "True" || condition.String("type") == "Failed")
        .Select(condition => condition.String("message"))
        .FirstOrDefault(message => message.Length > 0);

    private static bool IsUnready(V1Pod pod) =>
        pod is { Metadata.DeletionTimestamp: null, Status.Phase: not "Succeeded" }
        && pod.Status.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) != true;

    private async Task<string?> InPodsAsync(JsonObject live)
    {
        var unready = (await PodsOfAsync(live)).Where(IsUnready).OrderByDescending(pod => pod.CreationTimestamp()).ToList();
        if (unready.Select(InPod).FirstOrDefault(cause => cause is not null) is { } found)
            return found;
        if (unready is not [var pod, ..])
            return null;

        var warning = await LastWarningAsync(pod.Namespace(), "Pod", pod.Name());
        return $"Pod '{pod.Name()}' is {pod.Status.Phase}, but not ready. {warning}";
    }

    private async Task<IReadOnlyList<V1Pod>> PodsOfAsync(JsonObject live)
    {
        if (live.String("kind") == "Pod")
            return [KubernetesJson.Deserialize<V1Pod>(live.ToJsonString())];

        var hasPods = live.Field("spec.template") is not null && live.Field("spec.selector.matchLabels") is JsonObject;
        return hasPods ? await api.PodsOfAsync(live, token) : [];
    }

    private async Task<string?> InEventsAsync(JsonObject live)
    {
        var space = live.String("metadata.namespace");
        if (space.Length == 0)
            return null;

        return await StartObstacles.InEventsOfAsync(api, live, token)
            ?? await LastWarningAsync(space, live.String("kind"), live.String("metadata.name"));
    }

    private async Task<string?> LastWarningAsync(string space, string kind, string name)
    {
        var selector = $"involvedObject.name={name},involvedObject.kind={kind},type=Warning";
        var events = await api.ItemsAsync(ApiPath.List<Corev1Event>(space).WithFields(selector), token);
        return events.MaxBy(one => one.String("lastTimestamp"), StringComparer.Ordinal)?.String("message");
    }
}
