using System.ComponentModel;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Compatibility;

[Browsable(false)]
[Activity("Masterplan", "Nodes",
    "Downloads the images and the kubelet of a version to one node. Retired: use 'Prepare nodes'.",
    DisplayName = "Prepare node")]
public sealed class PrepareNode : NodeActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Version", Description = "The Kubernetes version to fetch, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override Task<Progress> AttemptAsync(ClusterScope scope, string name) =>
        PrepareNodes.PrepareAsync(scope, [scope.Plan.Node(name)], scope.Context.Get(TargetVersion) ?? "");
}
