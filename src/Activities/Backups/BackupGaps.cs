using System.Collections.Concurrent;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>The parts of backups that the records have, and the cloud or the bucket does not.</summary>
internal sealed record BackupGaps
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    public HashSet<Guid> Snapshots { get; init; } = [];

    /// <summary>By backup: a sentence about its missing or damaged copy.</summary>
    public Dictionary<string, string> Copies { get; init; } = [];

    /// <summary>Sentences about the places that did not answer.</summary>
    public List<string> Unchecked { get; init; } = [];

    /// <summary>
    /// Looks for the snapshots of the first backups, and for the bucket's copies of the second.
    /// </summary>
    public static async Task<BackupGaps> ReadAsync(
        ClusterScope scope, IEnumerable<EtcdBackup> backups, IReadOnlyList<EtcdBackup> copied)
    {
        var ofCopies = Patience + TimeSpan.FromSeconds(copied.Count / 10);
        var snapshots =
            Observed.ReadAsync(scope, "The snapshots", Patience, own => SnapshotsAsync(own, backups));
        var copies = await Observed.ReadAsync(scope, "The bucket", ofCopies, own => CopiesAsync(own, copied));
        var (missing, failure) = await snapshots;
        return new()
        {
            Snapshots = missing ?? [],
            Copies = copies.Value ?? [],
            Unchecked = [.. new[] { failure, copies.Failure }.OfType<string>()],
        };
    }

    public EtcdBackup Correct(EtcdBackup backup)
    {
        var volumes = backup.Volumes?.Select(Correct).ToList();
        return backup with
        {
            Snapshots = VolumeBackup.Attach(volumes, backup.Snapshots),
            Warnings = Copies.TryGetValue(backup.Id, out var copy) ? [copy, .. Unchecked] : Unchecked,
        };
    }

    private SavedVolume Correct(SavedVolume volume) => volume.Snapshot is { } id && Snapshots.Contains(id)
        ? new(volume.Claim, Snapshot: null, "Exoscale no longer has its snapshot.")
        : volume;

    private static async Task<HashSet<Guid>> SnapshotsAsync(
        ClusterScope scope, IEnumerable<EtcdBackup> backups)
    {
        var recorded = backups.SelectMany(backup => backup.Volumes ?? [])
            .Select(volume => volume.Snapshot)
            .OfType<Guid>()
            .ToHashSet();
        if (recorded.Count == 0)
            return [];

        RequireCloud(scope);
        var all = await CloudLists.SnapshotsAsync(scope, recorded);
        var usable = BackupSnapshot.Among(scope.Plan, all).Where(snapshot => snapshot.IsReady);
        return [.. recorded.Except(usable.Select(snapshot => snapshot.InCloud.Id))];
    }

    private static async Task<Dictionary<string, string>> CopiesAsync(
        ClusterScope scope, IReadOnlyList<EtcdBackup> backups)
    {
        if (backups.Count == 0 || scope.Plan.Spec.Backup.Bucket.Length == 0)
            return [];

        var address = BucketAddress.Of(scope.Plan.Spec, RequireCloud(scope).IsRehearsal)!;
        using var bucket = Bucket.Open(address, scope.Service<IServiceProvider>());
        var gaps = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        var options =
            new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = scope.CancellationToken };
        await Parallel.ForEachAsync(backups, options, async (backup, token) =>
        {
            try
            {
                if (!await scope.Service<BackupCopies>().HasAsync(bucket, backup, token))
                    gaps[backup.Id] = $"Bucket '{address}' has no copy of backup {backup.Id}.";
            }
            catch (MasterplanException damage) when (damage is SecretException or NewerCopyException)
            {
                gaps[backup.Id] = damage.Message;
            }
        });
        return new(gaps);
    }

    private static IClouds RequireCloud(ClusterScope scope) =>
        scope.FindService<IClouds>() ?? throw new NotYetException("This command has no cloud to ask");
}
