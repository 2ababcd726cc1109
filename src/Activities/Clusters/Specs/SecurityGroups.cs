using System.Buffers.Binary;
using System.Net;

namespace Masterplan.Activities.Clusters.Specs;

internal static class SecurityGroups
{
    public static IReadOnlyList<PlannedGroup> Plan(ClusterPlan plan)
    {
        var master = ClusterPlan.GroupName(plan.Name, NodeRole.Master);
        var worker = ClusterPlan.GroupName(plan.Name, NodeRole.Worker);
        var groups = plan.Spec.ConnectsNodes() ? Connected(plan, master, worker) : PortByPort(plan, master, worker);
        return [.. groups.Select(group => WithOwnRules(group, plan.Spec))];
    }

    /// <summary>The cloud refuses a rule that the group has already.</summary>
    private static PlannedGroup WithOwnRules(PlannedGroup group, ClusterSpec spec)
    {
        var written = FirewallRules.Plan(spec, group.Role).ToList();
        if (written.Exists(rule => rule.IsEgress))
            written.InsertRange(0, FirewallRules.OpenEgress);

        var own = written.ExceptBy(group.Rules.Select(Effect), Effect);
        return group with { Rules = [.. group.Rules, .. own] };

        static PlannedRule Effect(PlannedRule rule) => rule with { Description = "" };
    }

    /// <summary>NodePorts and pods on the host's network may use any port, so only the ports that must stay closed are listed.</summary>
    private static PlannedGroup[] Connected(ClusterPlan plan, string master, string worker)
    {
        int[] proxy = [IngressRules.HttpNodePort, IngressRules.HttpsNodePort];
        int[] etcd = plan.Spec.Network.IsFlannel() ? [2380, 12379, 12380] : [2379, 2380, 12379, 12380];
        return
        [
            new(master, NodeRole.Master,
            [
                .. Ssh(plan), .. ApiServer(plan),
                .. AllPortsExcept(proxy, "masters", master), .. AllPortsExcept([.. etcd, .. proxy], "workers", worker),
            ]),
            new(worker, NodeRole.Worker,
            [
                .. Ssh(plan), .. Ingress(plan),
                .. AllPortsExcept(proxy, "masters", master), .. AllPortsExcept(proxy, "workers", worker),
            ]),
        ];
    }

    /// <summary>The closed ports are those of TCP, in ascending order.</summary>
    private static IEnumerable<PlannedRule> AllPortsExcept(int[] closed, string from, string group)
    {
        var first = 1;
        foreach (var next in closed.Append(IPEndPoint.MaxPort + 1))
        {
            if (first < next)
                yield return new($"TCP {first}-{next - 1} from {from}", "tcp", first, next - 1, SourceGroup: group);
            first = next + 1;
        }

        yield return new($"UDP from {from}", "udp", 1, IPEndPoint.MaxPort, SourceGroup: group);
        yield return new($"ping from {from}", "icmp", null, null, SourceGroup: group);
    }

    /// <summary>The rules before version 3 of the settings.</summary>
    private static PlannedGroup[] PortByPort(ClusterPlan plan, string master, string worker)
    {
        var port = plan.Spec.Kubernetes.ApiPort;
        var api = ApiServer(plan).Append(new("Kubernetes API from workers", "tcp", port, port, SourceGroup: worker));
        if (!plan.Spec.Access.ApiElasticIp)
            api = api.Append(new("Kubernetes API from masters", "tcp", port, port, SourceGroup: master));
        PlannedRule[] flanneld = plan.Spec.Network.IsFlannel()
            ? [new("infra-etcd for flanneld of workers", "tcp", 2379, 2379, SourceGroup: worker)] : [];
        return
        [
            new(master, NodeRole.Master, [.. Ssh(plan), .. api, .. MasterOnly(master), .. Kubelet(master, worker),
                .. NodeToNode(plan, master, worker), .. flanneld]),
            new(worker, NodeRole.Worker, [.. Ssh(plan), .. Kubelet(master, worker), .. NodeToNode(plan, master, worker), .. Ingress(plan)]),
        ];
    }

    private static IEnumerable<PlannedRule> Ssh(ClusterPlan plan) =>
        plan.Spec.Access.SshNetworks().Select(cidr => new PlannedRule($"SSH from {cidr}", "tcp", 22, 22, Network: cidr));

    private static IEnumerable<PlannedRule> ApiServer(ClusterPlan plan)
    {
        var port = plan.Spec.Kubernetes.ApiPort;
        var networks = plan.Spec.Access.ApiNetworks();
        return networks.Select(cidr => new PlannedRule($"Kubernetes API from {cidr}", "tcp", port, port, Network: cidr));
    }

    private static IEnumerable<PlannedRule> MasterOnly(string master) =>
    [
        new("infra-etcd clients and peers", "tcp", 2379, 2380, SourceGroup: master),
        new("kubernetes-etcd clients and peers", "tcp", 12379, 12380, SourceGroup: master),
    ];

    private static IEnumerable<PlannedRule> Kubelet(string master, string worker) =>
    [
        new("kubelet for API servers", "tcp", 10250, 10250, SourceGroup: master),
        new("kubelet for metrics-server", "tcp", 10250, 10250, SourceGroup: worker),
    ];

    private static IEnumerable<PlannedRule> NodeToNode(ClusterPlan plan, string master, string worker)
    {
        var network = plan.Spec.Network;
        foreach (var (from, group) in new[] { ("masters", master), ("workers", worker) })
        {
            yield return new($"{network.Plugin} vxlan from {from}", "udp", network.VxlanPort, network.VxlanPort, SourceGroup: group);
            if (network.IsFlannel())
                continue;
            yield return new($"cilium health from {from}", "tcp", 4240, 4240, SourceGroup: group);
            yield return new($"cilium ping from {from}", "icmp", null, null, SourceGroup: group);
        }
    }

    private static IEnumerable<PlannedRule> Ingress(ClusterPlan plan) =>
        plan.Spec.Access.IngressCidrs.SelectMany(cidr => new PlannedRule[]
        {
            new($"HTTP from {cidr}", "tcp", 80, 80, Network: cidr),
            new($"HTTPS from {cidr}", "tcp", 443, 443, Network: cidr),
        });
}

internal enum NodeRole
{
    Master,
    Worker,
}

internal sealed record PlannedGroup(string Name, NodeRole Role, IReadOnlyList<PlannedRule> Rules);

/// <summary>Exactly one of <paramref name="Network"/> and <paramref name="SourceGroup"/> is set.</summary>
internal sealed record PlannedRule(string Description, string Protocol, int? StartPort, int? EndPort, string? Network = null,
    string? SourceGroup = null)
{
    internal bool IsEgress { get; init; }
}

internal static class ServiceNetwork
{
    public static string ApiServerAddress(string cidr) => Address(cidr, 1);

    public static string DnsAddress(string cidr) => Address(cidr, 10);

    /// <summary>Leads to the workers whose Traefik is ready.</summary>
    internal static string ReadyWorkersAddress(string cidr) => Address(cidr, 11);

    private static string Address(string cidr, uint offset)
    {
        var bytes = IPNetwork.Parse(cidr).BaseAddress.GetAddressBytes();
        BinaryPrimitives.WriteUInt32BigEndian(bytes, BinaryPrimitives.ReadUInt32BigEndian(bytes) + offset);
        return new IPAddress(bytes).ToString();
    }
}
