using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;

namespace Masterplan.Activities.Kubernetes.Ingress;

// Exoscale sends the traffic of a managed elastic IP to the workers' own addresses. kube-proxy accepts it
// there for a second Service with the same pods, whose status lists these addresses.
// So all Services share the workers' ports.
internal static class ExposedServices
{
    private const string Class = "masterplan/workers";
    private const string Suffix = "-workers";
    private const int LongestName = 63;

    public static async Task<IReadOnlyList<JsonObject>> ListAsync(
        KubernetesApi api, CancellationToken cancellationToken)
    {
        var services = await api.ItemsAsync(ApiPath.List<V1Service>(), cancellationToken);
        // The items of a list do not state their kind.
        foreach (var service in services)
            (service["apiVersion"], service["kind"]) = ("v1", "Service");
        return services;
    }

    /// <summary>
    /// A Service keeps the ports of its companion while it asks for them.
    /// The oldest Service gets a free port.
    /// </summary>
    public static IReadOnlyList<ExposedService> Decide(ClusterPlan plan, IReadOnlyList<JsonObject> services)
    {
        if (!plan.Spec.AddOns.LoadBalancers)
            return [];
        var taken = TakenPorts(plan);
        var holders = Exposed(services)
            .Where(service => IsOurs(service.Companion))
            .OrderByDescending(IsListening);
        foreach (var holder in holders)
            foreach (var port in holder.Ports.Intersect(new ExposedService(holder.Companion!).Ports))
                taken.TryAdd(port, holder.Title);
        var isReachable = plan.Workers.Count == 0 || plan.Workers.Any(worker => worker.HasPublicAddress);
        var decided = new List<ExposedService>();
        foreach (var service in Exposed(services))
        {
            decided.Add(
                service with
                {
                    Refusal = isReachable ? Refusal(service, taken) : "No worker has a public address.",
                });
            if (decided[^1].Refusal is null)
                foreach (var port in service.Ports)
                    taken[port] = service.Title;
        }

        return decided;
    }

    public static IEnumerable<ServiceChange> Changes(
        IReadOnlyList<JsonObject> services,
        IReadOnlyList<ExposedService> decided,
        IReadOnlyDictionary<string, string> elasticIps,
        IReadOnlyList<string> workers,
        DateTimeOffset now)
    {
        // With load balancers off, another controller may have written the status.
        var withdrawn = Exposed(services)
            .ExceptBy(decided.Select(service => service.Id), service => service.Id);
        foreach (var former in withdrawn)
            if (IsOurs(former.Companion) || (former.Live["status"]?["conditions"] is JsonArray and [{ } only]
                && (string?)only["type"] == "ElasticIp"))
                yield return new(ApiPath.Of(former.Live), Status([]), IsStatus: true);

        var orphans = services.Where(service =>
            IsOurs(service) && decided.All(owner => owner.Companion != service));
        foreach (var stale in orphans)
            yield return new(ApiPath.Of(stale), null);

        var published = decided.Where(service =>
            service.Refusal is null && elasticIps.ContainsKey(service.Id));
        foreach (var service in published)
        {
            var (companion, live) = (Companion(service), service.Companion);
            if (!ObjectDrift.IsAsDesired(companion, live))
            {
                var fields = live is null ? null : ObjectDrift.Differences(companion, live).ToList();
                yield return new(ApiPath.Of(companion), companion) { Fields = fields };
            }

            if (Status(workers) is var listening && !ObjectDrift.IsAsDesired(listening, live?["status"]))
                yield return new(ApiPath.Of(companion), listening, IsStatus: true);
            if (Status([elasticIps[service.Id]]) is var status
                && !ObjectDrift.IsAsDesired(status, service.Live["status"]))
                yield return new(ApiPath.Of(service.Live), status, IsStatus: true);
        }

        var refused = decided.Where(service => service.Refusal is not null);
        foreach (var change in refused.SelectMany(service => Refuse(service, now)))
            yield return change;
    }

