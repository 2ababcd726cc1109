namespace Masterplan.Activities.Etcd.Backups;

[Activity("Masterplan", "etcd", "Ends the control planes and etcd members of all masters "
    + "at once, and replaces etcd's data with the staged data. The old data is kept until the next restore.", DisplayName = "Restore etcd")]
public sealed class RestoreEtcd : ClusterActivity, IPreviewed
{
    private static readonly string[] ControlPlane =
        [StaticPods.ControllerManager, StaticPods.Scheduler, StaticPods.ApiServer, StaticPods.Etcd];

    [Input(DisplayName = "Node", Description = "Retired: limits the step to one master.", IsBrowsable = false)]
    public Input<string> Node { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var masters = scope.NamedOrAll(Node, scope.Plan.Masters);
        if (HoldCancel(scope) is { } holding)
            return holding;
        if (Node is null && SafePoint.IsAwaited(scope.Context) && await TryTurnBackAsync(scope))
            return Progress.NotYet("The restore is cancelled, and etcd keeps its data");
        // Data must not move while a member or an API server uses it.
        if (await scope.OnEachAsync(masters, node => StopAsync(scope, node)) is { IsDone: false } stopping)
            return stopping;
        await scope.OnEachAsync(masters, node => SwapAsync(scope, node));
        scope.Secrets.SaveEncryptionKeys(scope.Cluster, EncryptionKey.Revive(scope.Secrets.EncryptionKeys(scope.Cluster)));
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var masters = scope.NamedOrAll(Node, scope.Plan.Masters);
        foreach (var master in masters)
        {
            await scope.ListAsync([.. EtcdCluster.All.Select(etcd => Swap(master.Name, etcd))]);
            await TakeOutOfServiceAsync(scope, master.Name);
        }

        scope.Secrets.SaveEncryptionKeys(scope.Cluster, EncryptionKey.Revive(scope.Secrets.EncryptionKeys(scope.Cluster)));
        await scope.OnEachAsync(masters.Where(master => !scope.IsAssumed(master.Name)), async node =>
        {
            await StopAsync(scope, node);
            await scope.RestartAsync(node, [NodeUnits.InfraEtcd]);
            return null;
        });
    }

    /// <summary>The hold ends when the run releases the disruption lock, after the control plane is healthy.</summary>
    internal static Progress? HoldCancel(ClusterScope scope) => SafePoint.Leave(scope.Context,
        "A restore must not leave etcd's data half replaced, or the control plane stopped.", "The control plane is about to stop");

    /// <summary>Starts the control plane with its own data. False if data was replaced already, or no master has any.</summary>
    private static async Task<bool> TryTurnBackAsync(ClusterScope scope)
    {
        var changes = await scope.Context.GetRequiredService<ChangeLog>().ListAsync(scope.Run, scope.CancellationToken);
        var swaps = scope.Plan.Masters.SelectMany(master => EtcdCluster.All.Select(etcd => Swap(master.Name, etcd).What));
        if (swaps.Any(swap => changes.Any(change => change.EndsWith(swap, StringComparison.Ordinal))))
            return false;
        var inService = await JoinEtcd.InServiceAsync(scope, except: "");
        if (inService.Count == 0)
            return false;
        foreach (var master in inService.Keys)
            await StartAgainAsync(scope, master);
        SafePoint.Reach(scope.Context);
        return true;
    }

    /// <summary>A master that does not answer may be the reason for the cancel, so it must not delay it.</summary>
    private static async Task StartAgainAsync(ClusterScope scope, string master)
    {
        try
        {
            var manifests = (await scope.ConfigurationAsync(master)).StaticPods
                .Where(pod => ControlPlane.Contains(pod.Name)).Select(pod => pod.Manifest).ToList();
            await using var node = await scope.OpenAsync(master);
            await node.MustRunAsync(scope.CancellationToken, "systemctl", "enable", "--no-reload", NodeUnits.InfraEtcd);
            await scope.RestartAsync(node, await node.InactiveAsync([NodeUnits.InfraEtcd], scope.CancellationToken));
            var found = await node.InspectAsync([.. manifests.Select(manifest => manifest.Path)], scope.CancellationToken);
            await scope.UploadAsync(node, [.. manifests.Where(manifest => !found.ContainsKey(manifest.Path))]);
        }
        catch (NodeException exception)
        {
            scope.Context.AddExecutionLogEntry("Warning", $"The control plane of '{master}' was not started again: {exception.Message}");
        }
    }

    private static Change Swap(string master, EtcdCluster etcd) => new(ChangeKind.File, $"{master}: {etcd.DataFolder}");

    /// <summary>All masters stop together, so they also start etcd together again.</summary>
    internal static Task TakeOutOfServiceAsync(ClusterScope scope, string master) =>
        scope.RememberAsync(master, row => (row.ConfiguredAt, row.EtcdJoins) = (null, null));

