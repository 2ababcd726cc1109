using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>Each generation of a cluster's records has its own name in the bucket, so none replaces another.</summary>
internal sealed class RecordCopies(IDbContextFactory<ClusterDatabase> databases, ISecretStore secrets, TimeProvider clock)
{
    private const int Kept = 3;

    /// <summary>Null on an Elsa server.</summary>
    public IHostRecords? Host { get; set; }

    public async Task<ClusterRecords> ReadOwnAsync(string cluster, CancellationToken token)
    {
        await using var database = await databases.CreateDbContextAsync(token);
        var records = await ClusterRecords.ReadAsync(database, secrets, cluster, token);
        if (Host is null || !records.Cluster.HasBucket())
            return records;

        return records with { Host = await Host.ReadAsync(cluster, token) };
    }

    public async Task WriteAsync(EncryptedBucket bucket, string cluster, CancellationToken token)
    {
        var there = await DemandCurrentAsync(bucket, cluster, token);
        var records = await ReadOwnAsync(cluster, token);
        var current = records.ReadGeneration().Current;
        var name = FolderOf(cluster) + current;

        // On an Elsa server, records change without a new generation.
        if (there.Contains(current) && (current.Number > 0 || !await IsOursAsync(bucket, name, token)))
            return;

        await bucket.WriteAsync(name, JsonSerializer.SerializeToUtf8Bytes(new Copy(records)), token);
        var older = there.Where(other => other.Built == current.Built && other.Number < current.Number);
        foreach (var old in older.Skip(Kept - 1).Select(other => FolderOf(cluster) + other))
        {
            if (await IsOursAsync(bucket, old, token) && !await bucket.Plain.TryDeleteAsync(old, token))
                return;
        }
    }

    /// <summary>Returns the generations in the bucket, newest first.</summary>
    public async Task<List<Generation>> DemandCurrentAsync(EncryptedBucket bucket, string cluster, CancellationToken token)
    {
        var there = GenerationsOf(cluster, await bucket.Plain.ListAsync(FolderOf(cluster), token));
        var row = await databases.UseAsync(database => RecordQueries.Of(database).Cluster(database, cluster, token), token);
        if (row is null)
            return there;

        var own = await OwnGeneration.ReadAsync(databases, row, token);
        var newest = await ReadFirstAsync(bucket, cluster, there.Where(own.IsBehind), token);
        if (own.Current.Number == 0 || !there.Exists(other => other.Built == own.Current.Built))
            newest ??= await OfBackupAsync(bucket, cluster, token);
        if (newest is not null && newest.Supersedes(await ReadOwnAsync(cluster, token)))
            throw new OldRecordsException(cluster, $"bucket '{bucket}' has newer ones");

        return there;
    }

    /// <summary>Searches behind delete markers too. Without a date, any cluster of this name counts.</summary>
    public async Task<ClusterRecords?> FindNewestAsync(
        EncryptedBucket bucket, string cluster, string? built, CancellationToken token)
    {
        var there = GenerationsOf(cluster, await bucket.ListAsync(FolderOf(cluster), token));
        var newest = await ReadFirstAsync(bucket, cluster, there.Where(IsWanted), token);
        var saved = await OfBackupAsync(bucket, cluster, token);
        if (saved is null || !IsWanted(saved.ReadGeneration().Current))
            return newest;

        return newest is null || saved.Supersedes(newest) ? saved : newest;

        bool IsWanted(Generation generation) => built is null || generation.Built == built;
    }

    private static string FolderOf(string cluster) => $"clusters/{cluster}/records/";

    private static List<Generation> GenerationsOf(string cluster, IEnumerable<string> names) =>
    [
        .. names
            .OrderDescending(StringComparer.Ordinal)
            .Select(name => Generation.Parse(name[FolderOf(cluster).Length..]))
            .OfType<Generation>(),
    ];

    /// <summary>A name proves nothing, because a stolen key can write any.</summary>
    private static async Task<ClusterRecords?> ReadFirstAsync(
        EncryptedBucket bucket, string cluster, IEnumerable<Generation> generations, CancellationToken token)
    {
        foreach (var name in generations.Select(generation => FolderOf(cluster) + generation))
        {
            try
            {
                if (await bucket.FindAsync(name, token) is not { } content)
                    continue;

                BackupManifest.DemandKnownFormat(content, $"'{name}' in bucket '{bucket}'");
                return JsonSerializer.Deserialize<Copy>(content)!.Records;
            }
            catch (SecretException damage)
            {
                bucket.Note(damage.Message);
            }
        }

        return null;
    }

    private static async Task<bool> IsOursAsync(EncryptedBucket bucket, string name, CancellationToken token)
    {
        try
        {
            return await bucket.FindLiveAsync(name, token) is { } content
                && BackupManifest.FormatOf(content) <= BackupManifest.NewestFormat;
        }
        catch (SecretException damage)
        {
            bucket.Note(damage.Message);
            return false;
        }
    }

    /// <summary>Releases up to 0.4.0 kept the records only in the newest backup.</summary>
    private async Task<ClusterRecords?> OfBackupAsync(EncryptedBucket bucket, string cluster, CancellationToken token)
    {
        try
        {
            var search = new CopySearch(bucket, cluster, clock.GetUtcNow(), token);
            return (await search.FindAsync(EtcdBackups.Latest, _ => Task.CompletedTask)).Records;
        }
        catch (MasterplanException fault) when (fault is NewerCopyException or SecretException or ConfigurationException)
        {
            return null;
        }
    }

    private sealed record Copy(ClusterRecords Records)
    {
        public int Format { get; } = BackupManifest.NewestFormat;
    }
}
