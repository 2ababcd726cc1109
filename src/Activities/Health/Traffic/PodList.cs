using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>Lists all pods that have not ended. It keeps only a few fields, so thousands of pods need little time and memory.</summary>
internal static class PodList
{
    private static readonly ApiPath Unfinished = ApiPath.List<V1Pod>().WithFields("status.phase!=Succeeded,status.phase!=Failed");

    public static async Task<IReadOnlyList<V1Pod>> ReadAsync(ClusterScope scope, KubernetesApi api) =>
        await api.ExtractAsync(Unfinished, Of, scope.CancellationToken);

    public static V1Pod Of(JsonElement pod) => new()
    {
        Metadata = MetadataOf(Child(pod, "metadata")),
        Spec = SpecOf(Child(pod, "spec")),
        Status = StatusOf(Child(pod, "status")),
    };

    /// <summary>Other pods have the address of their node.</summary>
    public static bool HasOwnAddress(V1Pod pod) =>
        pod.Spec.HostNetwork != true && pod.Status.PodIP is not null && pod.Status.PodIP != pod.Status.HostIP;

    private static V1ObjectMeta MetadataOf(JsonElement metadata)
    {
        var labels = Child(metadata, "labels");
        var deleted = Child(metadata, "deletionTimestamp");
        return new()
        {
            Name = Text(metadata, "name"),
            NamespaceProperty = Text(metadata, "namespace"),
            Uid = Text(metadata, "uid"),
            Labels = labels.ValueKind == JsonValueKind.Object
                ? labels.EnumerateObject().ToDictionary(label => label.Name, label => label.Value.ToString())
                : null,
            DeletionTimestamp = deleted.ValueKind == JsonValueKind.String ? deleted.GetDateTimeOffset().UtcDateTime : null,
            Finalizers = [.. Items(metadata, "finalizers").Select(finalizer => finalizer.ToString())],
        };
    }

    /// <summary>One container stands for all, and has their host ports.</summary>
    private static V1PodSpec SpecOf(JsonElement spec)
    {
        var ports =
            from container in Items(spec, "containers")
            from port in Items(container, "ports")
            let number = Child(port, "hostPort")
            let inner = Child(port, "containerPort")
            where number.ValueKind == JsonValueKind.Number
            select new V1ContainerPort
            {
                HostPort = number.GetInt32(),
                ContainerPort = inner.ValueKind == JsonValueKind.Number ? inner.GetInt32() : 0,
                HostIP = Text(port, "hostIP"),
                Protocol = Text(port, "protocol"),
            };
        return new()
        {
            NodeName = Text(spec, "nodeName"),
            HostNetwork = Child(spec, "hostNetwork").ValueKind == JsonValueKind.True,
            Containers = [new() { Ports = [.. ports] }],
        };
    }

    /// <summary>A pod whose containers have all stopped may show an address that it has given back, so that is left out.</summary>
    private static V1PodStatus StatusOf(JsonElement status)
    {
        var runs = Items(status, "containerStatuses").Any(one => Child(Child(one, "state"), "running").ValueKind == JsonValueKind.Object);
        var ready = Items(status, "conditions").FirstOrDefault(condition => Text(condition, "type") == "Ready");
        return new()
        {
            PodIP = runs ? Text(status, "podIP") : null,
            HostIP = Text(status, "hostIP"),
            Conditions = [new() { Type = "Ready", Status = Text(ready, "status") }],
        };
    }

    private static JsonElement Child(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var child) ? child : default;

    private static string? Text(JsonElement parent, string name)
    {
        var child = Child(parent, name);
        return child.ValueKind == JsonValueKind.String ? child.GetString() : null;
    }

    private static IEnumerable<JsonElement> Items(JsonElement parent, string name)
    {
        var list = Child(parent, name);
        if (list.ValueKind != JsonValueKind.Array)
            yield break;

        foreach (var item in list.EnumerateArray())
            yield return item;
    }
}
