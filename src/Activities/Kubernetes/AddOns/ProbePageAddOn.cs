using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;

[assembly: AddOn(typeof(ProbePageAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record ProbePageAddOn() : AddOn(Id, "the probe's page")
{
    public const string Id = "probe-page";

    public static readonly ApiPath Ingress = ApiPath.Of<V1Ingress>("kube-system", "masterplan-probe");

    public override AddOnPlacement Placement => AddOnPlacement.AnyNode;

    public override bool IsWanted(ClusterSpec spec) =>
        spec.ExtendsProbe()
        && spec.AddOns is { TrafficProbe: true, CoreDns: true, Ingress: not IngressRules.None };

    protected override string? TextOf(string placeholder, AddOnValues values) =>
        placeholder == "class" ? values.Spec.AddOns.Ingress : null;
}
