namespace Masterplan.Activities.Etcd.Backups;

[Activity("Masterplan", "etcd",
    "Takes a snapshot of both etcd clusters and stores it away from the nodes. "
    + "Deletes the oldest backups beyond the number that the spec keeps.",
    DisplayName = "Back up etcd")]
public sealed class BackupEtcd : ClusterActivity, IPreviewed
{
    internal const string Effect = "A backup is taken.";

    [Input(
        DisplayName = "Before restore",
        Description = "The backup contains what a restore is about to replace. "
            + "It replaces no older backup and does not count as the newest.",
        DefaultValue = false)]
    public Input<bool> BeforeRestore { get; set; } = new(false);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var runs = await scope.ActiveRunsAsync();

        // These two do not wait for a scheduled backup, which may be retrying because the masters are lost.
        var other = runs.FirstOrDefault(run =>
            run.Id != scope.Run && run.Workflow is WorkflowIds.Restore or WorkflowIds.Teardown);
        if (other is not null)
        {
            var warning = $"No backup was taken, because run '{other.Id}' of '{other.Workflow}' began.";
            scope.Context.AddExecutionLogEntry("Warning", warning);
            return Progress.Done;
        }

        // Backups of different workflows run side by side. A fixed file for each leaves no pile of files after crashes.
        var own = runs.FirstOrDefault(run => run.Id == scope.Run && run.IsBackup);
        var suffix = own is null ? "" : $".{own.Workflow}";

        // Nobody attends a scheduled backup, so one master's lasting fault must not suspend it.
        await TakeAsync(scope, suffix, scope.Context.Get(BeforeRestore), triesAll: scope.Context.Get(MayFail));
        return Progress.Done;
    }

    internal static async Task TakeAsync(ClusterScope scope, string suffix, bool isBeforeRestore, bool triesAll)
    {
        var backups = scope.Context.GetRequiredService<EtcdBackups>();
        var cluster = await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken);
        var version = cluster!.Version;
        var id = await backups.BeginAsync(scope.Cluster, scope.Run, version, isBeforeRestore, scope.CancellationToken);

        var snapshots = new List<EtcdSnapshot>();
        foreach (var etcd in EtcdCluster.All)
            snapshots.Add(await TakeAsync(scope, backups, id, etcd, etcd.SnapshotFile + suffix, triesAll));

        await backups.CompleteAsync(scope.Cluster, id, snapshots, scope.CancellationToken);
        if (!isBeforeRestore)
            await backups.PruneAsync(scope.Cluster, scope.Plan.Spec.Backup.Keep, scope.CancellationToken);

        scope.Context.JournalData["Backup"] = id;
        scope.Context.JournalData["Snapshots"] = string.Join("; ", snapshots.Select(Describe));
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.DescribeAsync(Effect);

    private static string Describe(EtcdSnapshot snapshot) =>
        $"{snapshot.Etcd}-etcd: {snapshot.Keys} keys at revision {snapshot.Revision}, {snapshot.Size} bytes, from {snapshot.Master}";

    /// <summary>Skips a member that is cut off from the others: it may be behind them.</summary>
    private static async Task<EtcdSnapshot> TakeAsync(
        ClusterScope scope, EtcdBackups backups, string id, EtcdCluster etcd, string file, bool triesAll)
    {
        var faults = new List<string>();
        var resources = await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken);
        foreach (var master in resources.MasterAddresses(scope.Plan))
        {
            try
            {
                await using var node = await scope.OpenAsync(master.Key);
                var member = new EtcdCtl(node, etcd, [master]);
                var observed = await member.ObserveAsync(scope.CancellationToken);
                if (observed.LinearizableRead)
                    return await TakeAsync(scope, backups, id, etcd, node, member, file);

                faults.Add($"the member on '{master.Key}' has no quorum");
            }
            catch (MasterplanException exception)
                when (exception is NodeException or EtcdException && (exception.IsTransient || triesAll))
            {
                faults.Add(exception.Message);
            }
        }

        var reasons = string.Join("; ", faults);
        throw new EtcdException($"No snapshot of {etcd.Id}-etcd could be taken: {reasons}", isTransient: true);
    }

    private static async Task<EtcdSnapshot> TakeAsync(
        ClusterScope scope, EtcdBackups backups, string id, EtcdCluster etcd, INode node, EtcdCtl member, string file)
    {
        await member.SaveSnapshotAsync(file, scope.CancellationToken);
        var statusJson = await node.MustRunAsync(
            scope.CancellationToken, $"{NodePaths.Binaries}/etcdutl", "snapshot", "status", file, "-w", "json");
        var status = JsonNode.Parse(statusJson)!;

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        long size = 0;
        for (var part = 0; ; part++)
        {
            var content = await node.ReadAsync(file, size, EtcdBackups.PartLength, scope.CancellationToken);
            hash.AppendData(content);
            size += content.Length;
            backups.Write(scope.Cluster, id, etcd, part, content);
            if (content.Length < EtcdBackups.PartLength)
                break;
        }

        var sha256 = Convert.ToHexStringLower(hash.GetHashAndReset());
        var facts = await node.InspectAsync([file], scope.CancellationToken);
        var found = facts.GetValueOrDefault(file)?.Sha256 ?? "no file";
        if (found != sha256)
        {
            throw new EtcdException(
                $"The snapshot of {etcd.Id}-etcd was damaged on its way from '{node.Name}': SHA-256 {sha256} here, {found} there",
                isTransient: true);
        }

        await node.DeleteAsync([file], scope.CancellationToken);

        var revision = status["revision"]!.GetValue<long>();
        var keys = status["totalKey"]!.GetValue<long>();
        return new(etcd.Id, node.Name, revision, keys, size, sha256);
    }
}