    private static IEnumerable<ServiceChange> Refuse(ExposedService service, DateTimeOffset now)
    {
        // Without addresses, the companion accepts no traffic from outside, but still reserves its ports.
        if (IsListening(service))
            yield return new(ApiPath.Of(service.Companion!), Status([]), IsStatus: true);
        var status = Status([]);
        status["conditions"] = new JsonArray(
            new JsonObject
            {
                ["type"] = "ElasticIp",
                ["status"] = "False",
                ["reason"] = "Refused",
                ["message"] = service.Refusal,
            });
        if (ObjectDrift.IsAsDesired(status, service.Live["status"]))
            yield break;

        yield return Event(service, now);
        status["conditions"]![0]!["lastTransitionTime"] = Time(now);
        yield return new(ApiPath.Of(service.Live), status, IsStatus: true);
    }

    public static IReadOnlyList<string> WorkerAddresses(IReadOnlyList<LedgerEntry> held, ClusterPlan plan) =>
        [.. held.AddressesOf(plan.Workers.Concat(plan.SparesAmong(held.Select(entry => entry.Name))))
            .Select(worker => worker.Value).Order(StringComparer.Ordinal)];

    private static IEnumerable<ExposedService> Exposed(IReadOnlyList<JsonObject> services) =>
        services
            .Where(IsExposed)
            .Select(service => new ExposedService(service, services.FirstOrDefault(
                other => $"{ApiPath.Of(other)}" == $"{ApiPath.Of(service)}{Suffix}")))
            .OrderBy(service => $"{service.Live["metadata"]!["creationTimestamp"]}")
            .ThenBy(service => service.Id, StringComparer.Ordinal);

    private static bool IsExposed(JsonObject service) =>
        (string?)service["spec"]?["type"] == "LoadBalancer" && service["spec"]!["loadBalancerClass"] is null
            && service["metadata"]!["deletionTimestamp"] is null;

    private static bool IsOurs(JsonObject? service) =>
        (string?)service?["spec"]?["loadBalancerClass"] == Class
        && service!["metadata"]!["deletionTimestamp"] is null;

    private static bool IsListening(ExposedService service) =>
        IsOurs(service.Companion)
        && service.Companion!["status"]?["loadBalancer"]?["ingress"] is JsonArray { Count: > 0 };

    internal static Dictionary<string, string> TakenPorts(ClusterPlan plan)
    {
        var taken = new Dictionary<string, string>
        {
            ["22/tcp"] = "SSH",
            ["10250/tcp"] = "the kubelet",
            [$"{plan.Spec.Network.VxlanPort}/udp"] = "the pod network",
            ["68/udp"] = "DHCP",
        };
        foreach (var addOn in AddOn.All.Where(addOn => addOn.IsWanted(plan.Spec)))
        {
            foreach (var port in addOn.Ports)
                taken[port] = addOn.Title;
        }

        return taken;
    }

    private static string? Refusal(ExposedService service, Dictionary<string, string> taken)
    {
        var spec = service.Live["spec"]!;
        if (service.Companion is { } other && (string?)other["spec"]?["loadBalancerClass"] != Class)
            return $"Masterplan needs the name '{service.Name}{Suffix}', but another Service has it. "
                + "Rename one of the two Services.";
        if (service.Ports.FirstOrDefault(port =>
            taken.TryGetValue(port, out var holder) && holder != service.Title) is { } port)
            return $"Port {port} of the workers is in use by {taken[port]}. Choose another port.";
        if (service.Ports.Any(port => int.Parse(port.Split('/')[0]) is >= 30000 and <= 32767))
            return "Ports 30000 to 32767 of the workers are reserved for node ports. Choose another port.";
        if (!service.Ports.Any(port => port.EndsWith("/tcp", StringComparison.Ordinal))
            || service.Ports.Any(port => port.EndsWith("/sctp", StringComparison.Ordinal)))
            return "An elastic IP needs a TCP port for its health check, and cannot forward SCTP.";
        if (spec["selector"] is not JsonObject { Count: > 0 })
            return "The Service has no selector.";
        if (spec["loadBalancerSourceRanges"] is JsonArray { Count: > 0 })
            return "With loadBalancerSourceRanges, Exoscale's health checks would fail. "
                + "Use a NetworkPolicy instead.";
        return service.Name.Length + Suffix.Length > LongestName
            ? $"The Service's name is longer than {LongestName - Suffix.Length} characters." : null;
    }

