using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Settings;

[Activity("Masterplan", "Nodes",
    "Brings a node's files, units and static pods in line with the plan, and restarts only what changed.",
    DisplayName = "Configure node")]
[Needs(Need.Machine, Need.AllMasters, Need.EtcdMember, Need.Addresses, Need.Certificates, Need.Labels)]
public sealed class ConfigureNode : NodeActivity, IPreviewed, IOnlyChanges
{
    private static readonly StepProperty<bool> IsQueued = new("IsQueued");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var place = scope.Context.Get(IsQueued) ? new RestartQueue(scope).WaitForPlace(name) : Progress.Done;
        if (!place.IsDone)
            return WaitInQueue(scope, place);

        await using var node = await scope.OpenAsync(name);
        var (desired, changes) = await NodeComparison.CompareAsync(scope, node);
        var tunnel = await ConfigureTunnelAsync(scope, node, changes);
        if (!tunnel.IsDone)
            return tunnel;

        var memory = await scope.NodeAsync(name);
        if (memory.ConfiguredAt is null)
            return await ConfigureAtOnceAsync(scope, node, desired, changes, isJoining: memory.EtcdJoins is not null);

        var planned = scope.Plan.Node(name);
        if (MasterReconfiguration.IsNeeded(planned, changes) || await new MasterChange(scope, name).HasTurnAsync())
            return await MasterReconfiguration.AdvanceAsync(scope, node, desired, changes);
        if (planned.Role == NodeRole.Worker)
            return await ChangeWorkerAsync(scope, node, desired, changes);

        // These changes of a master restart nothing that the control plane needs.
        return await ConfigureAtOnceAsync(scope, node, desired, changes, isJoining: false);
    }

    /// <summary>The changes of a run, without its waits.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        await using var node = await scope.OpenAsync(name);
        var (desired, changes) = await NodeComparison.CompareAsync(scope, node);
        await ConfigureTunnelAsync(scope, node, changes);
        var memory = await scope.NodeAsync(name);

        var ofRole = scope.Plan.Node(name).Role == NodeRole.Master ? NodeGoal.Master : NodeGoal.Worker;
        var goal = memory.ConfiguredAt is null ? NodeGoal.NewNode : ofRole;
        await new NodeDriver(scope, node, desired).ConfigureAsync(goal, changes);
        if (goal == NodeGoal.NewNode)
            await WriteAsync(scope, node, changes.StaticPods);

        // The API of a new cluster stays empty for the rest of the preview.
        if (!await scope.StartsEmptyAsync())
            await RememberAsync(scope, name);
    }

    /// <summary>The API server of a joining master starts only when its etcd members have a vote.</summary>
    private static async Task<Progress> ConfigureAtOnceAsync(
        ClusterScope scope, INode node, NodeConfiguration desired, NodeChanges changes, bool isJoining)
    {
        await new NodeDriver(scope, node, desired).ConfigureAsync(NodeGoal.NewNode, changes);
        var early = changes.StaticPods.Where(pod => !isJoining || pod.Name == StaticPods.Etcd).ToList();
        await WriteAsync(scope, node, early);

        var vote = isJoining ? await JoinEtcd.PromoteAsync(scope, node) : Progress.Done;
        if (!vote.IsDone)
            return vote;

        await WriteAsync(scope, node, [.. changes.StaticPods.Except(early)]);
        await RememberAsync(scope, node.Name);
        return Progress.Done;
    }

    private static Task<Progress> ConfigureTunnelAsync(ClusterScope scope, INode node, NodeChanges changes) =>
        Peers.ConfigureAsync(scope, node, hasSettings: changes.Found.ContainsKey(TunnelFiles.SettingsPath));

    private static Task WriteAsync(ClusterScope scope, INode node, IReadOnlyList<StaticPod> pods) =>
        scope.UploadAsync(node, [.. pods.Select(pod => pod.Manifest)]);

    /// <summary>The reload does not wait in the queue: the worker may need it to reach any master.</summary>
    private static async Task<Progress> ChangeWorkerAsync(
        ClusterScope scope, INode node, NodeConfiguration desired, NodeChanges changes)
    {
        var driver = new NodeDriver(scope, node, desired);
        changes = await driver.ReloadAsync(changes);
        var queue = new RestartQueue(scope);
        var restarts = RestartQueue.IsNeededFor(changes);
        var place = restarts ? await queue.EnterAsync(node) : Progress.Done;
        if (!place.IsDone)
            return WaitInQueue(scope, place);

        scope.Context.Set(IsQueued, false);
        await RememberAsync(scope, node.Name);
        var configuration = await driver.ConfigureAsync(NodeGoal.Worker, changes);
        if (!configuration.IsDone)
            return configuration;
        if (restarts)
            return Progress.NotYet($"Node '{node.Name}' restarts its programs");
        return await queue.LeaveAsync(node, desired.StaticPods);
    }

    /// <summary>The nodes ahead have deadlines of their own.</summary>
    private static Progress WaitInQueue(ClusterScope scope, Progress queued)
    {
        scope.Context.Set(IsQueued, true);
        RenewDeadline(scope.Context);
        return queued;
    }

    internal static async Task RememberAsync(ClusterScope scope, string name)
    {
        var memory = await scope.NodeAsync(name);
        if (memory is { ConfiguredAt: not null, Version: not null })
            return;

        var version = (await scope.VersionAsync(memory)).ToString();
        var now = scope.Clock.GetUtcNow();
        var masters = memory.FirstMasters;
        if (memory.ConfiguredAt is null)
            masters = JsonSerializer.Serialize(await scope.MasterAddressesAsync());

        await scope.RememberAsync(name, row =>
        {
            row.ConfiguredAt ??= now;
            row.Version = version;
            row.FirstMasters = masters;
        });
    }
}
