using Masterplan.Activities.Records.Claims;

namespace Masterplan.Activities.Records;

/// <summary>Everything that another Masterplan needs to take over a cluster, with the secrets in plain text.</summary>
internal sealed record ClusterRecords(
    ClusterRow Cluster, IReadOnlyList<LedgerRow> Ledger, IReadOnlyList<NodeRow> Nodes, IReadOnlyList<ArtifactPinRow> ArtifactPins,
    IReadOnlyDictionary<string, byte[]> Secrets)
{
    /// <summary>Only that of an upgrade, because the others end with their runs.</summary>
    public IReadOnlyList<ClaimRow> Claims { get; init; } = [];

    public static async Task<ClusterRecords> ReadAsync(ClusterDatabase database, ISecretStore secrets, string cluster,
        CancellationToken cancellationToken) => new(
        await database.Clusters.AsNoTracking().SingleAsync(row => row.Name == cluster, cancellationToken),
        await database.Ledger.AsNoTracking().Where(row => row.Cluster == cluster).OrderBy(row => row.Id).ToListAsync(cancellationToken),
        await database.Nodes.AsNoTracking().Where(row => row.Cluster == cluster).ToListAsync(cancellationToken),
        await database.ArtifactPins.AsNoTracking().Where(row => row.Cluster == cluster).ToListAsync(cancellationToken),
        secrets.List($"clusters/{cluster}/").Where(name => !name.StartsWith($"clusters/{cluster}/backups/", StringComparison.Ordinal))
            .ToDictionary(name => name, name => secrets.Read(name) ?? []))
    {
        Claims = await RecordQueries.Of(database).Claims(database, cluster, ClaimKinds.Upgrade).ToListAsync(cancellationToken),
    };

    /// <summary>Writes the secrets. The caller saves the rows.</summary>
    public void Add(ClusterDatabase database, ISecretStore secrets)
    {
        foreach (var (name, content) in Secrets)
            secrets.Write(name, content);
        database.Clusters.Add(Cluster);
        database.Ledger.AddRange(Ledger);
        database.Nodes.AddRange(Nodes);
        database.ArtifactPins.AddRange(ArtifactPins);
        database.Claims.AddRange(Claims);
    }

    public override string ToString() => $"the records of cluster '{Cluster.Name}'";
}
