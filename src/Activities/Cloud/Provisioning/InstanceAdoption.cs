using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.PrivateNetworks;

namespace Masterplan.Activities.Cloud.Provisioning;

/// <summary>Makes an existing instance the machine of a node. It may be one that this run has just ordered.</summary>
internal sealed class InstanceAdoption(ClusterScope scope, PlannedNode node, Instance instance)
{
    /// <summary>Null for an instance with a public address.</summary>
    private PrivateNetwork? Network { get; init; }

    /// <summary>False for a machine whose address is recorded for the first time.</summary>
    private bool WasKnown { get; init; }

    private bool HasAddress => !string.IsNullOrEmpty(instance.PublicIp ?? Network?.AddressOf(instance.Id));

    public static async Task<InstanceAdoption> RecordAsync(ClusterScope scope, PlannedNode node, LedgerEntry? entry, Instance instance)
    {
        // A machine of another data folder has a new host key. The cloud's list vouches for the machine.
        var id = instance.Id.ToString();
        if (entry?.ResourceId != id)
        {
            await scope.RememberAsync(node.Name, row => row.HostKey = null);
            scope.Close(node.Name, "A run adopts its instance, and compares its files then.");
        }

        var hasMoved = entry?.ResourceId == id && entry.Address is not null && entry.Address != instance.PublicIp;
        var address = hasMoved && await KeepsAddressAsync(scope, node) ? entry!.Address : instance.PublicIp;
        var network = instance.IsPrivate ? await AttachPrivateNetworks.OfNodesAsync(scope) : null;
        await scope.RecordAsync(ResourceKinds.Instance, node.Name, id, address, network?.AddressOf(instance.Id));
        return new(scope, node, instance) { Network = network, WasKnown = entry?.Address is not null };
    }

    /// <summary>Settled once the instance runs, has an address, and is in its security group.</summary>
    public async Task<Progress> BringIntoServiceAsync()
    {
        // A run waits for the end of a reboot or migration, and a plan lists what follows.
        var state = instance.State.ToString().ToLowerInvariant();
        var waiting = CloudOrders.Wait($"Instance '{node.Name}' is {state}");
        var isRunning = instance.State.IsPoweredOn() && scope.WaitWhile(instance.State != InstanceState.Running, waiting).IsDone;
        var isStopped = instance.State == InstanceState.Stopped;
        if (!isRunning)
            scope.Close(node.Name, "Its instance is not running. A run starts it, and compares its files then.");
        if (isRunning || isStopped)
            await Protection.MatchSpecAsync(scope, node, instance.Id);

        if (isStopped)
            return await StartAsync();
        if (isRunning && HasAddress)
            return await ReturnToSecurityGroupAsync();

        return waiting;
    }

    /// <summary>
    /// etcd knows a member by its address, and only the recorded one shows that it has moved. A restore gives etcd the new addresses.
    /// </summary>
    private static async Task<bool> KeepsAddressAsync(ClusterScope scope, PlannedNode node)
    {
        if (node.Role != NodeRole.Master || scope.Plan.Spec.Network.Private.Length > 0)
            return false;

        var isMember = (await scope.NodeAsync(node.Name)).ConfiguredAt is not null;
        return isMember && !(await scope.FootprintAsync()).Does(Duties.RestoreData);
    }

    /// <summary>Without a public address, the first boot needs the private network.</summary>
    private Task<Progress> StartAsync()
    {
        if (Network is not null && !instance.PrivateNetworks.Any(attached => attached.Id == Network.Id))
            return AttachPrivateNetworks.AttachAsync(scope, node, Network, instance.Id);

        return InstanceLaunch.StartAsync(scope, node, instance.Id);
    }

    /// <summary>Attaches the node's own security group again. Other groups stay, and are reported.</summary>
    private async Task<Progress> ReturnToSecurityGroupAsync()
    {
        if (!WasKnown || instance.IsPrivate)
            return Progress.Done;

        var recorded = await scope.FindAsync(ResourceKinds.SecurityGroup, ClusterPlan.GroupName(scope.Cluster, node.Role));
        if (recorded?.ResourceId is null)
            return Progress.Done;

        var own = Guid.Parse(recorded.ResourceId);
        foreach (var other in instance.SecurityGroups.Where(group => group.Id != own))
            scope.ReportDrift($"Instance '{node.Name}' is also in the security group {other.Id}, which may open more ports. It stays.");
        if (instance.SecurityGroups.Any(group => group.Id == own))
            return Progress.Done;

        scope.Close(node.Name, "Its instance has left its security group. A run compares its files after its return.");
        return await CloudOrders.ChangeAsync(
            scope,
            Change.Of(Verbs.Return, Subjects.Instance, node.Name),
            () => scope.Cloud.SecurityGroups.AttachAsync(own, instance.Id, scope.CancellationToken));
    }
}
