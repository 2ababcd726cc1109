using Masterplan.Activities.Backups;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Activities.Etcd.Backups;

// Each part is encrypted for its own name. The manifest is written last and removed first, so a backup with a manifest is complete.
public sealed class BackupCopies(
    IDbContextFactory<ClusterDatabase> databases,
    ISecretStore secrets,
    EtcdBackups backups,
    IDataProtector protector,
    TimeProvider clock)
{
    private const string Manifest = "manifest";

    public async Task<IReadOnlyList<string>> UpdateAsync(
        Bucket bucket, string cluster, int keep, CancellationToken cancellationToken)
    {
        var there = await ListAsync(bucket, cluster, cancellationToken);
        var local = await backups.ListAsync(cluster, cancellationToken);
        var here = local.ToDictionary(backup => backup.Id);

        var all = NewestFirst(here.Keys.Union(Whole(there)), clock.GetUtcNow());
        var byMark = all.ToLookup(id => backups.IsKept(cluster, id));
        var kept = byMark[false].Take(keep).Concat(byMark[true]).ToList();
        var copied = here.Keys.Intersect(kept).Except(Whole(there)).ToList();

        // The manifest of the latest backup is written again, with the records of now.
        var latest = kept.Where(id => here.GetValueOrDefault(id) is { IsBeforeRestore: false }).Take(1);
        foreach (var id in copied.Union(latest))
        {
            if (!await IsNewerAsync(bucket, there[id], cancellationToken))
                await CopyAsync(bucket, cluster, id, [.. there[id]], cancellationToken);
        }

        foreach (var names in there.Where(backup => !kept.Contains(backup.Key)))
        {
            if (await IsNewerAsync(bucket, names, cancellationToken))
                continue;

            foreach (var name in names.OrderByDescending(IsManifest))
                await bucket.DeleteAsync(name, cancellationToken);
        }

        return copied;
    }

    /// <summary>Writes the records of now into the newest complete copy.</summary>
    internal async Task UpdateRecordsAsync(Bucket bucket, string cluster, CancellationToken cancellationToken)
    {
        var there = await ListAsync(bucket, cluster, cancellationToken);
        var local = await backups.ListAsync(cluster, cancellationToken);
        var regular = local.Where(backup => !backup.IsBeforeRestore).Select(backup => backup.Id);
        var latest = NewestFirst(regular.Intersect(Whole(there)), clock.GetUtcNow()).FirstOrDefault();
        if (latest is not null && !await IsNewerAsync(bucket, there[latest], cancellationToken))
            await CopyAsync(bucket, cluster, latest, [.. there[latest]], cancellationToken);
    }

    /// <summary>Also restores the cluster's records if the cluster is unknown here.</summary>
    public async Task<(string Id, bool IsNew)> FetchAsync(
        Bucket bucket, string cluster, string id, CancellationToken cancellationToken)
    {
        var (backup, parts, records) = await FindAsync(bucket, cluster, id, cancellationToken);

        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var isNew = !await database.Clusters.AnyAsync(row => row.Name == cluster, cancellationToken);
        var hasBackup = await database.Backups
            .AnyAsync(row => row.Cluster == cluster && row.Id == backup.Id, cancellationToken);
        if (!hasBackup)
        {
            foreach (var name in parts)
                secrets.Write(name, await ReadAsync(bucket, name, cancellationToken));
            database.Backups.Add(backup);
        }

        if (isNew)
            (await NewestRecordsAsync(bucket, records, cancellationToken)).Add(database, secrets);

        await database.SaveChangesAsync(cancellationToken);
        return (backup.Id, isNew);
    }

    /// <summary>Whether the bucket has a complete copy. Throws if its manifest cannot be read.</summary>
    internal async Task<bool> HasAsync(Bucket bucket, EtcdBackup backup, CancellationToken cancellationToken)
    {
        var folder = EtcdBackups.FolderOf(backup.Cluster, backup.Id);
        var names = await bucket.ListAsync($"{folder}/", cancellationToken);
        if (names.FirstOrDefault(IsManifest) is not { } name)
            return false;

        var subject = $"Backup '{backup.Id}' in bucket '{bucket}'";
        var content = await ReadAsync(bucket, name, cancellationToken);
        var manifest = BackupManifest.Read(content, subject);
        if (manifest.Parts.Except(names).FirstOrDefault() is { } missing)
            throw new SecretException($"{subject} is damaged: '{missing}' is missing.");

        return true;
    }

    internal async Task<byte[]> ReadPartAsync(
        Bucket bucket, EtcdBackup backup, EtcdCluster etcd, int part, CancellationToken token)
    {
        var name = EtcdBackups.NameOf(backup.Cluster, backup.Id, etcd, part);
        return EtcdBackups.Unpack(name, await ReadAsync(bucket, name, token));
    }

    /// <summary>Ids begin with their time. One from the future was dated by a wrong clock and may be of any age.</summary>
    internal static IEnumerable<string> NewestFirst(IEnumerable<string> ids, DateTimeOffset now)
    {
        var latest = (now + EtcdBackups.Skew).ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture) + "~";
        return ids
            .OrderBy(id => string.CompareOrdinal(id, latest) > 0)
            .ThenByDescending(id => id, StringComparer.Ordinal);
    }

    private static bool IsManifest(string name) => name.EndsWith($"/{Manifest}", StringComparison.Ordinal);

    private static IEnumerable<string> Whole(ILookup<string, string> there) =>
        there.Where(backup => backup.Any(IsManifest)).Select(backup => backup.Key);

    private static async Task<ILookup<string, string>> ListAsync(
        Bucket bucket, string cluster, CancellationToken cancellationToken)
    {
        var folder = EtcdBackups.FolderOf(cluster, "");
        var names = await bucket.ListAsync(folder, cancellationToken);
        return names.ToLookup(name => name[folder.Length..].Split('/')[0], StringComparer.Ordinal);
    }

    private async Task CopyAsync(
        Bucket bucket, string cluster, string id, HashSet<string> there, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var row = await database.Backups.AsNoTracking()
            .FirstOrDefaultAsync(row => row.Cluster == cluster && row.Id == id, cancellationToken);

        var folder = EtcdBackups.FolderOf(cluster, id) + "/";
        var parts = secrets.List(folder);
        foreach (var name in parts.Where(name => !there.Contains(name)))
            await WriteAsync(bucket, name, secrets.Read(name) ?? [], cancellationToken);

        if (row is null || parts.Count == 0 || secrets.List(folder).Count < parts.Count)
        {
            throw new EtcdException(
                $"Backup '{id}' of cluster '{cluster}' was removed while it was copied",
                isTransient: true);
        }

        var records = await ClusterRecords.ReadAsync(database, secrets, cluster, cancellationToken);
        var manifest = JsonSerializer.SerializeToUtf8Bytes(new BackupManifest(row, parts, records));
        await WriteAsync(bucket, folder + Manifest, manifest, cancellationToken);
    }

    /// <summary>
    /// The records of an older backup may have keys and nodes that the cluster has given up since.
    /// </summary>
    private async Task<ClusterRecords> NewestRecordsAsync(
        Bucket bucket, ClusterRecords named, CancellationToken token)
    {
        try
        {
            var newest = (await FindAsync(bucket, named.Cluster.Name, EtcdBackups.Latest, token)).Records;
            var isSameCluster = newest.Cluster.CreatedAt == named.Cluster.CreatedAt;
            return isSameCluster ? newest : named;
        }
        catch (MasterplanException fault) when (fault is NewerCopyException or SecretException or ConfigurationException)
        {
            // That is why an older backup was named.
            return named;
        }
    }

    private async Task<BackupManifest> FindAsync(
        Bucket bucket, string cluster, string id, CancellationToken cancellationToken)
    {
        var there = await ListAsync(bucket, cluster, cancellationToken);
        var whole = NewestFirst(Whole(there), clock.GetUtcNow()).ToList();
        foreach (var one in whole.Where(one => id is EtcdBackups.Latest || id == one))
        {
            var name = $"{EtcdBackups.FolderOf(cluster, one)}/{Manifest}";
            var content = await ReadAsync(bucket, name, cancellationToken);
            var manifest = BackupManifest.Read(content, $"Backup '{one}' in bucket '{bucket}'");
            if (id == one || !manifest.Backup.IsBeforeRestore)
                return manifest;
        }

        var available = whole.Count == 0 ? "none of this cluster" : string.Join(", ", whole);
        throw new ConfigurationException(
            $"The backup of cluster '{cluster}'",
            "backup",
            $"Bucket '{bucket}' does not have it. It has {available}.");
    }

    /// <summary>A copy that a newer release wrote is neither replaced nor deleted.</summary>
    private async Task<bool> IsNewerAsync(
        Bucket bucket, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        try
        {
            if (names.FirstOrDefault(IsManifest) is not { } manifest)
                return false;

            var content = await ReadAsync(bucket, manifest, cancellationToken);
            return BackupManifest.FormatOf(content) > BackupManifest.NewestFormat;
        }
        catch (SecretException)
        {
            // It is damaged, or of an earlier cluster with this name and another key ring.
            return false;
        }
    }

    private Task WriteAsync(Bucket bucket, string name, byte[] content, CancellationToken cancellationToken) =>
        bucket.WriteAsync(name, protector.CreateProtector(name).Protect(content), cancellationToken);

    private async Task<byte[]> ReadAsync(Bucket bucket, string name, CancellationToken cancellationToken)
    {
        var content = await bucket.ReadAsync(name, cancellationToken);
        try
        {
            return protector.CreateProtector(name).Unprotect(content);
        }
        catch (CryptographicException exception)
        {
            throw new SecretException(
                $"'{name}' in bucket '{bucket}' could not be decrypted: {exception.Message} "
                + "It is damaged, or this machine's key ring (MASTERPLAN_KEYS) is not the one that it was encrypted with. "
                + "Restore the key ring.",
                exception);
        }
    }
}
