using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using static Masterplan.Activities.Health.Traffic.Destination;
using static Masterplan.Activities.Health.Traffic.TrafficParts;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>One path of the network. probe.sh has the test of its kind, and a failure accuses the part.</summary>
internal sealed record NetworkCell(string Kind, Sender From, Destination To, string Part, string Label)
{
    /// <summary>Gates send only these, so that a node's update waits for few tests.</summary>
    public bool IsOfGate { get; init; }
}

internal enum Sender
{
    Node,
    Master,
    Worker,

    /// <summary>The probe's pod, or else one of another add-on.</summary>
    Pod,

    /// <summary>The same, or else the node's own network.</summary>
    PodOrNode,

    /// <summary>Only the probe's pod, whose policy allows all traffic.</summary>
    Probe,
}

internal enum Destination
{
    OwnNode,
    NextNodes,
    OwnProbe,
    Loopback,
    NextProbes,

    /// <summary>The same pods, but the path ends where it leaves the node. Cilium's packets bypass conntrack there.</summary>
    TowardsNextProbes,
    NextPods,
    PodsAround,
    PodOnWorker,
    OwnDnsServers,
    OwnService,
    ApiService,
    DnsService,
    IngressPort,
}

/// <summary>
/// The paths that Kubernetes promises, each from a sender to a destination. They come from "The Kubernetes network model" and
/// "Debug Services" in its documentation, and from the conformance tests "Networking Granular Checks", "Services" and "DNS".
/// The paths to users' own pods and ports are in <see cref="PodSample"/> and <see cref="NodePorts"/>.
/// </summary>
internal sealed class NetworkMatrix(ClusterPlan plan, TrafficTargets targets)
{
    /// <summary>To each side of the ring. Up to seven nodes, this covers all pairs.</summary>
    private const int Neighbours = 3;

    public static IReadOnlyList<NetworkCell> Cells { get; } =
    [
        new(PathKinds.Node, Sender.Node, NextNodes, NodeToNode, "Node to node") { IsOfGate = true },
        new(PathKinds.Pod, Sender.PodOrNode, PodsAround, PodNetwork, "Pod to pod") { IsOfGate = true },
        new(PathKinds.FullSize, Sender.PodOrNode, NextPods, Mtu, "Large packets") { IsOfGate = true },
        new(PathKinds.Service, Sender.Node, ApiService, KubeProxy, "Services") { IsOfGate = true },
        new(PathKinds.Api, Sender.Pod, ApiService, Api, "Pod to API") { IsOfGate = true },
        new(PathKinds.Dns, Sender.PodOrNode, DnsService, Dns, "DNS") { IsOfGate = true },
        new(PathKinds.DnsServer, Sender.Node, OwnDnsServers, Dns, "CoreDNS pods") { IsOfGate = true },
        new(PathKinds.Ingress, Sender.Worker, IngressPort, TrafficParts.Ingress, "Ingress") { IsOfGate = true },
        new(PathKinds.Webhook, Sender.Master, PodOnWorker, PodNetwork, "Master to pod") { IsOfGate = true },
        new("pod-udp", Sender.Probe, NextProbes, PodNetwork, "Pod to pod over UDP"),
        new("pod-source", Sender.Probe, TowardsNextProbes, PodNetwork, "Pod to pod without NAT"),
        new("loopback", Sender.Probe, Loopback, PodNetwork, "Pod to localhost"),
        new("pod-node", Sender.Probe, OwnNode, PodNetwork, "Pod to its node"),
        new("local-pod", Sender.Node, OwnProbe, PodNetwork, "Node to its pod over TCP"),
        new("node-pod", Sender.Node, NextProbes, PodNetwork, "Node to remote pod"),
        new("node-pod-udp", Sender.Node, NextProbes, PodNetwork, "Node to remote pod over UDP"),
        new(PathKinds.Hairpin, Sender.Probe, OwnService, KubeProxy, "Pod to itself through a Service"),
        new("dns-tcp", Sender.Probe, DnsService, Dns, "Pod to Service over TCP"),
        new("node-dns", Sender.Node, DnsService, Dns, "Node to Service over UDP"),
        new("node-dns-tcp", Sender.Node, DnsService, Dns, "Node to Service over TCP"),
    ];

    /// <summary>Null if the probe's Service is missing, or was not read.</summary>
    public string? ProbeService { get; init; }

    public static NetworkCell? Find(string kind) => Cells.FirstOrDefault(cell => cell.Kind == kind);

    public IEnumerable<TrafficTest> GateTestsOf(string node) => Cells.Where(cell => cell.IsOfGate).SelectMany(cell => TestsOf(node, cell));

    public IEnumerable<TrafficTest> AllTestsOf(string node) => Cells.SelectMany(cell => TestsOf(node, cell));

    private IEnumerable<TrafficTest> TestsOf(string node, NetworkCell cell)
    {
        var pod = targets.PodOn(node);
        var (exists, source) = cell.From switch
        {
            Sender.Master => (!targets.IsWorker(node), null),
            Sender.Worker => (targets.IsWorker(node), null),
            Sender.Pod => (pod is not null, pod),
            Sender.PodOrNode => (true, pod),
            Sender.Probe => (targets.HasProbe(node), pod),
            _ => (true, default(V1Pod)),
        };
        return exists ? TestsOf(node, cell, source) : [];
    }

    private IEnumerable<TrafficTest> TestsOf(string node, NetworkCell cell, V1Pod? source)
    {
        var (spec, kind) = (plan.Spec, cell.Kind);
        V1Pod[] sender = source is null ? [] : [source];
        return cell.To switch
        {
            OwnNode => [new(node, node, kind, targets.AddressOf(node), sender)],
            NextNodes => targets.NextTo(node).Select(other => new TrafficTest(node, other, kind, targets.AddressOf(other))),
            OwnProbe when targets.HasProbe(node) => [ToPod(node)],
            Loopback => [new(node, node, kind, "127.0.0.1")],
            NextProbes => targets.PodsAround(node, 1).Where(targets.HasProbe).Select(ToPod),
            TowardsNextProbes when spec.Network.IsFlannel() =>
                targets.PodsAround(node, 1).Where(targets.HasProbe).Take(1).Select(other => ToPod(other) with { To = node }),
            NextPods => targets.PodsAround(node, 1).Select(ToPod),
            PodsAround => targets.PodsAround(node, Neighbours).Select(ToPod),
            PodOnWorker => targets.Nodes.Where(other => targets.IsWorker(other) && targets.PodOn(other) is not null).Take(1).Select(ToPod),
            OwnDnsServers => targets.DnsServers.Where(server => server.Spec.NodeName == node).Select(ToServer),
            OwnService when ProbeService is not null => [new(node, node, kind, ProbeService, source, source)],
            ApiService => [new(node, "kubernetes", kind, ServiceNetwork.ApiServerAddress(spec.Kubernetes.ServiceCidr), sender)],
            DnsService when spec.AddOns.CoreDns =>
                [new(node, "kube-dns", kind, ServiceNetwork.DnsAddress(spec.Kubernetes.ServiceCidr), [source, .. targets.DnsServers])],
            IngressPort when spec.AddOns.Ingress != IngressRules.None => [new(node, spec.AddOns.Ingress, kind, targets.AddressOf(node))],
            _ => [],
        };

        TrafficTest ToPod(string other) => new(node, other, kind, targets.PodOn(other)!.Status.PodIP, source, targets.PodOn(other));

        TrafficTest ToServer(V1Pod server) => new(node, server.Name(), kind, server.Status.PodIP, server);
    }
}
