using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>The nodes and pods that test traffic can use.</summary>
internal sealed class TrafficTargets
{
    private const string Resolvers = "/run/systemd/resolve/resolv.conf";

    private readonly ClusterPlan _plan;
    private readonly Dictionary<string, V1Node> _nodes;
    private readonly Dictionary<string, V1Pod> _pods;
    private readonly List<V1Pod> _dns;
    private readonly List<V1Pod> _ingress;
    private readonly List<string> _ring;
    private readonly List<string> _ringOfPods;

    public TrafficTargets(
        ClusterPlan plan, IEnumerable<V1Node> nodes, IReadOnlyList<V1Pod> probes, IReadOnlyList<V1Pod> dns, IReadOnlyList<V1Pod> ingress)
    {
        _plan = plan;
        _nodes = nodes.ToDictionary(node => node.Name());
        _dns = [.. dns.Where(IsUsable)];
        _ingress = [.. ingress.Where(IsUsable)];
        _pods = probes.Where(IsUsable).Concat(_dns).Concat(_ingress)
            .Where(pod => pod.Spec.HostNetwork != true)
            .DistinctBy(pod => pod.Spec.NodeName)
            .ToDictionary(pod => pod.Spec.NodeName);
        _ring = [.. _nodes.Keys.Order(StringComparer.Ordinal)];
        _ringOfPods = _ring.FindAll(_pods.ContainsKey);
        Probes = probes;
        HasAbsentBackend = dns.Concat(ingress).Any(pod => ProbePods.Runs(pod) && !IsUsable(pod) && pod.Spec.HostNetwork != true);

        bool IsUsable(V1Pod pod) => ProbePods.Runs(pod) && _nodes.ContainsKey(pod.Spec.NodeName);
    }

    public IReadOnlyList<V1Pod> Probes { get; }

    /// <summary>Services lead to the pods of a failed node until Kubernetes notices the failure.</summary>
    public bool HasAbsentBackend { get; }

    public IEnumerable<string> Nodes => _ring;

    public IEnumerable<V1Pod> Pods => _pods.Values.Union(_dns).Union(_ingress);

    public IEnumerable<V1Pod> DnsServers => _dns;

    /// <summary>A few of the nodes on which DNS and ingress depend.</summary>
    public IEnumerable<string> Backends => _dns.Take(2).Concat(_ingress.Take(2)).Select(pod => pod.Spec.NodeName);

    public static async Task<TrafficTargets> ReadAsync(ClusterScope scope, KubernetesApi api, IEnumerable<V1Node> nodes)
    {
        var addOns = scope.Plan.Spec.AddOns;
        var controller = addOns.Ingress == IngressRules.Traefik ? TraefikAddOn.Namespace : "nginx-ingress";
        var pods = await Task.WhenAll(
            ListAsync(addOns.TrafficProbe, ProbePods.All),
            ListAsync(addOns.CoreDns, new("kube-system", "k8s-app=kube-dns")),
            ListAsync(addOns.Ingress != IngressRules.None, new(controller, "app in (traefik,nginx-ingress)")));
        return new(scope.Plan, nodes, pods[0], pods[1], pods[2]);

        async Task<IReadOnlyList<V1Pod>> ListAsync(bool isWanted, PodQuery query) =>
            isWanted ? await api.PodsAsync(query, scope.CancellationToken) : [];
    }

    public string AddressOf(string node) =>
        _nodes[node].Status?.Addresses?.FirstOrDefault(address => address.Type == "InternalIP")?.Address ?? "";

    /// <summary>The probe's pod, or else one of another add-on. Without any, the node's own network sends all traffic.</summary>
    public V1Pod? PodOn(string node) => _pods.GetValueOrDefault(node);

    public IEnumerable<string> NextTo(string node) => Around(_ring, node, 1);

    /// <summary>The nodes with a pod to test with, up to this many places to each side of the ring.</summary>
    public IEnumerable<string> PodsAround(string node, int reach) => Around(_ringOfPods, node, reach);

    public bool HasProbe(string node) => PodOn(node)?.Namespace() == TrafficProbeAddOn.Namespace;

    /// <summary>Each worker has its own Traefik, which can start only when the node is Ready.</summary>
    public bool AwaitsIngress(string node, DateTimeOffset now)
    {
        if (_plan.Spec.AddOns.Ingress != IngressRules.Traefik || _ingress.Exists(pod => pod.Spec.NodeName == node))
            return false;

        var ready = _nodes[node].Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready");
        return now.UtcDateTime - ready?.LastTransitionTime < ProbePods.StartTime;
    }

    public bool HasBackend(TrafficTest test) => test.Kind switch
    {
        PathKinds.Dns => _dns.Count > 0,
        PathKinds.Ingress => _ingress.Count > 0,
        _ => true,
    };

    /// <summary>The probe's page leads from the ingress controller to CoreDNS.</summary>
    public TrafficTest RouteThrough(string worker)
    {
        var controller = _ingress.Find(pod => pod.Spec.HostNetwork != true);
        return new(worker, worker, UsageKinds.Route, AddressOf(worker), [controller, .. _dns]);
    }

    /// <summary>Each CoreDNS pod is compared with the first resolver in the file that it has inherited from its node.</summary>
    public IEnumerable<TrafficTest> OutsideNames() =>
        from server in _dns
        let node = server.Spec.NodeName
        select new TrafficTest(node, node, UsageKinds.OutsideName, $"{server.Status.PodIP}:{Resolvers}", server);

    /// <summary>The node itself need not be in the ring.</summary>
    private static IEnumerable<string> Around(List<string> ring, string node, int reach)
    {
        var place = ring.BinarySearch(node, StringComparer.Ordinal);
        var (before, after) = place < 0 ? (~place - 1, ~place) : (place - 1, place + 1);
        return Enumerable.Range(0, Math.Min(reach, ring.Count))
            .SelectMany(step => new[] { after + step, before - step + ring.Count })
            .Select(index => ring[index % ring.Count])
            .Except([node]);
    }

    public bool IsWorker(string node) => _plan.Masters.All(master => master.Name != node);
}

/// <summary>The pods are those that send or receive the test's traffic. A sender comes first.</summary>
internal sealed record TrafficTest(string From, string To, string Kind, string Address, params V1Pod?[] Pods)
{
    public string Argument => $"{Kind},{Address},{To}";
}
