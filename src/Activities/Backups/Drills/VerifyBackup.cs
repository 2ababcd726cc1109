using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

[Activity("Masterplan", "Drills", "Restores a backup into a throw-away etcd and API server on a master, and reads every object. "
    + "Takes the bucket's copy if there is one. The cluster is not changed.", DisplayName = "Verify backup")]
public sealed class VerifyBackup : DrillActivity, IPreviewed
{
    [Input(DisplayName = "Backup", Description = "The backup's id; empty takes the newest.")]
    public Input<string> Backup { get; set; } = new("");

    private protected override DrillKind Kind => DrillKind.Drill;

    private protected override async Task<DrillReport> AddToAsync(DrillReport report, ClusterScope scope)
    {
        var began = scope.Clock.GetTimestamp();
        var id = scope.Context.Get(Backup) is { Length: > 0 } named ? named : EtcdBackups.Latest;
        var backup = await scope.Service<EtcdBackups>().FindAsync(scope.Cluster, id, scope.CancellationToken);
        BackupUses.Reserve(scope, backup.Id);
        using var source = new BackupSource(scope, backup);
        try
        {
            await source.ChooseAsync();
            var reading = await ReadAsync(scope, backup, source);
            report = report with
            {
                Versions = [reading.Version],
                Objects = reading.Readable,
                Keys = reading.Keys,
                Findings = DrillReport.Shorten(reading.Faults()),
                Unchecked = DrillReport.Shorten(reading.Unchecked),
            };
        }
        catch (MasterplanException exception) when (!exception.IsTransient)
        {
            report = report with { Error = exception.Message };
        }

        if (report.HasPassed)
            await source.MarkProvenAsync();

        await ReportVolumesAsync(scope, backup);
        var seconds = Math.Round(scope.Clock.GetElapsedTime(began).TotalSeconds, 1);
        return report with { Backup = backup.Id, Bucket = source.Bucket?.ToString(), Seconds = seconds };
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeAsync("A backup is restored into a throw-away etcd on a master, and read.");

    private static async Task ReportVolumesAsync(ClusterScope scope, EtcdBackup backup)
    {
        var gaps = await BackupGaps.ReadAsync(scope, [backup], copied: []);
        SavedVolume.GapsOf(gaps.Correct(backup)).ForEach(scope.Warn);
        gaps.Unchecked.ForEach(scope.Warn);
    }

    private static async Task<Reading> ReadAsync(ClusterScope scope, EtcdBackup backup, BackupSource source)
    {
        await using var copy = await ClusterCopy.OpenAsync(scope, backup.Snapshots.Max(snapshot => snapshot.Size));
        // The Kubernetes data comes last, and stays for the API server.
        foreach (var etcd in EtcdCluster.All)
            await copy.RestoreAsync(backup, etcd, part => source.ReadAsync(etcd, part));
        return await copy.ReadAsync(version: null, ReadingDepth.Names);
    }
}

/// <summary>The copy of a backup that a drill restores. The bucket's is the one that is left after a disaster.</summary>
internal sealed class BackupSource(ClusterScope scope, EtcdBackup backup) : IDisposable
{
    /// <summary>Null for the copy in the database.</summary>
    public Bucket? Bucket { get; private set; }

    public async Task ChooseAsync()
    {
        if (BucketAddress.Of(scope.Plan.Spec, scope.Service<IClouds>().IsRehearsal) is not { } address)
            return;
        var why = $"Bucket '{address}' does not have backup '{backup.Id}'.";
        try
        {
            Bucket = Bucket.Open(address, scope.Service<IServiceProvider>());
            if (await scope.Service<BackupCopies>().HasAsync(Bucket, backup, scope.CancellationToken))
                return;
        }
        catch (BucketException exception)
        {
            why = exception.Message;
        }

        Dispose();
        Bucket = null;
        scope.Warn($"The restore test takes the copy in Masterplan's database, not the bucket's. {why}");
    }

    public async Task<byte[]> ReadAsync(EtcdCluster etcd, int part) => Bucket is null
        ? scope.Service<EtcdBackups>().Read(backup, etcd, part)
        : await scope.Service<BackupCopies>().ReadPartAsync(Bucket, backup, etcd, part, scope.CancellationToken);

    public async Task MarkProvenAsync()
    {
        if (Bucket is null)
            return;

        try
        {
            var encrypted = scope.Service<BackupCopies>().Encrypted(Bucket);
            await BackupCopies.MarkProvenAsync(encrypted, backup, scope.CancellationToken);
        }
        catch (BucketException fault)
        {
            scope.Warn($"The copy is not marked as proven until the next backup. {fault.Message}");
        }
    }

    public void Dispose() => Bucket?.Dispose();
}
