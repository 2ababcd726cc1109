using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Nodes;

/// <summary>A machine whose public address is no longer the recorded one.</summary>
internal sealed record MovedMachine(string Name, string From, string To)
{
    /// <summary>
    /// etcd knows its members by the old address, so no wait and no new file makes them healthy.
    /// </summary>
    public bool HasLeftEtcd { get; init; }

    public override string ToString() => $"The instance of '{Name}' has the address {To} instead of {From}.";
}

internal static class MovedMachines
{
    private static readonly TimeSpan CloudPatience = TimeSpan.FromSeconds(10);

    public static List<MovedMachine> Of(
        ClusterPlan plan,
        IEnumerable<PlannedNode> built,
        IEnumerable<LedgerEntry> held,
        IEnumerable<Instance> instances) =>
    [
        .. from node in built
           join entry in held on node.Name equals entry.Name
           join instance in instances on entry.ResourceId equals $"{instance.Id}"
           where entry.Address is not null && instance is { IsLeaving: false, PublicIp.Length: > 0 }
           where instance.PublicIp != entry.Address
           select new MovedMachine(node.Name, entry.Address!, instance.PublicIp!)
           {
               HasLeftEtcd = node.Role == NodeRole.Master && plan.Spec.Network.Private.Length == 0,
           },
    ];

    public static async Task<List<MovedMachine>> FindMembersAsync(ClusterScope scope)
    {
        var configured = (await scope.NodesAsync()).Where(row => row.ConfiguredAt is not null);
        var masters =
            scope.Plan.Masters.IntersectBy(configured.Select(row => row.Name), master => master.Name);
        var instances = await CloudLists.InstancesAsync(scope);
        var moved = Of(scope.Plan, masters, await scope.HeldAsync(), instances);
        return moved.FindAll(machine => machine.HasLeftEtcd);
    }

    /// <summary>The effect completes the command's sentence.</summary>
    public static (string Command, string Effect) RemedyOf(
        string cluster, int members, List<MovedMachine> moved) =>
        moved.FindAll(machine => machine.HasLeftEtcd) switch
        {
            [] => ($"bootstrap {cluster}", "adopts the new address"),
            [var one] when members > 2 => ($"master-replace {cluster} {one.Name}", "gives etcd a new member"),
            _ => ($"recover {cluster}", "brings etcd's members together again, and keeps their data"),
        };

    /// <summary>Connects to the address that the cloud reports, or without the cloud to the known one. The host key has to match.</summary>
    public static async Task<INode> OpenAsync(ClusterScope scope, string node)
    {
        var entry = await scope.InstanceAsync(node);
        var seen = await Observed.ReadAsync(scope, "The instance", CloudPatience,
            own => own.Cloud.Instances.GetAsync(Guid.Parse(entry.ResourceId!), own.CancellationToken));
        if (seen.Value is { PublicIp: { Length: > 0 } address })
            entry = entry with { Address = address };

        return await scope.OpenAsync(entry);
    }
}
