using Masterplan.Activities.Etcd;
using Masterplan.Activities.Masters;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Nodes",
    "Brings a node's files, units and static pods in line with the plan, and restarts only what changed.",
    DisplayName = "Configure node")]
public sealed class ConfigureNode : NodeActivity, IPreviewed, IOnlyChanges
{
    private const string IsQueued = nameof(IsQueued);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        if (scope.Context.GetProperty<bool>(IsQueued) && new RestartQueue(scope).WaitForPlace(name) is { } queued)
            return WaitInQueue(scope, queued);

        await using var node = await scope.OpenAsync(name);
        var (desired, changes) = await CompareAsync(scope, node);
        var memory = await scope.NodeAsync(name);
        var change = new MasterChange(scope, name);
        var isInService = memory.ConfiguredAt is not null;
        if (isInService && (Disrupts(scope.Plan.Node(name), changes) || await change.HasTurnAsync()))
            return await ChangeInTurnAsync(scope, node, desired, changes);
        if (isInService && scope.Plan.Node(name).Role == NodeRole.Worker)
            return await ChangeWorkerAsync(scope, node, desired, changes);

        await ApplyAsync(scope, node, desired, changes);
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
        var memory = await scope.NodeAsync(name);

        await ApplyAsync(scope, node, desired, changes);
        if (memory.ConfiguredAt is not null && Disrupts(scope.Plan.Node(name), changes))
            await new MasterChange(scope, name).ReplaceAsync(node, desired.StaticPods);
        else if (memory.ConfiguredAt is not null)
            await RestartPodsAsync(scope, node, desired, changes);
        else
            await WriteAsync(scope, node, changes.StaticPods);

