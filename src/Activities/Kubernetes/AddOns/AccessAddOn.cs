using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;

[assembly: AddOn(typeof(AccessAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record AccessAddOn() : AddOn(AddOnManifests.Access, "the administrators' access")
{
    public override bool PrecedesWorkers => true;

    public override AddOnPlacement Placement => AddOnPlacement.AnyNode;

    public override bool IsWanted(ClusterSpec spec) => true;
}
