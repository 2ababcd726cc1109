namespace Masterplan.Activities.Etcd.Backups;

[Activity("Masterplan", "etcd",
    "Ends the control planes and etcd members of all masters at once, and replaces etcd's data with the staged data. "
    + "The old data is kept until the next restore.",
    DisplayName = "Restore etcd")]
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
        var stopping = await scope.OnEachAsync(masters, node => StopAsync(scope, node));
        if (stopping is { IsDone: false })
            return stopping;

        await scope.OnEachAsync(masters, node => SwapAsync(scope, node));
        ReviveEncryptionKeys(scope);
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

        ReviveEncryptionKeys(scope);

        var existing = masters.Where(master => !scope.IsAssumed(master.Name));
        await scope.OnEachAsync(existing, async node =>
        {
            await StopAsync(scope, node);
            await scope.RestartAsync(node, [NodeUnits.InfraEtcd]);
            return null;
        });
    }

    /// <summary>The hold ends when the run releases the disruption lock, after the control plane is healthy.</summary>
    internal static Progress? HoldCancel(ClusterScope scope) => SafePoint.Leave(
        scope.Context,
        "A restore must not leave etcd's data half replaced, or the control plane stopped.",
        "The control plane is about to stop");

    private static void ReviveEncryptionKeys(ClusterScope scope)
    {
        var keys = scope.Secrets.EncryptionKeys(scope.Cluster);
        scope.Secrets.SaveEncryptionKeys(scope.Cluster, EncryptionKey.Revive(keys));
    }

    /// <summary>Starts the control plane with its own data. False if data was replaced already, or no master has any.</summary>
    private static async Task<bool> TryTurnBackAsync(ClusterScope scope)
    {
        var log = scope.Context.GetRequiredService<ChangeLog>();
        var changes = await log.ReadAsync(scope.Run, scope.CancellationToken);
        var swaps =
            from master in scope.Plan.Masters
            from etcd in EtcdCluster.All
            select Swap(master.Name, etcd).Data;
        if (changes.IntersectBy(swaps, change => change.Data).Any())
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
            var configuration = await scope.ConfigurationAsync(master);
            var manifests = configuration.StaticPods
                .Where(pod => ControlPlane.Contains(pod.Name))
                .Select(pod => pod.Manifest)
                .ToList();

            await using var node = await scope.OpenAsync(master);
            await node.MustRunAsync(scope.CancellationToken, "systemctl", "enable", "--no-reload", NodeUnits.InfraEtcd);
            var inactive = await node.InactiveAsync([NodeUnits.InfraEtcd], scope.CancellationToken);
            await scope.RestartAsync(node, inactive);

            var paths = manifests.ConvertAll(manifest => manifest.Path);
            var found = await node.InspectAsync(paths, scope.CancellationToken);
            var missing = manifests.FindAll(manifest => !found.ContainsKey(manifest.Path));
            await scope.UploadAsync(node, missing);
        }
        catch (NodeException exception)
        {
            var warning = $"The control plane of '{master}' was not started again: {exception.Message}";
            scope.Context.AddExecutionLogEntry("Warning", warning);
        }
    }

    private static Change Swap(string master, EtcdCluster etcd) =>
        Change.Of(Verbs.Write, Subjects.File, etcd.DataFolder, master);

    /// <summary>All masters stop together, so they also start etcd together again.</summary>
    internal static Task TakeOutOfServiceAsync(ClusterScope scope, string master) =>
        scope.RememberAsync(master, row => (row.ConfiguredAt, row.EtcdJoins) = (null, null));

    private static async Task<Progress?> SwapAsync(ClusterScope scope, INode node)
    {
        foreach (var etcd in EtcdCluster.All)
        {
            var data = new RestoredData(node, etcd, scope.Run, scope.CancellationToken);
            if (await data.IsDoneAsync())
                continue;

            // The change is recorded first. Without that record, a cancel relies on the master being in service.
            await scope.ChangeAsync([Swap(node.Name, etcd)], async () =>
            {
                await TakeOutOfServiceAsync(scope, node.Name);
                await data.SwapAsync();
            });
        }

        return null;
    }

    internal static async Task<Progress?> StopAsync(ClusterScope scope, INode node)
    {
        var inactive = await node.InactiveAsync([NodeUnits.InfraEtcd], scope.CancellationToken);
        if (inactive.Count == 0)
        {
            var stop = Change.Of(Verbs.Stop, Subjects.Unit, NodeUnits.InfraEtcd, node.Name);
            await scope.ChangeAsync([stop], () => KillInfraEtcdAsync(node, scope.CancellationToken));
        }

        if (await StaticPodChange.EndAsync(scope, node, ControlPlane) is { } stopping)
            return stopping;

        var result = await node.RunAsync(new("systemctl", "is-active", NodeUnits.InfraEtcd), scope.CancellationToken);
        var state = result.Output.Trim();
        if (state is "inactive" or "failed")
            return null;

        return Progress.NotYet($"infra-etcd on '{node.Name}' is {state}");
    }

    private static async Task KillInfraEtcdAsync(INode node, CancellationToken cancellationToken)
    {
        await node.MustRunAsync(
            cancellationToken, "systemctl", "disable", "--now", "--no-block", "--no-reload", NodeUnits.InfraEtcd);
        await node.MustRunAsync(cancellationToken, "systemctl", "kill", "--signal=SIGKILL", NodeUnits.InfraEtcd);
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

        var content = await node.ReadAsync(data.Staged.Path, 0, 256, cancellationToken);
        return Encoding.UTF8.GetString(content).Trim();
    }

    public async Task<bool> HasBegunAsync()
    {
        if (await IsDoneAsync())
            return true;

        var beside = await BesideAsync();
        return beside.Contains(Before);
    }

    public async Task SwapAsync()
    {
        if (!await IsStagedAsync())
        {
            throw new NodeException(
                $"Node '{node.Name}' has no staged data for its {etcd.Id}-etcd member: the step that stages it was skipped. "
                + "Cancel this run, then run the restore again.",
                isTransient: false);
        }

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
        var listing = await node.MustRunAsync(cancellationToken, "ls", "-1", folder);
        var names = listing.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. names.Select(name => $"{folder}/{name}")];
    }

    private async Task SetAsideAsync(IReadOnlyCollection<string> beside)
    {
        if (!beside.Contains(etcd.DataFolder))
            return;

        var prefix = $"{etcd.DataFolder}.before-";
        var older = beside.Where(path => path.StartsWith(prefix, StringComparison.Ordinal)).ToList();
        if (older.Count > 0)
            await node.MustRunAsync(cancellationToken, ["rm", "-rf", .. older]);

        await node.MustRunAsync(cancellationToken, "mv", "-T", etcd.DataFolder, Before);
    }

    private async Task<bool> HasAsync(NodeFile mark)
    {
        var found = await node.InspectAsync([mark.Path], cancellationToken);
        return found.GetValueOrDefault(mark.Path) == mark.Fact;
    }
}
