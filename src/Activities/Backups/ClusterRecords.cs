using Masterplan.Activities.Records;

namespace Masterplan.Activities.Backups;

/// <summary>Everything that another Masterplan needs to take over a cluster, with the secrets in plain text.</summary>
internal sealed record ClusterRecords(
    ClusterRow Cluster,
    IReadOnlyList<LedgerRow> Ledger,
    IReadOnlyList<NodeRow> Nodes,
    IReadOnlyList<ArtifactPinRow> ArtifactPins,
    IReadOnlyDictionary<string, byte[]> Secrets)
{
    /// <summary>Only that of an upgrade, because the others end with their runs.</summary>
    public IReadOnlyList<ClaimRow> Claims { get; init; } = [];

    public static async Task<ClusterRecords> ReadAsync(
        ClusterDatabase database, ISecretStore secrets, string cluster, CancellationToken cancellationToken)
    {
        var row = await database.Clusters.AsNoTracking().SingleAsync(row => row.Name == cluster, cancellationToken);
        var queries = RecordQueries.Of(database);
        var ledger = await queries.Resources(database, cluster).ToListAsync(cancellationToken);
        var nodes = await queries.Nodes(database, cluster).ToListAsync(cancellationToken);
        var pins = await queries.Pins(database, cluster).ToListAsync(cancellationToken);
        var claims = await queries.Claims(database, cluster, ClaimKinds.Upgrade).ToListAsync(cancellationToken);

        var backups = $"clusters/{cluster}/backups/";
        var contents = secrets.List($"clusters/{cluster}/")
            .Where(name => !name.StartsWith(backups, StringComparison.Ordinal))
            .ToDictionary(name => name, name => secrets.Read(name) ?? []);

        return new(row, ledger, nodes, pins, contents) { Claims = claims };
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
        database.Claims.AddRange(Claims);
    }

    public override string ToString() => $"the records of cluster '{Cluster.Name}'";
}
