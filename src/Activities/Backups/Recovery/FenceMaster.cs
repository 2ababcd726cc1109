using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Backups.Recovery;

[Activity("Masterplan", "Recovery", "Powers a lost master off, so that it cannot return with old data.", DisplayName = "Fence master")]
[Needs(Need.Master)]
public sealed class FenceMaster : CloudNodeActivity, IPreviewed, IDisruptsNode
{
    private protected override async Task<CloudStep> NextAsync(ClusterScope scope, PlannedNode node) =>
        await new DamageSurvey(scope).FindInstanceAsync(node.Name) switch
        {
            null or { State: InstanceState.Stopped or InstanceState.Error } => CloudStep.Settled,
            { State: InstanceState.Running } instance => await DeleteInstance.StopAsync(scope, instance),
            _ => CloudStep.Waiting($"Instance '{node.Name}' is neither running nor stopped"),
        };

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope, NodeOf(scope));
}
