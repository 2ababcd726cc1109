using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud;

internal sealed record AbsentMachine(PlannedNode Node, bool IsDeleted)
{
    public bool IsMaster => Node.Role == NodeRole.Master;

    public override string ToString() =>
        $"The instance of '{Node.Name}' is {(IsDeleted ? "deleted" : "powered off")}.";

    /// <summary>The nodes that were launched, and whose machines the cloud no longer runs.</summary>
    public static IReadOnlyList<AbsentMachine> AllOf(
        ClusterPlan plan, IEnumerable<LedgerEntry> held, IEnumerable<Instance> instances)
    {
        var byId = instances
            .Where(instance => !instance.IsLeaving)
            .ToDictionary(instance => $"{instance.Id}");
        return
        [
            .. from node in plan.AllNodes
            join entry in held on node.Name equals entry.Name
            where entry is { Kind: ResourceKinds.Instance, IsMade: true }
            let instance = byId.GetValueOrDefault(entry.ResourceId!)
            where instance is null or { State: InstanceState.Stopped or InstanceState.Stopping }
            select new AbsentMachine(node, IsDeleted: instance is null),
        ];
    }
}
