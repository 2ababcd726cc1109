using System.Text.Json.Serialization;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Records.Migrations;

namespace Masterplan.Activities.Backups;

/// <summary>Everything that another Masterplan needs to take over a cluster, with the secrets in plain text.</summary>
internal sealed record ClusterRecords(
    ClusterRow Cluster,
    IReadOnlyList<LedgerRow> Ledger,
    IReadOnlyList<NodeRow> Nodes,
    IReadOnlyList<ArtifactPinRow> ArtifactPins,
    IReadOnlyDictionary<string, byte[]> Secrets)
    : IJsonOnDeserialized
{
    /// <summary>The reservations of <see cref="OpenWork"/>, under the name that the copies in buckets have.</summary>
    public IReadOnlyList<ReservationRow> Claims { get; init; } = [];

    /// <summary>The generation, due changes of machines, patches and the like.</summary>
    public IReadOnlyList<DocumentRow> Documents { get; init; } = [];

    /// <summary>See <see cref="IHostRecords"/>.</summary>
    public string? Host { get; init; }

    public static async Task<ClusterRecords> ReadAsync(
        ClusterDatabase database, ISecretStore secrets, string cluster, CancellationToken cancellationToken)
    {
        // The generation is read first, so that the rest is at least as new.
        var documents = await DocumentsOf(database, cluster).AsNoTracking().ToListAsync(cancellationToken);
        var row = await database.Clusters.AsNoTracking().SingleAsync(row => row.Name == cluster, cancellationToken);
        var queries = RecordQueries.Of(database);
        var ledger = await queries.Resources(database, cluster).ToListAsync(cancellationToken);
        var nodes = await queries.Nodes(database, cluster).ToListAsync(cancellationToken);
        var pins = await queries.Pins(database, cluster).ToListAsync(cancellationToken);
        var reservations = await OpenWork.ReservationsAsync(database, cluster, cancellationToken);

        var contents = SecretsOf(secrets, cluster).ToDictionary(name => name, name => secrets.Read(name) ?? []);
        return new(row, ledger, nodes, pins, contents) { Claims = reservations, Documents = documents };
    }

    /// <summary>Writes the secrets. The caller saves the rows.</summary>
    public void Add(ClusterDatabase database, ISecretStore secrets)
    {
        foreach (var (name, content) in Secrets)
            secrets.Write(name, content);

        database.Clusters.Add(Cluster);
        database.Ledger.AddRange(Ledger);
        database.Nodes.AddRange(Nodes);
        database.ArtifactPins.AddRange(ArtifactPins);
        // The reservations of hooks name no cluster, so this host may still have some of them.
        var turns = database.Claims.Where(row => row.Kind == ReservationKinds.Hooks).Select(row => row.Subject).ToList();
        database.Claims.AddRange(Claims.Where(row => !turns.Contains(row.Subject)));
        database.Documents.AddRange(Documents);
    }

    /// <summary>Replaces older records. The generation changes last, so an interrupted call can be repeated.</summary>
    public async Task ReplaceAsync(ClusterDatabase database, ISecretStore secrets, CancellationToken token)
    {
        var cluster = Cluster.Name;
        var isNew = !await database.Clusters.AnyAsync(row => row.Name == cluster, token);
        (isNew ? WithoutUsersSecretsOf(secrets) : this).KeepingKeysOf(secrets).Add(database, secrets);
        var dropped = SecretsOf(secrets, cluster).Except(Secrets.Keys);
        foreach (var name in dropped.Where(name => !ClusterSecrets.IsUsers(cluster, name)))
            secrets.DeleteAll(name);

        await using var transaction = await database.Database.BeginTransactionAsync(token);
        await database.Ledger.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(token);
        await database.Nodes.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(token);
        await database.ArtifactPins.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(token);
        await database.Claims.Where(row => row.Cluster == cluster).ExecuteDeleteAsync(token);
        await DocumentsOf(database, cluster).ExecuteDeleteAsync(token);
        await database.Clusters.Where(row => row.Name == cluster).ExecuteDeleteAsync(token);
        await database.SaveChangesAsync(token);
        await transaction.CommitAsync(token);
    }

    public OwnGeneration ReadGeneration() =>
        Documents.FirstOrDefault(row => row.Name == OwnGeneration.DocumentOf(Cluster.Name)) is { } stored
            ? JsonSerializer.Deserialize<OwnGeneration>(stored.Json)!
            : new(Generation.First(Cluster));

    /// <summary>Records of releases up to 0.4.0 have no generation, so their keys decide.</summary>
    public bool Supersedes(ClusterRecords other)
    {
        var (own, theirs) = (ReadGeneration().Current, other.ReadGeneration());
        if (own.Number > 0 || own.Built != theirs.Current.Built)
            return theirs.IsBehind(own);

        return RotatedAt() > other.RotatedAt() || EncryptionKeys().Count > other.EncryptionKeys().Count;
    }

    /// <summary>Leaves out what changes without a run, and can be made again.</summary>
    public string Digest()
    {
        var keys = Secrets
            .Where(secret => !ClusterSecrets.IsIssued(Cluster.Name, secret.Key))
            .OrderBy(secret => secret.Key, StringComparer.Ordinal);
        var lasting = this with { Secrets = keys.ToDictionary(), Documents = [], ArtifactPins = [] };
        return Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(lasting)));
    }

    public override string ToString() => $"the state of cluster '{Cluster.Name}'";

    /// <summary>A bucket may be locked against rewriting, so its copies are migrated each time that they are read.</summary>
    void IJsonOnDeserialized.OnDeserialized() =>
        (Cluster.SpecYaml, Cluster.Resolved) = EarlierSpecText.Migrate(Cluster.SpecYaml, Cluster.Resolved);

    private static IQueryable<DocumentRow> DocumentsOf(ClusterDatabase database, string cluster)
    {
        var folder = $"clusters/{cluster}/";
        return database.Documents.Where(row => row.Name.StartsWith(folder));
    }

    private static IEnumerable<string> SecretsOf(ISecretStore secrets, string cluster) => secrets
        .List($"clusters/{cluster}/")
        .Where(name => !name.StartsWith($"clusters/{cluster}/backups/", StringComparison.Ordinal));

    private static T? Parse<T>(byte[]? secret) where T : class =>
        secret is null ? null : JsonSerializer.Deserialize<T>(secret);

    private DateTimeOffset RotatedAt() =>
        Parse<KeyRotation>(Secrets.GetValueOrDefault(ClusterSecrets.RotationOf(Cluster.Name)))?.Began.Values.Max()
        ?? DateTimeOffset.MinValue;

    private List<EncryptionKey> EncryptionKeys() =>
        Parse<List<EncryptionKey>>(Secrets.GetValueOrDefault(ClusterSecrets.EncryptionOf(Cluster.Name))) ?? [];

    /// <summary>A secret that a person has stored on a new host is newer than the bucket's.</summary>
    private ClusterRecords WithoutUsersSecretsOf(ISecretStore secrets)
    {
        var stored = SecretsOf(secrets, Cluster.Name).Where(name => ClusterSecrets.IsUsers(Cluster.Name, name));
        return this with { Secrets = Secrets.ExceptBy(stored, secret => secret.Key).ToDictionary() };
    }

    /// <summary>Records that were adopted from the cluster lack the retired keys, which older backups need.</summary>
    private ClusterRecords KeepingKeysOf(ISecretStore secrets)
    {
        var (name, keys) = (ClusterSecrets.EncryptionOf(Cluster.Name), EncryptionKeys());
        if (keys.Count == 0 || Parse<List<EncryptionKey>>(secrets.Read(name)) is not { } stored)
            return this;

        var older = stored.Where(key => key.IsOlderThan(keys[0]));
        var all = keys.UnionBy(older.Select(key => key with { IsRetired = true }), key => key.Name);
        var merged = new Dictionary<string, byte[]>(Secrets) { [name] = JsonSerializer.SerializeToUtf8Bytes(all) };
        return this with { Secrets = merged };
    }
}
