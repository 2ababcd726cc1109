using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Provisioning;

/// <summary>Adds a launch to a plan. The cloud gets no order, so the plan has to assume the new machine and its first start.</summary>
internal static class LaunchPreview
{
    public static async Task AddAsync(ClusterScope scope, PlannedNode node, Func<Task<Progress>> launchOrAdopt)
    {
        if (scope.IsAssumed(node.Name))
            return;

        // The cloud still lists a machine that an earlier step of the plan has deleted.
        if (scope.Preview!.IsGone(ResourceKinds.Instance, node.Name))
            await new InstanceLaunch(scope, node, entry: null).CreateAsync();
        else
            await launchOrAdopt();

        var isNewMachine = scope.IsAssumed(node.Name);
        if (!isNewMachine)
            return;

        scope.Preview.Closed.TryRemove(node.Name, out _);
        scope.Assumed<AssumedFiles>()!.Of(node.Name).Clear();
        if (scope.Plan.Spec.Network.Private.Length > 0)
            await JoinPrivateNetworkAsync(scope, node);

        await Protection.MatchSpecAsync(scope, node, Guid.Empty);
    }

    private static async Task JoinPrivateNetworkAsync(ClusterScope scope, PlannedNode node)
    {
        var entry = await scope.InstanceAsync(node.Name);
        var addressed = entry with { PrivateAddress = scope.Preview!.NextAddress() };
        if (node.HasPublicAddress)
        {
            scope.Preview.Put(entry.Kind, entry.Name, addressed);
            return;
        }

        // A machine without a public address is created stopped, and started once it is in the private network.
        scope.Preview.Put(entry.Kind, entry.Name, addressed with { Address = null });
        var instance = Guid.Parse(entry.ResourceId!);
        var network = await AttachPrivateNetworks.OfNodesAsync(scope);
        await AttachPrivateNetworks.AttachAsync(scope, node, network, instance);
        await InstanceLaunch.StartAsync(scope, node, instance);
    }
}
