using System.IO.Compression;
using System.Text.Json.Serialization;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>Snapshots contain users' data, so they are in the secret store, compressed and in small parts.</summary>
internal sealed class EtcdBackups(IDbContextFactory<ClusterDatabase> databases, ISecretStore secrets, TimeProvider clock)
    : IStoresRecords
{
    /// <summary>The newest backup that was not taken by a restore.</summary>
    public const string Latest = "latest";

    /// <summary>An unfinished backup that is older was interrupted.</summary>
    internal static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    /// <summary>The largest difference between hosts' clocks. A backup from later than that has a wrong date.</summary>
    internal static readonly TimeSpan Skew = TimeSpan.FromMinutes(5);

    /// <summary>Bytes before compression.</summary>
    public const int PartLength = 1 << 20;

    public async Task<IReadOnlyList<EtcdBackup>> ListAsync(
        string cluster, CancellationToken cancellationToken = default)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var rows = await database.Backups.AsNoTracking()
            .Where(row => row.Cluster == cluster && row.Snapshots != null)
            .OrderByDescending(row => row.TakenAt)
            .ToListAsync(cancellationToken);

        return [.. rows.Select(BackupOf)];
    }

    public async Task<EtcdBackup?> NewestAsync(string cluster, CancellationToken cancellationToken = default) =>
        Newest(await ListAsync(cluster, cancellationToken));

    public async Task<EtcdBackup> FindAsync(string cluster, string id, CancellationToken cancellationToken = default)
    {
        var all = await ListAsync(cluster, cancellationToken);
        var found = id == Latest ? Newest(all) : all.FirstOrDefault(backup => backup.Id == id);
        if (found is not null)
            return found;

        var fault = id == Latest
            ? $"It has none yet; `masterplan backup {cluster}` takes one."
            : $"It has none that is called '{id}'; `masterplan backup {cluster} --list` lists those that it has.";
        throw new ConfigurationException($"The backup of cluster '{cluster}'", "backup", fault);
    }

    /// <summary>Removes unfinished backups of the same run, and those older than an hour.</summary>
    public Task<string> BeginAsync(
        string cluster,
        string run,
        string version,
        bool isBeforeRestore = false,
        CancellationToken cancellationToken = default) =>
        BeginAsync(cluster, run, version, isBeforeRestore, isInterim: false, cancellationToken);

    internal async Task<string> BeginAsync(
        string cluster,
        string run,
        string version,
        bool isBeforeRestore,
        bool isInterim,
        CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var now = clock.GetUtcNow();
        var left = now - Longest;
        var unfinished = await database.Backups
            .Where(row => row.Cluster == cluster && row.Snapshots == null && (row.Run == run || row.TakenAt < left))
            .ToListAsync(cancellationToken);
        await RemoveAsync(database, unfinished, cancellationToken);

        var id = BackupIds.Of(now, run, isInterim);

        // A recovery and an upgrade of etcd take two backups, in a fast rehearsal within one second.
        if (!isInterim && await database.Backups.AnyAsync(row => row.Cluster == cluster && row.Id == id, cancellationToken))
            id += "b";

        database.Backups.Add(new()
        {
            Cluster = cluster,
            Id = id,
            Run = run,
            TakenAt = now,
            Version = version,
            IsBeforeRestore = isBeforeRestore,
        });
        await database.SaveChangesAsync(cancellationToken);
        return id;
    }

    public void Write(string cluster, string id, EtcdCluster etcd, int part, ReadOnlyMemory<byte> content)
    {
        using var compressed = new MemoryStream();
        using (var stream = new BrotliStream(compressed, CompressionLevel.Fastest, leaveOpen: true))
            stream.Write(content.Span);

        secrets.Write(NameOf(cluster, id, etcd, part), compressed.ToArray());
    }

    public byte[] Read(EtcdBackup backup, EtcdCluster etcd, int part)
    {
        var name = NameOf(backup.Cluster, backup.Id, etcd, part);
        if (secrets.Read(name) is not { } compressed)
        {
            throw new SecretException(
                $"Part {part} of the {etcd.Id}-etcd snapshot of backup '{backup.Id}' is missing: there is no secret '{name}'. "
                + $"Restore another backup: `masterplan backup {backup.Cluster} --list`.");
        }

        return Unpack(name, compressed);
    }

    /// <summary>Whether every part exists, and has the content that was saved.</summary>
    internal bool IsIntact(EtcdBackup backup, EtcdCluster etcd)
    {
        var snapshot = backup.Of(etcd);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        try
        {
            for (var part = 0; (long)part * PartLength < snapshot.Size; part++)
                hash.AppendData(Read(backup, etcd, part));
        }
        catch (SecretException)
        {
            return false;
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset()) == snapshot.Sha256;
    }

    internal static byte[] Unpack(string name, byte[] compressed)
    {
        try
        {
            using var stream = new BrotliStream(new MemoryStream(compressed), CompressionMode.Decompress);
            using var content = new MemoryStream(PartLength);
            stream.CopyTo(content);
            return content.Length == content.Capacity ? content.GetBuffer() : content.ToArray();
        }
        catch (InvalidOperationException exception)
        {
            throw new SecretException($"'{name}' is damaged: it cannot be decompressed. Use another backup.", exception);
        }
    }

    public async Task CompleteAsync(
        string cluster, string id, IReadOnlyList<EtcdSnapshot> snapshots, CancellationToken cancellationToken = default)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var row = await database.Backups
            .FirstOrDefaultAsync(row => row.Cluster == cluster && row.Id == id, cancellationToken);
        if (row is null)
        {
            throw new EtcdException(
                $"Backup '{id}' of cluster '{cluster}' was removed before it was complete; the next attempt takes another",
                isTransient: true);
        }

        row.Snapshots = JsonSerializer.Serialize(snapshots);
        await database.SaveChangesAsync(cancellationToken);
    }

    public Task PruneAsync(string cluster, int keep, CancellationToken cancellationToken = default) =>
        PruneAsync(cluster, new BackupSpec { Keep = keep, KeepDaily = 0, KeepWeekly = 0 }, inUse: [], cancellationToken);

    /// <summary>Returns the ids of the deleted backups.</summary>
    internal async Task<List<string>> PruneAsync(
        string cluster, BackupSpec spec, IReadOnlyCollection<string> inUse, CancellationToken token)
    {
        var surplus = (await RetentionAsync(cluster, spec, inUse, token)).Surplus();
        await using var database = await databases.CreateDbContextAsync(token);
        var rows = await database.Backups
            .Where(row => row.Cluster == cluster && surplus.Contains(row.Id))
            .ToListAsync(token);
        await RemoveAsync(database, rows, token);
        return surplus;
    }

    internal async Task<BackupRetention> RetentionAsync(
        string cluster, BackupSpec spec, IReadOnlyCollection<string> inUse, CancellationToken token) =>
        new(spec, clock.GetUtcNow(), await ListAsync(cluster, token))
        {
            Proven = await ProvenAsync(cluster, token),
            KeptBefore = MarkOf(cluster),
            InUse = inUse,
        };

    /// <summary>The backup in the report of the last drill that has passed.</summary>
    internal async Task<string?> ProvenAsync(string cluster, CancellationToken token)
    {
        var name = $"{ClusterRegistry.DrillsOf(cluster)}reports/Proof";
        await using var database = await databases.CreateDbContextAsync(token);
        var report =
            await database.Documents.AsNoTracking().FirstOrDefaultAsync(row => row.Name == name, token);
        return report is null ? null : (string?)JsonNode.Parse(report.Json)!["Backup"];
    }

    /// <summary>Backups of a cluster that starts empty must not push out those with its data. Copies carry the mark along.</summary>
    internal void KeepPresent(string cluster)
    {
        var mark = clock.GetUtcNow().ToString("yyyyMMdd-HHmmss~", CultureInfo.InvariantCulture);
        secrets.Write(KeptBefore(cluster), Encoding.ASCII.GetBytes(mark));
    }

    /// <summary>Such a backup stays until the teardown, and does not count towards the number that the spec keeps.</summary>
    internal bool IsKept(string cluster, string id) => string.CompareOrdinal(id, MarkOf(cluster)) < 0;

    private string MarkOf(string cluster) =>
        Encoding.ASCII.GetString(secrets.Read(KeptBefore(cluster)) ?? []);

    private static string KeptBefore(string cluster) => $"clusters/{cluster}/backups-kept-before";

    internal static EtcdBackup BackupOf(BackupRow row)
    {
        var snapshots = JsonSerializer.Deserialize<IReadOnlyList<EtcdSnapshot>>(row.Snapshots!)!;
        return new(row.Cluster, row.Id, row.Run, row.TakenAt, row.Version, row.IsBeforeRestore, snapshots);
    }

    private EtcdBackup? Newest(IReadOnlyList<EtcdBackup> all) =>
        all.FirstOrDefault(backup => !backup.IsBeforeRestore && backup.TakenAt <= clock.GetUtcNow() + Skew);

    /// <summary>The row goes last, so that a repeat finds what is left.</summary>
    private async Task RemoveAsync(
        ClusterDatabase database, IReadOnlyList<BackupRow> rows, CancellationToken cancellationToken)
    {
        foreach (var row in rows)
        {
            secrets.DeleteAll(FolderOf(row.Cluster, row.Id));

            // Another backup may have removed it meanwhile.
            await database.Backups
                .Where(one => one.Cluster == row.Cluster && one.Id == row.Id)
                .ExecuteDeleteAsync(cancellationToken);
            database.Entry(row).State = EntityState.Detached;
        }
    }

    internal static string FolderOf(string cluster, string id) => $"clusters/{cluster}/backups/{id}";

    internal static string NameOf(string cluster, string id, EtcdCluster etcd, int part) =>
        $"{FolderOf(cluster, id)}/{etcd.Id}/{part:d6}";
}

