using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;

[assembly: AddOn(typeof(TrafficProbeAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record TrafficProbeAddOn() : AddOn(Id, "the traffic probe")
{
    public const string Id = "traffic-probe";
    public const string Namespace = "masterplan-probe";

    public override AddOnPlacement Placement => AddOnPlacement.AnyNode;

    /// <summary>
    /// The pause image belongs to the nodes, so switching the probe on must not bring a newer one.
    /// </summary>
    public override IReadOnlyList<string> Images => [];

    public override bool IsWanted(ClusterSpec spec) => spec.AddOns.TrafficProbe;

    protected override void Adjust(List<JsonObject> objects, AddOnValues values)
    {
        if (!values.Spec.ExtendsProbe())
            objects.RemoveAll(item => (string?)item["kind"] == "NetworkPolicy");
    }
}
