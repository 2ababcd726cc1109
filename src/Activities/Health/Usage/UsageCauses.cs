using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Nodes.Files;
using static Masterplan.Activities.Health.Traffic.UsageKinds;

namespace Masterplan.Activities.Health.Usage;

/// <summary>The faults that make each test of users fail.</summary>
internal static class UsageCauses
{
    private static readonly string[] OfNode =
        ["machine", "kubelet", "containerd", "disk", "memory", TrafficParts.NodeToNode];

    private static readonly string[] OfIngress =
        [TrafficParts.Ingress, "traefik", StaticPods.Haproxy, StaticPods.KubeProxy];

    private static readonly string[] OfNetwork =
        ["machine", "flanneld", TrafficParts.NodeToNode, TrafficParts.PodNetwork, TrafficParts.Mtu, TrafficParts.SourcePorts];

    /// <summary>A user's way crosses many nodes, so a fault on another one may be the cause.</summary>
    public static bool Explains(Condition fault, Condition effect)
    {
        var part = fault.Part;
        var isNear = fault.Node is null || effect.Node is null || fault.Node == effect.Node;
        var stopsVisits = OfNetwork.Contains(part) || (isNear && OfIngress.Contains(part));
        var stopsWrites = part is "webhook" or "etcd" && fault.Node is null;
        var isOfSubject = effect.Key.Split('/')[^1] == part;
        var isOfRole = part == Permission && Permissions.IsOfKubernetes(fault.Key.Split('/')[^1]);
        return effect.Part switch
        {
            IngressAddress or LoadBalancer or NodePort or HostPort => stopsVisits,
            Route => stopsVisits
                || part is TrafficParts.Dns or "coredns"
                || (part == Permission && !isOfRole),
            Creation => stopsWrites || part is TrafficParts.Admission or Policy,
            TrafficParts.Admission => part == Policy,
            Write or Conversion or Extension => BreaksBackend(fault, effect),
            OutsideName => stopsVisits || part is TrafficParts.Dns or "coredns" or TrafficParts.Conntrack || (isNear && part == Outbound),
            Leader => stopsWrites || isOfSubject,
            Permission => stopsWrites && effect.IsUnknown,
            Controller => stopsWrites || isOfSubject || isOfRole || part == Leader,
            Outbound => OfNetwork.Contains(part) || part is "kubelet" or "cilium" or TrafficParts.Conntrack,
            Room or Capacity => OfNode.Contains(part),
            Start => isNear && (OfNode.Contains(part) || part is TrafficParts.Cni or "flanneld" or "cilium"),
            Log => isNear && (OfNode.Contains(part) || part is StaticPods.KubeProxy or "keys"),
            Exec => stopsWrites
                || part is Log or Policy
                || (isNear && (OfNode.Contains(part) || part is "keys" or TrafficParts.SourcePorts)),
            Kubectl => stopsWrites
                || part is Write or Policy or Creation or TrafficParts.Admission
                || fault is { Part: "condition", Node: null }
                || BreaksBackend(fault, effect),
            Secret or Token => stopsWrites || (isNear && part is "keys" or "etcd"),
            _ => false,
        };
    }

    /// <summary>The API server reaches its backends through the pod network. Other findings may name the same webhook.</summary>
    private static bool BreaksBackend(Condition fault, Condition effect) => fault.Part switch
    {
        "webhook" or Creation or TrafficParts.Admission =>
            effect.Part == Write && fault.Webhook == effect.Key.Split('/')[^1],
        "etcd" => fault.Node is null,
        _ => OfNetwork.Contains(fault.Part) || fault.Part == StaticPods.KubeProxy,
    };
}
