using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;

[assembly: AddOn(typeof(CiliumAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record CiliumAddOn() : AddOn(AddOnManifests.Cilium, "Cilium")
{
    public override bool PrecedesWorkers => true;

    public override AddOnPlacement Placement => AddOnPlacement.AnyNode;

    public override IReadOnlyList<string> Ports => ["4240/tcp"];

    public override bool IsWanted(ClusterSpec spec) => !spec.Network.IsFlannel();

    protected override string? TextOf(string placeholder, AddOnValues values) =>
        placeholder == "vxlanPort" ? $"{values.Spec.Network.VxlanPort}" : null;
}
