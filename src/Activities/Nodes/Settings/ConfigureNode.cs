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
    private const string IsQueued = nameof(IsQueued);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        if (scope.Context.GetProperty<bool>(IsQueued) && new RestartQueue(scope).WaitForPlace(name) is { } queued)
            return WaitInQueue(scope, queued);

        await using var node = await scope.OpenAsync(name);
        var (desired, changes) = await CompareAsync(scope, node);
        var tunnel = await ConfigureTunnelAsync(scope, node, changes);
        if (!tunnel.IsDone)
            return tunnel;

        var memory = await scope.NodeAsync(name);
        var change = new MasterChange(scope, name);
        var isInService = memory.ConfiguredAt is not null;
        if (isInService && (Disrupts(scope.Plan.Node(name), changes) || await change.HasTurnAsync()))
            return await ChangeInTurnAsync(scope, node, desired, changes);
        if (isInService && scope.Plan.Node(name).Role == NodeRole.Worker)
            return await ChangeWorkerAsync(scope, node, desired, changes);

        await new NodeDriver(scope, node, desired).ConfigureAsync(NodeGoal.NewNode, changes);
        var isJoining = !isInService && memory.EtcdJoins is not null;
        var early = changes.StaticPods
            .Where(pod => !isJoining || pod.Name == StaticPods.Etcd)
            .ToList();
        await WriteAsync(scope, node, early);
        if (isJoining && await JoinEtcd.PromoteAsync(scope, node) is { } joining)
            return joining;

        await WriteAsync(scope, node, [.. changes.StaticPods.Except(early)]);
        await RememberAsync(scope, name);
        return Progress.Done;
    }

    /// <summary>The changes of a run, without its waits.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        await using var node = await scope.OpenAsync(name);
        var (desired, changes) = await CompareAsync(scope, node);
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

    private static async Task<(NodeConfiguration Desired, NodeChanges Changes)> CompareAsync(
        ClusterScope scope, INode node)
    {
        var desired = await scope.ConfigurationAsync(node.Name);
        string[] paths = [.. desired.Paths, SettingsInventory.Path, SettingsFiles.BaseSysctls, TunnelFiles.SettingsPath];
        var facts = await node.InspectAsync(paths, scope.CancellationToken);
        var found = facts.ToDictionary();
        await SharedKeys.RefuseWrongRecordsAsync(scope, node.Name, desired, found);

        if (desired.AllFiles.Any(file => HasOtherContent(file, found)))
        {
            await OutdatedRecords.RefuseOldTrustAsync(scope, node.Name, found);
            await OutdatedRecords.AdoptKeysAsync(scope, node);
            await OutdatedRecords.AdoptVersionAsync(scope, node);
            desired = await scope.ConfigurationAsync(node.Name);
        }

        var isInService = (await scope.NodeAsync(node.Name)).ConfiguredAt is not null
            && !scope.IsAssumed(node.Name);
        foreach (var mark in await NodeBinaries.UpdateAsync(scope, node, desired))
            found[mark.Path] = mark.Fact;

        if (isInService)
            await KeyRepair.PrepareAsync(scope, node, desired, found);

        var changes = NodeChanges.Compare(desired, found);
        if (isInService)
        {
            await RestoreFirstBootAsync(scope, node, found);
            await LiveSysctls.RestoreAsync(scope, node, desired, changes);
        }

        return (desired, changes);
    }

    private static Task<Progress> ConfigureTunnelAsync(ClusterScope scope, INode node, NodeChanges changes) =>
        Peers.ConfigureAsync(scope, node, hasSettings: changes.Found.ContainsKey(TunnelFiles.SettingsPath));

    /// <summary>Ignition runs only once, so no reboot brings its files back.</summary>
    private static async Task RestoreFirstBootAsync(
        ClusterScope scope, INode node, Dictionary<string, FileFact> found)
    {
        var sysctls = TextFile.Readable(SettingsFiles.BaseSysctls, SettingsFiles.BaseSysctlsText);
        if (found.GetValueOrDefault(sysctls.Path)?.Sha256 != sysctls.Fact.Sha256)
            await scope.UploadAsync(node, [sysctls]);

        await NodeBinaries.RestoreMissingAsync(scope, node);
    }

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
        if (restarts && await queue.EnterAsync(node) is { } queued)
            return WaitInQueue(scope, queued);

        scope.Context.SetProperty(IsQueued, false);
        await RememberAsync(scope, node.Name);
        var configuration = await driver.ConfigureAsync(NodeGoal.Worker, changes);
        if (!configuration.IsDone)
            return configuration;
        if (restarts)
            return Progress.NotYet($"Node '{node.Name}' restarts its programs");
        return await queue.LeaveAsync(node, desired.StaticPods) ?? Progress.Done;
    }

    /// <summary>The nodes ahead have deadlines of their own.</summary>
    private static Progress WaitInQueue(ClusterScope scope, Progress queued)
    {
        scope.Context.SetProperty(IsQueued, true);
        RenewDeadline(scope.Context);
        return queued;
    }

    private static bool HasOtherContent(NodeFile file, Dictionary<string, FileFact> found) =>
        found.TryGetValue(file.Path, out var fact) && fact.Sha256 != file.Fact.Sha256;

    private static bool Disrupts(PlannedNode node, NodeChanges changes) =>
        node.Role == NodeRole.Master && (changes.StaticPods.Count > 0 || changes.RestartsInfraEtcd);

    /// <summary>A master changes only while every etcd member is healthy.</summary>
    private static async Task<Progress> ChangeInTurnAsync(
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
        if (await change.TakeTurnAsync($"changing what runs on '{node.Name}'") is { } locked)
            return locked;

        // A master that waits for others releases the lock, because their repair may need it.
        // Changes that have begun end first.
        if (await TakesAwayAsync(scope, node, changes)
            && await WaitForOthersAsync(scope, change, node) is { } obstacle)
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

        await RememberAsync(scope, node.Name);
        await change.EndTurnAsync();
        return Progress.Done;
    }

    /// <summary>
    /// New masters join through this node. Asking members that do not run yet would keep it busy.
    /// </summary>
    private static async Task<Progress?> WaitForOthersAsync(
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

    private static async Task RememberAsync(ClusterScope scope, string name)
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
