using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Http;

internal sealed class TablePrinter(DateTimeOffset now)
{
    public JsonObject Print(ResourceType type, IEnumerable<JsonObject> objects, JsonObject metadata, string includeObject)
    {
        var columns = Columns.Of(type);
        var definitions = columns.Select(c => Json.Of(
            ("name", c.Name),
            ("type", c.Name is "Restarts" or "Desired" or "Current" or "Up-to-date" or "Available" && type.Plural != "pods"
                ? "integer" : "string"),
            ("format", c.Name == "Name" ? "name" : ""),
            ("description", ""),
            ("priority", c.IsWide ? 1 : 0)));
        return Json.Of(
            ("kind", "Table"),
            ("apiVersion", "meta.k8s.io/v1"),
            ("metadata", metadata),
            ("columnDefinitions", Json.Array(definitions)),
            ("rows", Json.Array(objects.Select(
                o => Json.Of(
                    ("cells", new JsonArray([.. columns.Select(c => c.Read(o, now))])), ("object", Part(o, includeObject)))))));
    }

    private static JsonObject? Part(JsonObject value, string include) => include switch
    {
        "None" => null,
        "Object" => value.Clone(),
        _ => Json.Of(
            ("kind", "PartialObjectMetadata"), ("apiVersion", "meta.k8s.io/v1"), ("metadata", value["metadata"]?.DeepClone())),
    };
}

internal static class Columns
{
    private static readonly Column Name = new("Name", (o, _) => o.Name());
    private static readonly Column Age = new("Age", (o, now) => Since(o.Text("metadata", "creationTimestamp"), now));

    public static IReadOnlyList<Column> Of(ResourceType type) => type.Plural switch
    {
        "nodes" =>
            [Name, Text("Status", NodeStatus), Text("Roles", Roles), Age, Path("Version", "status", "nodeInfo", "kubeletVersion"),
                Wide("Internal-IP", o => Address(o, "InternalIP")), Wide("External-IP", o => Address(o, "ExternalIP")),
                .. new[] { ("OS-Image", "osImage"), ("Kernel-Version", "kernelVersion"), ("Container-Runtime", "containerRuntimeVersion") }
                    .Select(column => Wide(column.Item1, o => o.Text("status", "nodeInfo", column.Item2)))],
        "pods" when type.Group.Length == 0 =>
            [Name, Text("Ready", Ready), Text("Status", PodStatus),
                Text("Restarts", Restarts), Age, Wide("IP", o => o.Text("status", "podIP")), Wide("Node", o => o.NodeName()),
                Wide("Nominated Node", _ => "<none>"), Wide("Readiness Gates", _ => "<none>")],
        "deployments" => [Name, Text("Ready", Replicas), Number("Up-to-date", "updatedReplicas"),
            Number("Available", "availableReplicas"), Age],
        "replicasets" => [Name, new("Desired", Wanted), Number("Current", "replicas"), Number("Ready", "readyReplicas"), Age],
        "statefulsets" => [Name, Text("Ready", Replicas), Age],
        "daemonsets" => [Name, Number("Desired", "desiredNumberScheduled"), Number("Current", "currentNumberScheduled"),
            Number("Ready", "numberReady"), Number("Up-to-date", "updatedNumberScheduled"), Number("Available", "numberAvailable"),
            Text("Node Selector", Selector), Age],
        "services" => [Name, Path("Type", "spec", "type"), Path("Cluster-IP", "spec", "clusterIP"), Text("External-IP", ExternalIp),
            Text("Port(s)", Ports), Age],
        "ingresses" => [Name, Path("Class", "spec", "ingressClassName"), Text("Hosts", Hosts), Text("Address", Addresses),
            Text("Ports", o => o.Items("spec", "tls").Any() ? "80, 443" : "80"), Age],
        "persistentvolumeclaims" =>
            [Name, Path("Status", "status", "phase"), Text("Volume", o => o.Text("spec", "volumeName") ?? ""),
                Text("Capacity", o => o.Text("status", "capacity", "storage") ?? ""),
                Text("Access Modes", o => string.Join(',', o.Texts("status", "accessModes").Select(Short))),
                Text("StorageClass", o => o.Text("spec", "storageClassName") ?? ""), Age],
        "namespaces" => [Name, Path("Status", "status", "phase"), Age],
        "poddisruptionbudgets" => [Name, Path("Min Available", "spec", "minAvailable"), Path("Max Unavailable", "spec", "maxUnavailable"),
            Number("Allowed Disruptions", "disruptionsAllowed"), Age],
        "leases" => [Name, Path("Holder", "spec", "holderIdentity"), Age],
        "jobs" => [Name, Text("Completions", o => $"{Count(o, "succeeded")}/{o.Number("spec", "completions") ?? 1}"), Age],
        "secrets" => [Name, Path("Type", "type"), new("Data", (o, _) => (o["data"] as JsonObject)?.Count ?? 0), Age],
        "configmaps" => [Name, new("Data", (o, _) => (o["data"] as JsonObject)?.Count ?? 0), Age],
        "customresourcedefinitions" => [Name, new("Created At", (o, _) => o.Text("metadata", "creationTimestamp"))],
        "events" => [new("Last Seen", (o, now) => Since(o.Text("lastTimestamp") ?? o.Text("metadata", "creationTimestamp"), now)),
            Path("Type", "type"), Path("Reason", "reason"),
            Text("Object", o => $"{o.Text("involvedObject", "kind")?.ToLowerInvariant()}/{o.Text("involvedObject", "name")}"),
            Path("Message", "message")],
        _ => [Name, Age],
    };

