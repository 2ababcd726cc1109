using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Masterplan.Activities.Clusters.Records;

internal sealed class ClusterDatabase(DbContextOptions<ClusterDatabase> options) : DbContext(options)
{
    public DbSet<ClusterRow> Clusters => Set<ClusterRow>();

    public DbSet<LedgerRow> Ledger => Set<LedgerRow>();

    public DbSet<NodeRow> Nodes => Set<NodeRow>();

    public DbSet<ChangeRow> Changes => Set<ChangeRow>();

    public DbSet<ArtifactPinRow> ArtifactPins => Set<ArtifactPinRow>();

    public DbSet<BackupRow> Backups => Set<BackupRow>();

    public DbSet<SecretRow> Secrets => Set<SecretRow>();

    public DbSet<DocumentRow> Documents => Set<DocumentRow>();

    public DbSet<RevisionRow> Revisions => Set<RevisionRow>();

    public DbSet<AuditRow> Audit => Set<AuditRow>();

    /// <summary>The reservations. The property has the released name of their table.</summary>
    internal DbSet<ReservationRow> Claims => Set<ReservationRow>();

    /// <summary>For plain SQL.</summary>
    public static DateTimeOffsetToBinaryConverter Stamps { get; } = new();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<LedgerRow>().HasIndex(row => new { row.Cluster, row.Kind, row.Name }).IsUnique();
        modelBuilder.Entity<NodeRow>().HasKey(row => new { row.Cluster, row.Name });
        modelBuilder.Entity<ChangeRow>().HasIndex(row => new { row.Run, row.IsMade });
        modelBuilder.Entity<ArtifactPinRow>().HasKey(row => new { row.Cluster, row.Url });
        modelBuilder.Entity<ReservationRow>().HasKey(row => new { row.Cluster, row.Kind, row.Subject });
        modelBuilder.Entity<RevisionRow>().HasKey(row => new { row.Cluster, row.Number });
        modelBuilder.Entity<BackupRow>().HasKey(row => new { row.Cluster, row.Id });
        modelBuilder.Entity<AuditRow>().HasIndex(row => row.Cluster);
        modelBuilder.Entity<AuditRow>().HasIndex(row => row.Intent);
        modelBuilder.Entity<AuditRow>().Property(row => row.Id).ValueGeneratedNever();
    }

    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder) =>
        configurationBuilder.Properties<DateTimeOffset>().HaveConversion<DateTimeOffsetToBinaryConverter>();
}

internal static class ClusterDatabaseFactory
{
    public static async Task<T> UseAsync<T>(this IDbContextFactory<ClusterDatabase> databases, Func<ClusterDatabase, Task<T>> use,
        CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        return await use(database);
    }
}

/// <summary>Encrypted with the hosts' key ring, which is not in this database.</summary>
internal sealed class SecretRow
{
    [System.ComponentModel.DataAnnotations.Key]
    public required string Name { get; init; }

    public required byte[] Content { get; set; }
}

internal sealed class DocumentRow
{
    [System.ComponentModel.DataAnnotations.Key]
    public required string Name { get; init; }

    public required string Json { get; set; }
}

internal sealed class AuditRow
{
    /// <summary>Counts from 1 without downtime.</summary>
    public long Id { get; init; }

    public string? Cluster { get; init; }

    public required string Json { get; init; }

    /// <summary>The line before the action whose outcome this is.</summary>
    public long? Intent { get; init; }

    /// <summary>SHA-256 of the previous line and this one.</summary>
    public required string Hash { get; init; }
}

internal sealed class ArtifactPinRow
{
    public required string Cluster { get; init; }

    public required string Url { get; init; }

    /// <summary>Lower-case hexadecimal SHA-512, or MD5 for an image.</summary>
    public required string Checksum { get; init; }
}

internal sealed class BackupRow
{
    public required string Cluster { get; init; }

    public required string Id { get; init; }

    public required string Run { get; init; }

    public required DateTimeOffset TakenAt { get; init; }

    public required string Version { get; init; }

    public bool IsBeforeRestore { get; init; }

    /// <summary>JSON; null until the backup is complete.</summary>
    public string? Snapshots { get; set; }
}

internal sealed class ChangeRow
{
    public long Id { get; init; }

    public required string Run { get; init; }

    public required string Cluster { get; init; }

    /// <summary>"api", "file", "restart" or "record".</summary>
    public required string Kind { get; init; }

    public required string What { get; init; }

    public required DateTimeOffset At { get; init; }

    /// <summary>A host may have been killed between a change and its confirmation.</summary>
    public bool IsMade { get; set; }

    /// <summary>The <see cref="ChangeData"/> as JSON.</summary>
    public required string Data { get; init; }
}

internal sealed class ClusterRow
{
    [Key]
    public required string Name { get; init; }

    public required string SpecYaml { get; set; }

    /// <summary>Changes at the end of an upgrade.</summary>
    public required string Version { get; set; }

    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>JSON: the values of the fields of the spec.</summary>
    public string? Resolved { get; set; }
}

/// <summary>Written before the resource is requested.</summary>
internal sealed class LedgerRow
{
    [System.Text.Json.Serialization.JsonIgnore]
    public long Id { get; init; }

    public required string Cluster { get; init; }

    public required string Kind { get; init; }

    public required string Name { get; init; }

    public string? ResourceId { get; set; }

    public string? Address { get; set; }

    public string? PrivateAddress { get; set; }

    public required string Run { get; set; }

    public required string Step { get; set; }

    public required DateTimeOffset PlannedAt { get; init; }

    public DateTimeOffset? MadeAt { get; set; }
}

internal sealed class NodeRow
{
    public required string Cluster { get; init; }

    public required string Name { get; init; }

    /// <summary>Null if the node has never answered.</summary>
    public string? HostKey { get; set; }

    public string? Version { get; set; }

    /// <summary>From then on, the node changes only under the disruption lock.</summary>
    public DateTimeOffset? ConfiguredAt { get; set; }

    /// <summary>JSON: the masters' addresses when the node was configured. It keeps them when another master is replaced, so that nothing
    /// has to restart.</summary>
    public string? FirstMasters { get; set; }

    /// <summary>From /etc/machine-id. It identifies the holder of the reboot semaphore.</summary>
    public string? MachineId { get; set; }

    public string? RebootRun { get; set; }

    public DateTimeOffset? RebootBegan { get; set; }

    /// <summary>In the cloud's time, with drain and checks.</summary>
    public double? RebootMinutes { get; set; }

    // JSON: the initial cluster that a later master found when it joined, by etcd cluster. Null for an original member.
    public string? EtcdJoins { get; set; }

    public IReadOnlyList<KeyValuePair<string, string>>? ReadFirstMasters() =>
        FirstMasters is { } json ? JsonSerializer.Deserialize<IReadOnlyList<KeyValuePair<string, string>>>(json) : null;

    public IReadOnlyDictionary<string, string> ReadEtcdJoins() =>
        EtcdJoins is { } json ? JsonSerializer.Deserialize<Dictionary<string, string>>(json)! : new Dictionary<string, string>();

    /// <summary>Whether this machine or an earlier one of the node was configured. Format 0 stored no first masters.</summary>
    internal bool WasConfigured() => FirstMasters is not null || ConfiguredAt is not null;

    /// <summary>The successor of an etcd member has to join the others.</summary>
    public void ForgetMachine(bool isMember)
    {
        if (WasConfigured())
            FirstMasters ??= "[]";
        if (isMember && (ConfiguredAt is not null || EtcdJoins is not null))
            EtcdJoins = "{}";
        (HostKey, ConfiguredAt) = (null, null);
    }
}
