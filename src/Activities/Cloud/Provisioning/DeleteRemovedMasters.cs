using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity("Masterplan", "Cloud",
    "Deletes the instances and Node objects of masters that have left etcd and the spec.",
    DisplayName = "Delete removed masters")]
public sealed class DeleteRemovedMasters : CloudActivity, IPreviewed
{
    private protected override async Task<Progress> NextAsync(ClusterScope scope)
    {
        foreach (var master in Removed(scope.Plan))
        {
            if (await CloudResources.InstancesAsync(scope, master.Name) is [var instance, ..])
            {
                await MasterAuditLog.SaveAsync(scope, instance);
                var obstacle = await ObstacleAsync(scope);
                return obstacle.IsDone ? await DeleteInstance.AdvanceAsync(scope, instance) : obstacle;
            }

            await scope.DeleteNodeObjectAsync(await scope.AnyApiServerAsync(), master.Name);
            await scope.Ledger.RemoveAsync(
                scope.Cluster, ResourceKinds.Instance, master.Name, scope.CancellationToken);
            await ForgetAsync(scope, master.Name);
            scope.Secrets.DeleteCertificates(scope.Cluster, master.Name);
            await Peers.RevokeAsync(scope, master.Name);
        }

        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        foreach (var master in Removed(scope.Plan))
        {
            if (await scope.FindInstanceAsync(master.Name) is null)
                continue;

            await DeleteInstance.PreviewAsync(scope, master.Name);
            await scope.DeleteNodeObjectAsync(await scope.AnyApiServerAsync(), master.Name);
            await Peers.RevokeAsync(scope, master.Name);
        }
    }

    /// <summary>Done unless the instance is that of a removed master, which etcd may still need.</summary>
    internal static async Task<Progress> ObstacleAsync(ClusterScope scope, string instance) =>
        Removed(scope.Plan).Any(master => master.Name == instance) ? await ObstacleAsync(scope) : Progress.Done;

    private static IEnumerable<PlannedNode> Removed(ClusterPlan plan)
    {
        var largest = plan.Spec with { Masters = plan.Spec.Masters with { Count = 5 } };
        return new ClusterPlan(largest).Masters.Skip(plan.Masters.Count);
    }

    /// <summary>
    /// The others still list the master as a founding member, so its row must say that a later one joins
    /// etcd.
    /// </summary>
    private static async Task ForgetAsync(ClusterScope scope, string master)
    {
        var rows = await scope.NodesAsync();
        if (!rows.Any(row => Mentions(row, master)))
            return;

        await scope.RememberAsync(master, row =>
        {
            row.ForgetMachine(isMember: true);
            (row.FirstMasters, row.EtcdJoins, row.Version, row.MachineId) = (null, "{}", null, null);
        });
    }

    private static bool Mentions(NodeRow row, string master) =>
        row.Name == master || row.ReadFirstMasters()?.Any(first => first.Key == master) == true;

    /// <summary>With records from an old export, the spec may lack masters that etcd still needs.</summary>
    private static async Task<Progress> ObstacleAsync(ClusterScope scope)
    {
        var masters = new MasterRemoval([.. scope.Plan.Masters.Select(master => master.Name)], []);
        await using var node = await scope.OpenAsync(masters.Staying[0]);
        foreach (var cluster in EtcdCluster.All)
        {
            var (next, _) = await EtcdShrink.ObserveAsync(scope, node, cluster, masters);
            if (next is EtcdShrink.Wait wait)
                return CloudOrders.Wait($"{cluster.Id}-etcd: {wait.Why}");
        }

        return Progress.Done;
    }
}