    /// <summary>
    /// The Service for which kube-proxy accepts traffic at the workers' addresses.
    /// Kubernetes deletes it with its owner.
    /// </summary>
    private static JsonObject Companion(ExposedService service)
    {
        var (metadata, spec) = (service.Live["metadata"]!, service.Live["spec"]!);
        return new()
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Service",
            ["metadata"] = new JsonObject
            {
                ["name"] = service.Name + Suffix,
                ["namespace"] = service.Namespace,
                ["ownerReferences"] = new JsonArray(new JsonObject
                {
                    ["apiVersion"] = "v1",
                    ["kind"] = "Service",
                    ["name"] = service.Name,
                    ["uid"] = $"{metadata["uid"]}",
                }),
            },
            ["spec"] = new JsonObject
            {
                ["type"] = "LoadBalancer",
                ["loadBalancerClass"] = Class,
                ["allocateLoadBalancerNodePorts"] = false,
                ["externalTrafficPolicy"] = (string?)spec["externalTrafficPolicy"] ?? "Cluster",
                ["selector"] = spec["selector"]!.DeepClone(),
                ["ports"] = new JsonArray(
                    [.. spec["ports"]!.AsArray().Select(port => (JsonNode)new JsonObject(
                        port!.AsObject().Where(member => member.Key != "nodePort")
                            .Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone()))))]),
            },
        };
    }

    /// <summary>Null removes a member.</summary>
    private static JsonObject Status(IReadOnlyList<string> addresses) => new()
    {
        ["loadBalancer"] = new JsonObject
        {
            ["ingress"] = addresses.Count == 0 ? null
                : new JsonArray(
                    [.. addresses.Select(address => (JsonNode)new JsonObject { ["ip"] = address })]),
        },
        ["conditions"] = null,
    };

    private static ServiceChange Event(ExposedService service, DateTimeOffset now)
    {
        var uid = $"{service.Live["metadata"]!["uid"]}";
        var hash = Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(uid + service.Refusal)))[..16];
        var manifest = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Event",
            ["metadata"] = new JsonObject
            {
                ["name"] = $"{service.Name}.{hash}",
                ["namespace"] = service.Namespace,
            },
            ["involvedObject"] = new JsonObject
            {
                ["apiVersion"] = "v1",
                ["kind"] = "Service",
                ["name"] = service.Name,
                ["namespace"] = service.Namespace,
                ["uid"] = uid,
            },
            ["type"] = "Warning",
            ["reason"] = "NoElasticIp",
            ["message"] = service.Refusal,
            ["source"] = new JsonObject { ["component"] = "masterplan" },
            ["firstTimestamp"] = Time(now),
            ["lastTimestamp"] = Time(now),
            ["count"] = 1,
        };
        return new(ApiPath.Of(manifest), manifest);
    }

    private static string Time(DateTimeOffset now) => now.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'");
}

/// <summary>The companion is the existing Service NAME-workers, which may be a user's own.</summary>
internal sealed record ExposedService(JsonObject Live, JsonObject? Companion = null)
{
    /// <summary>
    /// Why it is not published, or null. A refused Service keeps an elastic IP that it already has.
    /// </summary>
    public string? Refusal { get; init; }

    public string Namespace => $"{Live["metadata"]!["namespace"]}";

    public string Name => $"{Live["metadata"]!["name"]}";

    public string Id => $"{Namespace}/{Name}";

    public string Title => $"Service '{Id}'";

    /// <summary>As in 5432/tcp.</summary>
    public IReadOnlyList<string> Ports => [.. (Live["spec"]!["ports"] as JsonArray ?? [])
        .Select(port => $"{port!["port"]}/{((string?)port["protocol"] ?? "TCP").ToLowerInvariant()}")];

    public int CheckedPort =>
        int.Parse(Ports.First(port => port.EndsWith("/tcp", StringComparison.Ordinal)).Split('/')[0]);
}

internal sealed record ServiceChange(ApiPath Path, JsonObject? Content, bool IsStatus = false)
{
    private static readonly string[] StatusOnly = ["status"];

    /// <summary>Null unless the object exists already.</summary>
    internal IReadOnlyList<string>? Fields { get; init; } = IsStatus ? StatusOnly : null;

    public Task ApplyAsync(KubernetesApi api, CancellationToken cancellationToken) =>
        Content is null ? api.DeleteAsync(Path, cancellationToken)
        : IsStatus ? api.PatchAsync(Path.Below("status"), new() { ["status"] = Content }, cancellationToken)
        : api.ApplyAsync(Path, Content, cancellationToken);
}