internal sealed record EtcdBackup(
    string Cluster,
    string Id,
    string Run,
    DateTimeOffset TakenAt,
    string Version,
    bool IsBeforeRestore,
    IReadOnlyList<EtcdSnapshot> Snapshots)
{
    /// <summary>Why it was taken, such as "scheduled". Null if its run is not known.</summary>
    public string? Reason { get; init; }

    /// <summary>In a list: a missing copy in the bucket, and the places that could not be checked.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    internal IReadOnlyList<SavedVolume>? Volumes =>
        Snapshots.FirstOrDefault(snapshot => snapshot.Volumes is not null)?.Volumes;

    internal bool IsInterim => BackupIds.IsInterim(Id);

    internal bool HasUncheckedKeys => Snapshots.Any(snapshot => snapshot.HasUncheckedKeys);

    /// <summary>The snapshot that this backup has recorded for a volume of the cloud, if any.</summary>
    internal IEnumerable<Guid> SnapshotsOf(Guid volume) =>
        from saved in Volumes ?? []
        where saved.Snapshot is not null && Of(EtcdCluster.Kubernetes).Claims?.GetValueOrDefault(saved.Claim) == volume
        select saved.Snapshot!.Value;

    public EtcdSnapshot Of(EtcdCluster etcd) => Snapshots.Single(snapshot => snapshot.Etcd == etcd.Id);
}

/// <summary>Size is in bytes.</summary>
internal sealed record EtcdSnapshot(string Etcd, string Master, long Revision, long Keys, long Size, string Sha256)
{
    /// <summary>A copy of etcd's database file lacks the checksum that etcd appends to a snapshot.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFileCopy { get; init; }

    /// <summary>No master has confirmed that the host has the keys of this snapshot's Secrets.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasUncheckedKeys { get; init; }

    /// <summary>
    /// By NAMESPACE/NAME of each bound claim: Exoscale's id of its volume. Null if not known.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, Guid>? Claims { get; init; }

    /// <summary>Of the claims in this snapshot. Null if the cluster's backups have no volumes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SavedVolume>? Volumes { get; init; }
}
