using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record AccessAddOn() : AddOn(AddOnManifests.Access, "the administrators' access")
{
    public override bool PrecedesWorkers => true;

    public override AddOnPlacement Placement => AddOnPlacement.AnyNode;

    public override bool IsWanted(ClusterSpec spec) => true;
}
