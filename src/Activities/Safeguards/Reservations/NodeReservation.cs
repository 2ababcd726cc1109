using Masterplan.Activities.Records;

namespace Masterplan.Activities.Claims;

/// <summary>
/// A run works on a node. The holder is the workflow instance that does the work: a child with the input
/// "Node", or one in 'For each node'. A claim counts only until its holder ends.
/// </summary>
internal sealed record NodeClaim(string Holder, string Node)
{
    public static Task<IReadOnlyList<NodeClaim>> ListAsync(
        ClaimBook claims, string cluster, CancellationToken token) =>
        claims.ListAsync<NodeClaim>(cluster, ClaimKinds.Work, token);

    public static Task EndAllAsync(RecordWriter writer, string holder, CancellationToken token) =>
        writer.ExecuteAsync(
            "DELETE FROM Claims WHERE Kind = {0} AND Subject LIKE {1}",
            [ClaimKinds.Work, $"{holder}/%"],
            token);

    /// <summary>The writer commits the claims of many nodes together.</summary>
    public async Task TakeAsync(
        ClaimBook claims, RecordWriter writer, string cluster, CancellationToken token)
    {
        const string Insert = """
            INSERT INTO Claims (Cluster, Kind, Subject, Json) VALUES ({0}, {1}, {2}, {3})
            ON CONFLICT (Cluster, Kind, Subject) DO NOTHING
            """;

        var key = KeyIn(cluster);
        if (claims.Find<NodeClaim>(key) is not null)
            return;

        var json = JsonSerializer.Serialize(this);
        await writer.ExecuteAsync(Insert, [cluster, key.Kind, key.Subject, json], token);
    }

    /// <summary>A preview has taken no claim, and must write nothing.</summary>
    public void End(ClaimBook claims, string cluster)
    {
        if (claims.Find<NodeClaim>(KeyIn(cluster)) is not null)
            claims.Delete(KeyIn(cluster));
    }

    private ClaimKey KeyIn(string cluster) => new(cluster, ClaimKinds.Work, $"{Holder}/{Node}");
}
