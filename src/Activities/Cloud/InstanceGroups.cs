using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud;

/// <summary>The security groups of an existing instance. Its own is attached again, and those of others are reported.</summary>
internal static class InstanceGroups
{
    public static async Task<CloudStep> AdvanceAsync(ClusterScope scope, PlannedNode node, Instance instance)
    {
        var name = ClusterPlan.GroupName(scope.Cluster, node.Role);
        if (instance.IsPrivate || await scope.FindAsync(ResourceKinds.SecurityGroup, name) is not { ResourceId: { } id })
            return CloudStep.Settled;
        var own = Guid.Parse(id);
        foreach (var other in instance.SecurityGroups.Where(group => group.Id != own))
            scope.ReportDrift($"Instance '{node.Name}' is also in the security group {other.Id}, which may open more ports. It stays.");
        if (instance.SecurityGroups.Any(group => group.Id == own))
            return CloudStep.Settled;

        scope.Preview?.Closed.TryAdd(node.Name, "Its instance has left its security group. A run compares its files after its return.");
        return await CloudStep.ChangeAsync(scope, Change.Of(Verbs.Return, Subjects.Instance, node.Name),
            () => scope.Cloud.SecurityGroups.AttachAsync(own, instance.Id, scope.CancellationToken));
    }
}
