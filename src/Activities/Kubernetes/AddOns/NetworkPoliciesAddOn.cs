using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;

[assembly: AddOn(typeof(NetworkPoliciesAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record NetworkPoliciesAddOn() : AddOn(AddOnManifests.NetworkPolicies, "kube-network-policies")
{
    public override AddOnPlacement Placement => AddOnPlacement.AnyNode;

    public override IReadOnlyList<string> Ports => ["9080/tcp"];

    /// <summary>Cilium enforces policies itself.</summary>
    public override bool IsWanted(ClusterSpec spec) =>
        spec.AddOns.NetworkPolicies && spec.Network.IsFlannel();
}
