using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Files;
using static Masterplan.Activities.Health.Traffic.UsageKinds;

namespace Masterplan.Activities.Health.Rules;

/// <summary>The parts that fail as a result of each kind of cause.</summary>
internal static class Effects
{
    public static IReadOnlyList<string> OfApiAddress { get; } = [ApiAddress];

    public static IReadOnlyList<string> OfIngressAddress { get; } = [IngressAddress, Route];

    public static IReadOnlyList<string> OfServiceAddress { get; } = [LoadBalancer];

    public static IReadOnlyList<string> OfKeys { get; } = [Secret, Token];

    public static IReadOnlyList<string> OfNetwork { get; } =
    [
        TrafficParts.NodeToNode, TrafficParts.PodNetwork, TrafficParts.Mtu, TrafficParts.KubeProxy,
        TrafficParts.Dns, TrafficParts.Api, TrafficParts.Ingress, Route, Log, Exec,
    ];

    /// <summary>No program of the node can open a connection.</summary>
    public static IReadOnlyList<string> OfConnections { get; } =
        [.. OfNetwork, IngressAddress, OutsideName, StaticPods.KubeProxy, StaticPods.Haproxy, .. AddOn.All.Select(addOn => addOn.Name)];

    /// <summary>No container starts on the node.</summary>
    public static IReadOnlyList<string> OfExhaustion { get; } =
    [
        Start, Log, Exec, TrafficParts.Cni, StaticPods.KubeProxy, StaticPods.Haproxy,
        .. AddOn.All.Select(addOn => addOn.Name),
    ];

    public static IReadOnlyList<string> OfObjects(string owner) => owner switch
    {
        AddOnManifests.CoreDns => [owner, TrafficParts.Dns],
        AddOnManifests.Ingress or IngressRules.Traefik =>
            [owner, TrafficParts.Ingress, Permission, .. OfIngressAddress],
        ProbePageAddOn.Id => [Route],
        AddOnManifests.Cilium => [owner, TrafficParts.PodNetwork, TrafficParts.Cni],
        StaticPods.KubeProxy => [owner, TrafficParts.Dns, TrafficParts.Api, Permission],
        AddOnManifests.Access => [Log, Exec],
        StaticPods.Scheduler or StaticPods.ControllerManager => [owner, Leader, Controller, Permission],
        _ => [owner],
    };
}
