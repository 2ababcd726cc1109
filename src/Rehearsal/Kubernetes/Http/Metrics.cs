using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Http;

/// <summary>Answers as metrics-server does. A running container uses 40 to 80 % of what it requests, and the system 100m and 400
/// MiB.</summary>
internal static class Metrics
{
    public static JsonObject Answer(ApiCluster cluster, ResourceType type, RequestInfo info, IQueryCollection query)
    {
        var sources = cluster.Objects.List(type.Plural, info.Scope)
            .Where(Selectors.Labels(query["labelSelector"])).Where(Selectors.Fields(query["fieldSelector"]))
            .Where(o => info.Name.Length == 0 || o.Name() == info.Name);
        var items = sources.Select(o => type.IsNamespaced ? OfPod(cluster, type, o) : OfNode(cluster, type, o))
            .OfType<JsonObject>().ToList();
        return info.Verb switch
        {
            "list" => Json.Of(("kind", type.Kind + "List"), ("apiVersion", type.ApiVersion), ("metadata", new JsonObject()),
                ("items", Json.Array(items))),
            "get" => items.FirstOrDefault() ?? throw ApiException.NotFound(type.GroupResource, info.Name),
            _ => throw new ApiException(405, "MethodNotAllowed", "the server does not allow this method on the requested resource"),
        };
    }

    private static JsonObject? OfNode(ApiCluster cluster, ResourceType type, JsonObject node)
    {
        if (!cluster.IsKubeletAlive(node.Name()))
            return null;
        var used = cluster.Objects.List("pods").Where(p => p.NodeName() == node.Name()).SelectMany(p => Usage(cluster, p)).ToList();
        var metrics = New(cluster, type, node);
        metrics["usage"] = Quantities(100 + used.Sum(u => u.Millicores), 400 + used.Sum(u => u.Mebibytes));
        return metrics;
    }

    private static JsonObject? OfPod(ApiCluster cluster, ResourceType type, JsonObject pod)
    {
        var used = Usage(cluster, pod).ToList();
        var metrics = New(cluster, type, pod);
        metrics["containers"] = Json.Array(
            used.Select(u => Json.Of(("name", u.Container), ("usage", Quantities(u.Millicores, u.Mebibytes)))));
        return used.Count > 0 ? metrics : null;
    }

    private static IEnumerable<(string Container, double Millicores, double Mebibytes)> Usage(ApiCluster cluster, JsonObject pod)
    {
        var running = pod.ContainerStatuses().Where(c => c.At("state", "running") is not null).Select(c => c.Text("name"))
            .ToHashSet();
        foreach (var container in pod.Containers().Where(c => running.Contains(c.Text("name"))))
        {
            var share = 0.4 + (0.4 * cluster.World.Faults.Roll("usage", $"{pod.Uid()}/{container.Text("name")}", cluster.World.Now.Minute));
            var (cpu, memory) = (container.Text("resources", "requests", "cpu"), container.Text("resources", "requests", "memory"));
            yield return (container.Text("name")!, share * Amount(cpu, "m", 50), share * Amount(memory, "Mi", 64));
        }
    }

    private static double Amount(string? quantity, string unit, double fallback) =>
        quantity?.EndsWith(unit, StringComparison.Ordinal) == true && double.TryParse(quantity[..^unit.Length], out var amount)
            ? amount : fallback;

    private static JsonObject Quantities(double millicores, double mebibytes) =>
        Json.Of(("cpu", $"{millicores:0}m"), ("memory", $"{mebibytes:0}Mi"));

    private static JsonObject New(ApiCluster cluster, ResourceType type, JsonObject source) => Json.Of(
        ("kind", type.Kind),
        ("apiVersion", type.ApiVersion),
        ("metadata", Json.Of(("name", source.Name()), ("namespace", source.Namespace()),
            ("labels", source.At("metadata", "labels")?.DeepClone()))),
        ("timestamp", Json.Stamp(cluster.World.Now)),
        ("window", "15s"));
}
