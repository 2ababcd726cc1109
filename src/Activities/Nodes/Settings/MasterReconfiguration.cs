using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Settings;

/// <summary>A master in service changes under the disruption lock, and only while every etcd member is healthy.</summary>
internal static class MasterReconfiguration
{
    public static bool IsNeeded(PlannedNode node, NodeChanges changes) =>
        node.Role == NodeRole.Master && (changes.StaticPods.Count > 0 || changes.RestartsInfraEtcd);

    public static async Task<Progress> AdvanceAsync(
        ClusterScope scope, INode node, NodeConfiguration desired, NodeChanges changes)
    {
        // Certificates do not wait for the lock: once they have expired, no etcd member is healthy until all
        // masters have new ones.
        var usersFiles = SettingsInventory.FilesOf(desired);
        var certificates = changes.Certificates.ExceptBy(usersFiles, file => file.Path).ToList();
        await scope.UploadAsync(node, certificates);
        changes = changes with { Files = [.. changes.Files.Except(certificates)] };

        var change = new MasterChange(scope, node.Name);
        var hasBegun = await change.HasTurnAsync();
        var locked = await change.TakeTurnAsync($"changing what runs on '{node.Name}'");
        if (!locked.IsDone)
            return locked;

        // A master that waits for others releases the lock, because their repair may need it.
        // Changes that have begun end first.
        if (await TakesAwayAsync(scope, node, changes)
            && await WaitForOthersAsync(scope, change, node) is { IsDone: false } obstacle)
        {
            if (!hasBegun)
                await change.EndTurnAsync();
            return obstacle;
        }

        var driver = new NodeDriver(scope, node, desired);
        var permission = await driver.AskInterlockAsync();
        if (!permission.IsDone)
        {
            await change.EndTurnAsync();
            return permission;
        }

        var configuration = await driver.ConfigureAsync(NodeGoal.Master, changes);
        if (!configuration.IsDone)
            return configuration;

        await ConfigureNode.RememberAsync(scope, node.Name);
        await change.EndTurnAsync();
        return Progress.Done;
    }

    /// <summary>
    /// New masters join through this node. Asking members that do not run yet would keep it busy.
    /// </summary>
    private static async Task<Progress> WaitForOthersAsync(
        ClusterScope scope, MasterChange change, INode node)
    {
        var others = await JoinEtcd.InServiceAsync(scope, node.Name);
        if (others.Count < scope.Plan.Masters.Count - 1)
            return Progress.NotYet(
                Cause.AllMasters, $"Node '{node.Name}' waits to be changed until all other masters are configured");

        return await change.WaitForOthersAsync(node);
    }

    /// <summary>
    /// Starting a stopped member again takes nothing away, and may be what makes etcd healthy.
    /// </summary>
    private static async Task<bool> TakesAwayAsync(ClusterScope scope, INode node, NodeChanges changes)
    {
        if (changes.RestartsInfraEtcd)
            return await node.RunsAsync(EtcdCluster.Infra, scope.CancellationToken);

        if (changes.StaticPods is not [var pod, ..])
            return false;
        if (pod.Name == StaticPods.Etcd && !await node.RunsAsync(EtcdCluster.Kubernetes, scope.CancellationToken))
            return false;

        return changes.Replaces(pod.Name);
    }
}
