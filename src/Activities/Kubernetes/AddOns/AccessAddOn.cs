using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Specs;

namespace Masterplan.Activities.AddOns;

internal sealed record AccessAddOn() : AddOn(AddOnManifests.Access, "the administrators' access")
{
    public override bool PrecedesWorkers => true;

    public override AddOnPlacement Placement => AddOnPlacement.AnyNode;

    public override bool IsWanted(ClusterSpec spec) => true;
}