    public static string PodStatus(JsonObject pod)
    {
        if (pod.IsEnding())
            return "Terminating";
        var waiting = pod.ContainerStatuses()
            .Select(c => c.Text("state", "waiting", "reason") ?? c.Text("state", "terminated", "reason"))
            .FirstOrDefault(r => r is not null);
        return waiting ?? pod.Text("status", "reason") ?? pod.Text("status", "phase") ?? "Unknown";
    }

    private static Column Text(string name, Func<JsonObject, string?> read) => new(name, (o, _) => read(o) ?? "<none>");

    private static Column Wide(string name, Func<JsonObject, string?> read) => new(name, (o, _) => read(o) ?? "<none>", IsWide: true);

    private static Column Path(string name, params string[] path) => new(name, (o, _) => o.Text(path) ?? "<none>");

    private static Column Number(string name, string status) => new(name, (o, _) => Count(o, status));

    private static long Count(JsonObject value, string status) => value.Number("status", status) ?? 0;

    private static string NodeStatus(JsonObject node)
    {
        var ready = node.Items("status", "conditions").FirstOrDefault(c => c.Text("type") == "Ready")?.Text("status");
        var status = ready is "True" ? "Ready" : ready is "False" or "Unknown" ? "NotReady" : "Unknown";
        return node.Flag("spec", "unschedulable") ? status + ",SchedulingDisabled" : status;
    }

    private static string Roles(JsonObject node)
    {
        const string Prefix = "node-role.kubernetes.io/";
        var roles = node.Map("metadata", "labels").Where(l => l.Key.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(l => l.Key[Prefix.Length..]).Order();
        return string.Join(',', roles) is { Length: > 0 } list ? list : "<none>";
    }

    private static string? Address(JsonObject node, string type) =>
        node.Items("status", "addresses").FirstOrDefault(a => a.Text("type") == type)?.Text("address");

    private static string Ready(JsonObject pod)
    {
        var statuses = pod.ContainerStatuses().ToList();
        return $"{statuses.Count(c => c.Flag("ready"))}/{pod.Containers().Count()}";
    }

    private static string Hosts(JsonObject ingress) =>
        string.Join(',', ingress.Items("spec", "rules").Select(r => r.Text("host") ?? "*").Distinct()) is { Length: > 0 } hosts
            ? hosts : "*";

    private static JsonNode? Wanted(JsonObject set, DateTimeOffset now) => set.Number("spec", "replicas") ?? 1;

    private static string Replicas(JsonObject set) => $"{Count(set, "readyReplicas")}/{set.Number("spec", "replicas") ?? 1}";

    private static string Restarts(JsonObject pod) =>
        pod.ContainerStatuses().Sum(c => c.Number("restartCount") ?? 0).ToString();

    private static string Selector(JsonObject set) =>
        string.Join(',', set.Map("spec", "template", "spec", "nodeSelector").Select(s => $"{s.Key}={s.Value}")) is { Length: > 0 } selector
            ? selector : "<none>";

    private static string Addresses(JsonObject ingress) =>
        string.Join(',', ingress.Items("status", "loadBalancer", "ingress").Select(i => i.Text("ip") ?? i.Text("hostname")));

    private static string? ExternalIp(JsonObject service) =>
        service.Text("spec", "type") != "LoadBalancer" ? null : Addresses(service) is { Length: > 0 } list ? list : "<pending>";

    private static string Short(string mode) =>
        mode switch { "ReadWriteOnce" => "RWO", "ReadOnlyMany" => "ROX", "ReadWriteMany" => "RWX", _ => "RWOP" };

    private static string Ports(JsonObject service)
    {
        var ports = service.Items("spec", "ports")
            .Select(p => $"{p.Number("port")}{(p.Number("nodePort") is { } n ? ":" + n : "")}/{p.Text("protocol") ?? "TCP"}");
        return string.Join(',', ports) is { Length: > 0 } list ? list : "<none>";
    }

    private static string Since(string? stamp, DateTimeOffset now)
    {
        if (!DateTimeOffset.TryParse(stamp, out var then))
            return "<unknown>";
        var age = now - then;
        return age.TotalSeconds < 120 ? $"{Math.Max(0, (int)age.TotalSeconds)}s" : age.TotalMinutes < 120 ? $"{(int)age.TotalMinutes}m"
            : age.TotalHours < 48 ? $"{(int)age.TotalHours}h" : $"{(int)age.TotalDays}d";
    }
}

internal sealed record Column(string Name, Func<JsonObject, DateTimeOffset, JsonNode?> Read, bool IsWide = false);
