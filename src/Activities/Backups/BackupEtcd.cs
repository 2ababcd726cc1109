using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Backups;

[Activity("Masterplan", "etcd",
    "Takes a snapshot of both etcd clusters and stores it outside the cluster. "
    + "Then takes snapshots of the volumes that the spec chooses. "
    + "Deletes the backups that the spec does not keep, unless it is part of another operation.",
    DisplayName = "Back up etcd")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class BackupEtcd : ClusterActivity, IPreviewed, IMayFail
{
    internal const string Effect = "A backup is taken.";

    private static readonly StepProperty<string> TakenProperty = new("Taken");

    public BackupEtcd() => AttemptTimeout = new(VolumeBackup.AttemptTimeout);

    [Input(
        Category = "Retry",
        DisplayName = "Attempt timeout",
        Description = "How long one attempt may take. It includes the snapshots of volumes.",
        DefaultValue = "01:00:00")]
    public new Input<TimeSpan> AttemptTimeout
    {
        get => base.AttemptTimeout;
        set => base.AttemptTimeout = value;
    }

    [Input(
        DisplayName = "Before restore",
        Description = "The backup contains what a restore is about to replace. "
            + "It replaces no older backup and does not count as the newest.",
        DefaultValue = false)]
    public Input<bool> BeforeRestore { get; set; } = new(false);

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    /// <summary>An operation takes it besides its work.</summary>
    internal bool IsSafeguard { get; init; }

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (await IsUnwantedAsync(scope))
            return Progress.Skipped;

        var taken = scope.Context.Get(TakenProperty);
        var runs = await scope.ActiveRunsAsync();

        // These do not wait for a scheduled backup, which may be retrying because the masters are lost.
        var other = runs.FirstOrDefault(run =>
            run.Id != scope.Run && run.Footprint.Reach is Reach.Alone or Reach.Final);
        if (other is not null)
        {
            var missed = taken is null ? "No backup was taken" : "The volumes were left out";
            var warning = $"{missed}, because run '{other.Id}' of '{other.Workflow}' began.";
            scope.Context.AddExecutionLogEntry("Warning", warning);
            return Progress.Done;
        }

        if (taken is null)
            return await SaveEtcdAsync(scope, runs);

        return await VolumeBackup.FinishAsync(scope, taken);
    }

    /// <summary>A restore or a recovery must not make its half-built cluster the newest backup.</summary>
    private async Task<bool> IsUnwantedAsync(ClusterScope scope) =>
        IsSafeguard && (scope.Plan.Spec.Backup.EveryHours == 0 || (await scope.FootprintAsync()).Reach == Reach.Alone);

    private async Task<Progress> SaveEtcdAsync(ClusterScope scope, IReadOnlyList<ActiveRun> runs)
    {
        // Backups of different workflows run side by side. A fixed file for each leaves no pile of files after crashes.
        var own = runs.FirstOrDefault(run => run.Id == scope.Run && run.IsBackup);
        var suffix = own is null ? "" : $".{own.Workflow}";

        // Nobody attends a scheduled backup, so one master's lasting fault must not suspend it.
        var isBeforeRestore = scope.Context.Get(BeforeRestore);
        try
        {
            if (await TakeAsync(scope, suffix, isBeforeRestore, triesAll: scope.Context.Get(MayFail)) is { } id)
                return ContinueWithVolumes(scope.Context, id);
        }
        catch (SecretException fault) when (own is { Footprint.IsInBackground: true })
        {
            // Each firing would leave another suspended run. The overdue backup raises the alert.
            scope.Warn(fault.Message);
        }
        catch (EtcdException) when (isBeforeRestore)
        {
            var survivors = await SurvivingData.FindAsync(scope, scope.Plan.Masters.Select(master => master.Name));
            if (survivors is null)
                scope.Warn("No snapshot was taken before the restore, because no master has data.");
            else
                await survivors.StoreAsync(isBeforeRestore: true);
        }

        return Progress.Done;
    }

    /// <summary>The wait stores a checkpoint, so that a crash does not repeat the part of etcd.</summary>
    private static Progress ContinueWithVolumes(ActivityExecutionContext context, string id)
    {
        context.Set(TakenProperty, id);
        RenewDeadline(context);
        return Progress.NotYet("etcd is saved. Snapshots of the volumes are being taken", TimeSpan.Zero);
    }

    /// <summary>Returns the backup's id if <see cref="VolumeBackup.FinishAsync"/> must follow.</summary>
    internal static async Task<string?> TakeAsync(
        ClusterScope scope, string suffix, bool isBeforeRestore, bool triesAll)
    {
        await scope.CheckRecordsAsync();
        var isInterim = await IsInterimAsync(scope);
        var volumes = isBeforeRestore || isInterim ? null : await VolumeBackup.BeginAsync(scope);
        var backups = scope.Context.GetRequiredService<EtcdBackups>();
        var cluster = await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken);
        var version = cluster!.Version;
        var id = await backups.BeginAsync(
            scope.Cluster, scope.Run, version, isBeforeRestore, isInterim, scope.CancellationToken);

        var snapshots = new List<EtcdSnapshot>();
        foreach (var etcd in EtcdCluster.All)
            snapshots.Add(await TakeAsync(scope, id, etcd, etcd.SnapshotFile + suffix, triesAll));

        if (!isBeforeRestore)
            snapshots = await CheckKeysAsync(scope, snapshots);

        snapshots = VolumeBackup.Attach(volumes, await ClaimedVolumes.NoteAsync(scope, snapshots));
        await backups.CompleteAsync(scope.Cluster, id, snapshots, scope.CancellationToken);
        if (!isBeforeRestore && await BackupLosses.MayPruneAsync(scope))
        {
            var inUse = await BackupUses.ListAsync(scope);
            var expired = await backups.PruneAsync(scope.Cluster, scope.Plan.Spec.Backup, inUse, scope.CancellationToken);
            scope.Context.JournalData["Deleted"] = string.Join(", ", expired);
        }

        scope.Context.JournalData["Backup"] = id;
        scope.Context.JournalData["Snapshots"] = string.Join("; ", snapshots.Select(Describe));
        return volumes is null ? null : id;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (await IsUnwantedAsync(scope))
            return;

        await scope.DescribeAsync(Effect);
        if (scope.Context.Get(BeforeRestore))
            return;

        if (await BackupLosses.MayPruneAsync(scope))
            await BackupLosses.ListInDatabaseAsync(scope);
        await VolumeBackup.PreviewAsync(scope);
    }

    private static async Task<bool> IsInterimAsync(ClusterScope scope)
    {
        var spec = scope.Plan.Spec.Backup;
        if (spec.EveryMinutes == 0 || !(await scope.FootprintAsync()).IsInBackground)
            return false;

        // The full backup of an interrupted attempt lacks its volumes.
        var all = await scope.Service<EtcdBackups>().ListAsync(scope.Cluster, scope.CancellationToken);
        var earlier = all.Where(backup => backup.Run != scope.Run);
        return BackupPace.Due(spec, earlier, scope.Clock.GetUtcNow()) != DueBackup.Full;
    }

    private static async Task<List<EtcdSnapshot>> CheckKeysAsync(
        ClusterScope scope, List<EtcdSnapshot> snapshots)
    {
        // The masters before the snapshot's own have just failed, so they are asked last.
        var masters =
            (await scope.HeldAsync()).MasterAddresses(scope.Plan).Select(master => master.Key).ToList();
        var inOrder = masters.SkipWhile(master => master != snapshots[^1].Master).Union(masters);
        if (await BackupKeys.ConfirmAsync(scope, [.. inOrder]))
            return snapshots.ConvertAll(snapshot => snapshot with { HasUncheckedKeys = false });

        scope.Warn(
            "No master shows its encryption keys, so this backup may lack one. The last checked backup stays.");
        return snapshots;
    }

    private static string Describe(EtcdSnapshot snapshot) =>
        $"{snapshot.Etcd}-etcd: {snapshot.Keys} keys at revision {snapshot.Revision}, {snapshot.Size} bytes, from {snapshot.Master}";

    /// <summary>Skips a member that is cut off from the others: it may be behind them.</summary>
    private static async Task<EtcdSnapshot> TakeAsync(
        ClusterScope scope, string id, EtcdCluster etcd, string file, bool triesAll)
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
                {
                    await member.SaveSnapshotAsync(file, scope.CancellationToken);
                    var snapshot = await SnapshotFile.ReadAsync(node, etcd, file, scope.CancellationToken);
                    return await snapshot.StoreAsync(scope, node, id);
                }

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
}
