using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Backups.Recovery;

[Activity("Masterplan", "Recovery", "Powers a lost master off, so that it cannot return with old data.", DisplayName = "Fence master")]
[Needs(Need.Master)]
public sealed class FenceMaster : CloudNodeActivity, IPreviewed, IDisruptsNode
{
    private protected override async Task<Progress> NextAsync(ClusterScope scope, PlannedNode node) =>
        await new DamageSurvey(scope).FindInstanceAsync(node.Name) switch
        {
            null or { State: InstanceState.Stopped or InstanceState.Error } => Progress.Done,
            { State: InstanceState.Running } instance => await DeleteInstance.StopAsync(scope, instance),
            _ => CloudOrders.Wait($"Instance '{node.Name}' is neither running nor stopped"),
        };
}
