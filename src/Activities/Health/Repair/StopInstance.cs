using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair", "Powers a worker off, so that nothing writes to its volumes.", DisplayName = "Stop instance")]
[Needs(Need.Worker)]
public sealed class StopInstance : CloudNodeActivity, IPreviewed, IDisruptsNode
{
    private protected override async Task<Progress> NextAsync(ClusterScope scope, PlannedNode node) =>
        await new BrokenWorker(scope, node.Name).FindInstanceAsync() switch
        {
            null or { State: InstanceState.Stopped } => Progress.Done,
            { State: InstanceState.Running } instance =>
                await CloudOrders.ChangeAsync(scope, Change.Of(Verbs.Stop, Subjects.Instance, node.Name),
                () => scope.Cloud.Instances.StopAsync(instance.Id, scope.CancellationToken)),
            _ => CloudOrders.Wait($"Instance '{node.Name}' is neither running nor stopped"),
        };
}
