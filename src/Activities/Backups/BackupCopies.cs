using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Activities.Backups;

// The manifest is written last and removed first, so a backup with a manifest is complete.
internal sealed class BackupCopies(
    IDbContextFactory<ClusterDatabase> databases,
    ISecretStore secrets,
    EtcdBackups backups,
    IDataProtector protector,
    TimeProvider clock)
{
    /// <summary>Each attempt to delete a copy downloads it first.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _refusedAt = new(StringComparer.Ordinal);

    internal RecordCopies Records { get; } = new(databases, secrets, clock);

    public async Task<IReadOnlyList<string>> UpdateAsync(
        Bucket bucket, string cluster, int keep, CancellationToken cancellationToken)
    {
        var copied = await AddAsync(Encrypted(bucket), cluster, cancellationToken);
        var onlyNewest = new BackupSpec { Keep = keep, KeepDaily = 0, KeepWeekly = 0 };
        await TryPruneAsync(Encrypted(bucket), cluster, onlyNewest, inUse: [], cancellationToken);
        return copied;
    }

    internal EncryptedBucket Encrypted(Bucket bucket) => new(bucket, protector);

    /// <summary>Uploads the objects that the bucket lacks, and returns their backups.</summary>
    internal async Task<List<string>> AddAsync(
        EncryptedBucket bucket, string cluster, CancellationToken token)
    {
        await Records.WriteAsync(bucket, cluster, token);
        var survey = await SurveyAsync(bucket, cluster, token);
        var proven = await backups.ProvenAsync(cluster, token);
        var copied = new List<string>();
        foreach (var backup in await backups.ListAsync(cluster, token))
        {
            if (await CopyAsync(bucket, survey, backup, token))
                copied.Add(backup.Id);
            if (backup.Id == proven)
                await MarkProvenAsync(bucket, backup, token);
        }

        return copied;
    }

    /// <summary>False if the bucket refuses deletions.</summary>
    internal async Task<bool> TryPruneAsync(
        EncryptedBucket bucket, string cluster, BackupSpec spec, IReadOnlyCollection<string> inUse, CancellationToken token)
    {
        var place = $"{bucket} {cluster}";
        if (clock.GetUtcNow() - _refusedAt.GetValueOrDefault(place) < PauseAfterRefusal)
            return false;

        var survey = await SurveyAsync(bucket, cluster, token);
        var retention = await backups.RetentionAsync(cluster, spec, inUse, token);

        // A backup displaces no copy until it has one itself.
        var copied = new List<EtcdBackup>();
        foreach (var backup in retention.Local)
        {
            if (await survey.HasAsync(backup.Id, CopySurvey.Manifest))
                copied.Add(backup);
        }

        if (await new CopyPruning(survey, retention with { Local = copied }).TryAsync())
            return true;

        _refusedAt[place] = clock.GetUtcNow();
        return false;
    }

    internal async Task<CopySurvey> SurveyAsync(
        EncryptedBucket bucket, string cluster, CancellationToken token)
    {
        await using var database = await databases.CreateDbContextAsync(token);
        var row =
            await database.Clusters.AsNoTracking().FirstOrDefaultAsync(row => row.Name == cluster, token)
            ?? throw new ConfigurationException($"Cluster '{cluster}'", "", "It is not known.");
        return await new CopySurvey(bucket, row, token).ReadAsync();
    }

    /// <summary>A host that takes over has no reports of drills.</summary>
    internal static async Task MarkProvenAsync(
        EncryptedBucket bucket, EtcdBackup backup, CancellationToken token)
    {
        var name = CopySurvey.NameOf(backup.Cluster, backup.Id, CopySurvey.Proof);
        if (await bucket.Plain.FindAsync(name, version: null, token) is null)
            await bucket.WriteAsync(name, Encoding.ASCII.GetBytes(backup.Id), token);
    }

    /// <summary>Also restores the cluster's records if the cluster is unknown here.</summary>
    public Task<(string Id, bool IsNew)> FetchAsync(
        Bucket bucket, string cluster, string id, CancellationToken cancellationToken) =>
        FetchAsync(Encrypted(bucket), cluster, id, cancellationToken);

    internal async Task<(string Id, bool IsNew)> FetchAsync(
        EncryptedBucket bucket, string cluster, string id, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var search = new CopySearch(bucket, cluster, clock.GetUtcNow(), cancellationToken);
        var (backup, _, records) =
            await search.FindAsync(
                id, manifest => DownloadAsync(bucket, database, manifest, cancellationToken));

        var known = await RecordQueries.Of(database).Cluster(database, cluster, cancellationToken);
        if (known?.CreatedAt > records.Cluster.CreatedAt.AddSeconds(1))
            bucket.Note($"Backup {backup.Id} belongs to an earlier cluster of this name, which had other keys.");

        var isNew = known is null;
        if (isNew)
            await (await NewestRecordsAsync(bucket, records, cancellationToken)).ReplaceAsync(database, secrets, cancellationToken);

        await database.SaveChangesAsync(cancellationToken);
        return (backup.Id, isNew);
    }

    internal Task<BackupManifest> FindAsync(
        EncryptedBucket bucket, string cluster, string id, CancellationToken token) =>
        new CopySearch(bucket, cluster, clock.GetUtcNow(), token).FindAsync(id, _ => Task.CompletedTask);

    /// <summary>Whether the bucket has a complete copy. Throws if its manifest cannot be read.</summary>
    internal async Task<bool> HasAsync(Bucket bucket, EtcdBackup backup, CancellationToken cancellationToken)
    {
        var folder = EtcdBackups.FolderOf(backup.Cluster, backup.Id);
        var names = await Encrypted(bucket).ListAsync($"{folder}/", cancellationToken);
        var name = CopySurvey.NameOf(backup.Cluster, backup.Id, CopySurvey.Manifest);
        if (!names.Contains(name))
            return false;

        var subject = $"Backup '{backup.Id}' in bucket '{bucket}'";
        var content = await Encrypted(bucket).ReadAsync(name, cancellationToken);
        var manifest = BackupManifest.Read(content, subject);
        if (manifest.Parts.Except(names).FirstOrDefault() is { } missing)
            throw new SecretException($"{subject} is damaged: '{missing}' is missing.");

        return true;
    }

    internal async Task<byte[]> ReadPartAsync(
        Bucket bucket, EtcdBackup backup, EtcdCluster etcd, int part, CancellationToken token)
    {
        var name = EtcdBackups.NameOf(backup.Cluster, backup.Id, etcd, part);
        return EtcdBackups.Unpack(name, await Encrypted(bucket).ReadAsync(name, token));
    }

    /// <summary>Ids begin with their time. One from the future was dated by a wrong clock and may be of any age.</summary>
    internal static IEnumerable<string> NewestFirst(IEnumerable<string> ids, DateTimeOffset now)
    {
        var latest = (now + EtcdBackups.Skew).ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture) + "~";
        return ids
            .OrderBy(id => string.CompareOrdinal(id, latest) > 0)
            .ThenByDescending(id => id, StringComparer.Ordinal);
    }

    private static EtcdException Removed(EtcdBackup backup) => new(
        $"Backup '{backup.Id}' of cluster '{backup.Cluster}' was removed while it was copied",
        isTransient: true);

    private IReadOnlyList<string> PartsOf(EtcdBackup backup) =>
        secrets.List(EtcdBackups.FolderOf(backup.Cluster, backup.Id) + "/");

    /// <summary>Overwrites nothing. Returns whether it has completed the copy.</summary>
    private async Task<bool> CopyAsync(
        EncryptedBucket bucket, CopySurvey survey, EtcdBackup backup, CancellationToken token)
    {
        var there = await survey.NamesAsync(backup.Id);
        var hasManifest = there.Contains(CopySurvey.NameOf(backup.Cluster, backup.Id, CopySurvey.Manifest));
        var parts = PartsOf(backup);
        var missing = parts.Except(there).ToList();
        if ((hasManifest && missing.Count == 0) || !await survey.DecryptsAsync(backup.Id))
            return false;

        foreach (var name in missing)
            await bucket.WriteAsync(name, secrets.Read(name) ?? throw Removed(backup), token);

        if (!hasManifest)
            await WriteManifestAsync(bucket, backup, parts, token);

        return true;
    }

    private async Task WriteManifestAsync(
        EncryptedBucket bucket, EtcdBackup backup, IReadOnlyList<string> parts, CancellationToken token)
    {
        var (cluster, id) = (backup.Cluster, backup.Id);
        await using var database = await databases.CreateDbContextAsync(token);
        var row = await database.Backups.AsNoTracking()
            .FirstOrDefaultAsync(row => row.Cluster == cluster && row.Id == id, token);
        if (row is null || parts.Count == 0)
            throw Removed(backup);

        var records = await Records.ReadOwnAsync(cluster, token);
        var audit = await AuditHead.ReadAsync(database, token);
        var manifest = JsonSerializer.SerializeToUtf8Bytes(new BackupManifest(row, parts, records) { Audit = audit });
        await bucket.WriteAsync(CopySurvey.NameOf(cluster, id, CopySurvey.Manifest), manifest, token);
    }

    /// <summary>Writes the parts. The caller saves the row.</summary>
    private async Task DownloadAsync(
        EncryptedBucket bucket, ClusterDatabase database, BackupManifest manifest, CancellationToken token)
    {
        var (cluster, id) = (manifest.Backup.Cluster, manifest.Backup.Id);
        var known =
            await database.Backups.FirstOrDefaultAsync(row => row.Cluster == cluster && row.Id == id, token);
        if (known?.Snapshots is not null)
            return;

        try
        {
            foreach (var name in manifest.Parts)
                secrets.Write(name, await bucket.ReadAsync(name, token));
        }
        catch (SecretException)
        {
            secrets.DeleteAll(EtcdBackups.FolderOf(cluster, id));
            throw;
        }

        // The database may be a copy from the middle of this backup.
        if (known is null)
            database.Backups.Add(manifest.Backup);
        else
            known.Snapshots = manifest.Backup.Snapshots;
    }

    /// <summary>
    /// The records of an older backup may have keys and nodes that the cluster has given up since.
    /// </summary>
    private async Task<ClusterRecords> NewestRecordsAsync(
        EncryptedBucket bucket, ClusterRecords named, CancellationToken token)
    {
        try
        {
            var built = named.ReadGeneration().Current.Built;
            var newest = await Records.FindNewestAsync(bucket, named.Cluster.Name, built, token);
            return newest is null || named.Supersedes(newest) ? named : newest;
        }
        catch (NewerCopyException)
        {
            // That is why an older backup was named.
            return named;
        }
    }
}