    private static async Task<Progress?> SwapAsync(ClusterScope scope, INode node)
    {
        foreach (var data in EtcdCluster.All.Select(etcd => new RestoredData(node, etcd, scope.Run, scope.CancellationToken)))
        {
            if (await data.IsDoneAsync())
                continue;
            // The change is recorded first. Without that record, a cancel relies on the master being in service.
            await scope.ChangeAsync([Swap(node.Name, data.Etcd)], async () =>
            {
                await TakeOutOfServiceAsync(scope, node.Name);
                await data.SwapAsync();
            });
        }

        return null;
    }

    internal static async Task<Progress?> StopAsync(ClusterScope scope, INode node)
    {
        if ((await node.InactiveAsync([NodeUnits.InfraEtcd], scope.CancellationToken)).Count == 0)
            await scope.ChangeAsync(
                [new(ChangeKind.Restart, $"{node.Name}: {NodeUnits.InfraEtcd} stopped")],
                async () =>
                {
                    await node.MustRunAsync(scope.CancellationToken, "systemctl", "disable", "--now", "--no-block", "--no-reload",
                        NodeUnits.InfraEtcd);
                    await node.MustRunAsync(scope.CancellationToken, "systemctl", "kill", "--signal=SIGKILL", NodeUnits.InfraEtcd);
                });
        if (await StaticPodChange.EndAsync(scope, node, ControlPlane) is { } stopping)
            return stopping;
        var state = (await node.RunAsync(new("systemctl", "is-active", NodeUnits.InfraEtcd), scope.CancellationToken)).Output.Trim();
        return state is "inactive" or "failed" ? null : Progress.NotYet($"infra-etcd on '{node.Name}' is {state}");
    }
}

/// <summary>The new data is built beside the data in use. Marker files show a repeat how far the run came.</summary>
internal sealed class RestoredData(INode node, EtcdCluster etcd, string run, CancellationToken cancellationToken)
{
    private NodeFile Staged { get; } = TextFile.Secret($"{etcd.DataFolder}.staged", $"{run}\n");

    private NodeFile Done { get; } = TextFile.Secret($"{etcd.DataFolder}.restored", $"{run}\n");

    private string Before { get; } = $"{etcd.DataFolder}.before-{run}";

    /// <summary>A master that a restore has ever reached has one of these files.</summary>
    public static IReadOnlyList<string> Marks { get; } =
        [.. EtcdCluster.All.SelectMany(etcd => new[] { $"{etcd.DataFolder}.staged", $"{etcd.DataFolder}.restored" })];

    public EtcdCluster Etcd => etcd;

    public string Fresh { get; } = $"{etcd.DataFolder}.new";

    public Task<bool> IsStagedAsync() => HasAsync(Staged);

    public Task MarkStagedAsync() => node.UploadAsync([Staged], cancellationToken);

    public Task<bool> IsDoneAsync() => HasAsync(Done);

    /// <summary>The run whose staged data waits beside the data in use, or null.</summary>
    public static async Task<string?> WaitingRunAsync(INode node, EtcdCluster etcd, CancellationToken cancellationToken)
    {
        var data = new RestoredData(node, etcd, "", cancellationToken);
        var beside = await data.BesideAsync();
        if (!beside.Contains(data.Fresh) || !beside.Contains(data.Staged.Path))
            return null;
        return Encoding.UTF8.GetString(await node.ReadAsync(data.Staged.Path, 0, 256, cancellationToken)).Trim();
    }

    public async Task<bool> HasBegunAsync() => await IsDoneAsync() || (await BesideAsync()).Contains(Before);

    public async Task SwapAsync()
    {
        if (!await IsStagedAsync())
            throw new NodeException($"Node '{node.Name}' has no staged data for its {etcd.Id}-etcd "
                + "member: the step that stages it was skipped. Cancel this run, then run the restore again.", isTransient: false);
        var beside = await BesideAsync();
        // If the staged data is gone, an earlier attempt has moved it.
        if (beside.Contains(Fresh))
        {
            await SetAsideAsync(beside);
            await node.MustRunAsync(cancellationToken, "mv", "-T", Fresh, etcd.DataFolder);
        }

        await node.UploadAsync([Done], cancellationToken);
        await node.DeleteAsync([Staged.Path], cancellationToken);
    }

    private async Task<List<string>> BesideAsync()
    {
        var folder = Path.GetDirectoryName(etcd.DataFolder)!;
        var names = (await node.MustRunAsync(cancellationToken, "ls", "-1", folder)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. names.Select(name => $"{folder}/{name}")];
    }

    private async Task SetAsideAsync(IReadOnlyCollection<string> beside)
    {
        if (!beside.Contains(etcd.DataFolder))
            return;
        var older = beside.Where(path => path.StartsWith($"{etcd.DataFolder}.before-", StringComparison.Ordinal)).ToList();
        if (older.Count > 0)
            await node.MustRunAsync(cancellationToken, ["rm", "-rf", .. older]);
        await node.MustRunAsync(cancellationToken, "mv", "-T", etcd.DataFolder, Before);
    }

    private async Task<bool> HasAsync(NodeFile mark) =>
        (await node.InspectAsync([mark.Path], cancellationToken)).GetValueOrDefault(mark.Path) == mark.Fact;
}