        // The API of a new cluster stays empty for the rest of the preview.
        if (!await scope.StartsEmptyAsync())
            await RememberAsync(scope, name);
    }

    private static async Task<(NodeConfiguration Desired, NodeChanges Changes)> CompareAsync(
        ClusterScope scope, INode node)
    {
        var desired = await scope.ConfigurationAsync(node.Name);
        string[] paths = [.. desired.Paths, SettingsInventory.Path, SettingsFiles.BaseSysctls];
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
        changes = await new HaproxyChange(scope, node, desired).ReloadAsync(changes);
        var queue = new RestartQueue(scope);
        var restarts = RestartQueue.IsNeededFor(changes);
        if (restarts && await queue.EnterAsync(node) is { } queued)
            return WaitInQueue(scope, queued);

        scope.Context.SetProperty(IsQueued, false);
        await ApplyAsync(scope, node, desired, changes);
        await RememberAsync(scope, node.Name);
        if (await RestartPodsAsync(scope, node, desired, changes) is { } replacing)
            return replacing;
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

    private static async Task<Progress?> RestartPodsAsync(
        ClusterScope scope, INode node, NodeConfiguration desired, NodeChanges changes)
    {
        var others = changes.StaticPods.Where(pod => pod != desired.Haproxy);
        await StaticPodChange.StartAsync(scope, node, [.. others]);
        return await new HaproxyChange(scope, node, desired).RestartAsync(changes);
    }

    private static bool HasOtherContent(NodeFile file, Dictionary<string, FileFact> found) =>
        found.TryGetValue(file.Path, out var fact) && fact.Sha256 != file.Fact.Sha256;

    private static bool Disrupts(PlannedNode node, NodeChanges changes) =>
        node.Role == NodeRole.Master && (changes.StaticPods.Count > 0 || RestartsEtcd(changes));

    /// <summary>
    /// Static pods change in the order of <see cref="RankOf"/>, and only while every etcd member is healthy.
    /// </summary>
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

        if (await LastApiServer.ObstacleAsync(scope, node, changes.StaticPods) is { } needed)
        {
            await change.EndTurnAsync();
            return needed;
        }

        return await AdvanceAsync(scope, change, node, desired, changes);
    }

    private static async Task<Progress> AdvanceAsync(
        ClusterScope scope, MasterChange change, INode node, NodeConfiguration desired, NodeChanges changes)
    {
        // Files must exist before pods restart, and infra-etcd must run again before a pod stops.
        await ApplyAsync(scope, node, desired, changes);
        if (RestartsEtcd(changes))
            return Progress.NotYet($"infra-etcd on '{node.Name}' is restarting");

        foreach (var pods in desired.StaticPods.OrderBy(RankOf).GroupBy(RankOf))
        {
            if (await change.AdvanceAsync(node, [.. pods]) is { } waiting)
                return waiting;
        }

        await RememberAsync(scope, node.Name);
        await change.EndTurnAsync();
        return Progress.Done;
    }

    /// <summary>
    /// kube-proxy empties the chain of an API server that stops. A new kube-proxy would take that chain
    /// for complete (kubernetes/kubernetes#130119), so it has to start before.
    /// </summary>
    private static int RankOf(StaticPod pod) => pod.Name switch
    {
        StaticPods.Etcd => 0,
        StaticPods.KubeProxy => 1,
        StaticPods.ApiServer => 2,
        _ => 3,
    };

    /// <summary>
    /// New masters join through this node. Asking members that do not run yet would keep it busy.
    /// </summary>
    private static async Task<Progress?> WaitForOthersAsync(
        ClusterScope scope, MasterChange change, INode node)
    {
        var others = await JoinEtcd.InServiceAsync(scope, node.Name);
        if (others.Count < scope.Plan.Masters.Count - 1)
            return Progress.NotYet(
                $"Node '{node.Name}' waits to be changed until all other masters are configured");

        return await change.WaitForEtcdAsync(node);
    }

    /// <summary>
    /// Starting a stopped member again takes nothing away, and may be what makes etcd healthy.
    /// </summary>
    private static async Task<bool> TakesAwayAsync(ClusterScope scope, INode node, NodeChanges changes)
    {
        if (RestartsEtcd(changes))
        {
            var state = await node.RunAsync(
                new(["systemctl", "is-active", NodeUnits.InfraEtcd]), scope.CancellationToken);
            return state.Output.Trim() == "active";
        }

        if (changes.StaticPods is not [var pod, ..])
            return false;
        if (pod.Name == StaticPods.Etcd && !await RunsEtcdAsync(scope, node))
            return false;

        var found = await node.InspectAsync([pod.Manifest.Path], scope.CancellationToken);
        return found.Count > 0;
    }

    /// <summary>A member that refuses clients may still vote, so only a closed peer port counts.</summary>
    private static async Task<bool> RunsEtcdAsync(ClusterScope scope, INode node)
    {
        var listening = await node.MustRunAsync(scope.CancellationToken, "ss", "-Hltnp");
        return ListeningPort.Find(listening, [EtcdCluster.Kubernetes.PeerPort]) is not null;
    }

    private static bool RestartsEtcd(NodeChanges changes) =>
        changes.Units.Any(unit => unit.Name == NodeUnits.InfraEtcd);

    private static async Task ApplyAsync(
        ClusterScope scope, INode node, NodeConfiguration desired, NodeChanges changes)
    {
        await WriteAndRestartAsync(scope, node, desired, changes);
        if (changes.HasInventory)
            await SettingsInventory.FinishAsync(scope, node, desired);
    }

    /// <summary>Changes files and units, but no static pod.</summary>
    internal static async Task WriteAndRestartAsync(
        ClusterScope scope, INode node, NodeConfiguration desired, NodeChanges changes)
    {
        changes = await new HaproxyChange(scope, node, desired).ReloadAsync(changes);
        if (changes.HasInventory)
            await SettingsInventory.BeginAsync(scope, node, desired);

        var units = changes.Units.Select(unit => unit.File).ToList();
        if (units.Count > 0)
            await node.UploadAsync(
                [.. changes.Units.Select(unit => unit.RestartDue)], scope.CancellationToken);
        await scope.UploadAsync(node, [.. changes.Files, .. units]);
        if (units.Count > 0)
            await node.MustRunAsync(scope.CancellationToken, "systemctl", "daemon-reload");

        var names = desired.Units.Select(unit => unit.Name).ToList();
        var disabled = await node.DisabledAsync(names, scope.CancellationToken);
        if (disabled.Count > 0)
            await node.MustRunAsync(
                scope.CancellationToken, ["systemctl", "enable", "--no-reload", .. disabled]);

        var stopped = units.Count < names.Count
            ? await node.StoppedAsync(names, scope.CancellationToken)
            : [];
        var toRestart = changes.Units.Select(unit => unit.Name).Union(stopped).OrderBy(names.IndexOf);
        await scope.RestartAsync(node, [.. toRestart]);
        if (units.Count > 0)
            await node.DeleteAsync(
                [.. changes.Units.Select(unit => unit.RestartDue.Path)], scope.CancellationToken);

        var stray = await node.StrayPathsAsync(desired, scope.CancellationToken);
        await scope.RemoveAsync(node, stray);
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
