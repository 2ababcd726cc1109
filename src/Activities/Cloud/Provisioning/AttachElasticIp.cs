using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity("Masterplan", "Cloud", "Attaches the elastic IP to a master.", DisplayName = "Attach elastic IP")]
[Needs(Need.Master, Need.Machine)]
public sealed class AttachElasticIp : CloudNodeActivity, IPreviewed
{
    private protected override Task<Progress> NextAsync(ClusterScope scope, PlannedNode node) =>
        AdvanceAsync(scope, node);

    internal static async Task<Progress> AdvanceAsync(ClusterScope scope, PlannedNode node)
    {
        if (await scope.ElasticIpAsync() is "")
        {
            await DirectApi.ReportNewMasterAsync(scope, node);
            return Progress.Done;
        }

        var instance = await scope.FindInstanceAsync(node.Name);
        var ip = await scope.FindAsync(ResourceKinds.ElasticIp, scope.Plan.ElasticIpDescription);
        if (instance?.ResourceId is null || ip?.ResourceId is null)
            return CloudOrders.Wait($"Instance '{node.Name}' or the elastic IP does not exist yet");
        var current = await CloudResources.InstanceAsync(scope, instance);
        var id = Guid.Parse(ip.ResourceId);
        if (current.ElasticIps.Any(attached => attached.Id == id))
            return Progress.Done;

        // A new address needs new certificates on every master, so the masters come first.
        var isDeleted = await scope.ObserveAsync(async () => await scope.Cloud.ElasticIps.FindAsync(id, scope.CancellationToken) is null);
        if (isDeleted)
        {
            scope.Warn(
                $"The elastic IP {ip.Address} was deleted. "
                + $"For a new one, run: masterplan bootstrap {scope.Cluster}");
            return Progress.Done;
        }

        return await CloudOrders.ChangeAsync(
            scope, Change.Of(Verbs.Attach, Subjects.ElasticIp, Subjects.OfApi, node.Name),
            () => scope.Cloud.ElasticIps.AttachAsync(id, current.Id, scope.CancellationToken));
    }
}
