using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>Finds the policy that may forbid a test. The rules of Cilium's kinds are not read.</summary>
internal sealed class NetworkPolicies(IReadOnlyList<JsonObject> policies, IReadOnlyList<JsonObject> ofCilium)
{
    private readonly ILookup<string, JsonObject> _byNamespace = policies.ToLookup(policy => policy.String("metadata.namespace"));

    public static async Task<NetworkPolicies> ReadAsync(ClusterScope scope, KubernetesApi api)
    {
        var own = await ListAsync(ApiPath.List<V1NetworkPolicy>());
        if (scope.Plan.Spec.Network.IsFlannel())
            return new(own, []);

        var namespaced = await ListAsync(ApiPath.List("cilium.io/v2", "ciliumnetworkpolicies"));
        return new(own, [.. namespaced, .. await ListAsync(ApiPath.List("cilium.io/v2", "ciliumclusterwidenetworkpolicies"))]);

        Task<IReadOnlyList<JsonObject>> ListAsync(ApiPath kind) => api.ItemsAsync(kind, scope.CancellationToken);
    }

    public bool HasAny(string space) => _byNamespace.Contains(space) || ofCilium.Count > 0;

    /// <summary>The name of a policy, or null if none can be the cause of the test's failure.</summary>
    public string? FindCause(TrafficTest test, IEnumerable<TrafficTest> working)
    {
        // No policy keeps a node from its own pods.
        if (test.Kind is PathKinds.DnsServer or PathKinds.NewEndpoint or UsageKinds.OutsideName || test.Pods.Length == 0)
            return null;
        if (working.Any(other => IsTreatedAlike(test, other)))
            return null;

        var (source, targets) = (test.Pods[0], test.Pods.Skip(1).OfType<V1Pod>().ToList());
        var cause = targets.Select(target => Restricting(test, target, "ingress", source))
            .Append(source is null ? null : Restricting(test, source, "egress", targets.FirstOrDefault()))
            .Concat(ofCilium.Where(policy => test.Pods.OfType<V1Pod>().Any(pod => Covers(policy, pod))))
            .FirstOrDefault(policy => policy is not null);
        return cause is null ? null : string.Join('/', cause.Strings("metadata.namespace|name"));
    }

    /// <summary>A policy knows neither the node of a pod nor the size of a packet.</summary>
    private static bool IsTreatedAlike(TrafficTest failing, TrafficTest working)
    {
        var isSameKind = working.Kind == failing.Kind
            || (failing.Kind, working.Kind) is (PathKinds.FullSize, PathKinds.Pod);
        var mayBeLocal = failing.Pods[0] is null && (failing.Kind == UsageKinds.Route || AsksDns(failing));
        return isSameKind && !mayBeLocal && SpacesOf(failing).SequenceEqual(SpacesOf(working));

        static IEnumerable<string?> SpacesOf(TrafficTest test) => test.Pods.Select(pod => pod?.Namespace());
    }

    private static bool AsksDns(TrafficTest test) => NetworkMatrix.Find(test.Kind)?.To == Destination.DnsService;

    private static bool Covers(JsonObject policy, V1Pod pod) =>
        policy.Strings("metadata.namespace").All(space => space == pod.Namespace());

    private static bool Isolates(JsonObject policy, V1Pod pod, string direction)
    {
        var types = policy.Strings("spec.policyTypes").DefaultIfEmpty("Ingress");
        return types.Contains(direction, StringComparer.OrdinalIgnoreCase)
            && VitalWrites.SelectsLabels(policy.Field("spec.podSelector"), pod.Metadata.Labels);
    }

    private static bool AllowsPort(JsonNode rule, TrafficTest test)
    {
        var ports = rule.Fields("ports").ToList();
        return ports.Count == 0 || (test.Kind is PathKinds.Dns or PathKinds.EachDns && ports.Exists(IsOfDns));

        static bool IsOfDns(JsonNode port) =>
            port.String("protocol") == "UDP" && port.String("port") is "53" or "dns" or "";
    }

    /// <summary>Blocks of addresses and the labels of namespaces are not evaluated.</summary>
    private static bool AllowsPeer(JsonNode rule, V1Pod pod, V1Pod? other)
    {
        var peers = rule.Fields("from|to").ToList();
        return peers.Count == 0 || (other is not null && peers.Exists(Selects));

        bool Selects(JsonNode peer)
        {
            var isInSpace = peer["namespaceSelector"] is JsonObject spaces
                ? spaces.Count == 0
                : peer["ipBlock"] is null && other.Namespace() == pod.Namespace();
            return isInSpace && VitalWrites.SelectsLabels(peer["podSelector"], other.Metadata.Labels);
        }
    }

    private JsonObject? Restricting(TrafficTest test, V1Pod pod, string direction, V1Pod? other)
    {
        var isolating = _byNamespace[pod.Namespace()].Where(policy => Isolates(policy, pod, direction)).ToList();
        var rules = isolating.SelectMany(policy => policy.Fields($"spec.{direction}")).ToList();

        // A DNS server that nobody may ask is an outage, not a gap in the test.
        var isOutage = (test.Kind, direction, rules.Count) is (PathKinds.Dns, "ingress", 0);
        var isAllowed = rules.Exists(rule => AllowsPort(rule, test) && AllowsPeer(rule, pod, other));
        return isOutage || isAllowed ? null : isolating.FirstOrDefault();
    }
}
