namespace Masterplan.Activities.Clusters.Records;

/// <summary>
/// Remembers that a cluster's backups could not be copied to its bucket, until a copy succeeds.
/// </summary>
internal sealed class CopyFailures(IDbContextFactory<ClusterDatabase> databases, TimeProvider clock)
{
    public async Task<CopyFailure?> FindAsync(string cluster, CancellationToken cancellationToken = default)
    {
        var name = DocumentOf(cluster);
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var json = await database.Documents
            .Where(row => row.Name == name)
            .Select(row => row.Json)
            .FirstOrDefaultAsync(cancellationToken);

        return json is null ? null : JsonSerializer.Deserialize<CopyFailure>(json);
    }

    public async Task RecordAsync(
        string cluster, string message, CancellationToken cancellationToken = default)
    {
        var earlier = await FindAsync(cluster, cancellationToken);
        var since = earlier?.Since ?? clock.GetUtcNow();
        var json = JsonSerializer.Serialize(new CopyFailure(since, message));

        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        // A teardown may have deleted the cluster meanwhile.
        await database.Database.ExecuteSqlAsync($"""
            INSERT INTO Documents (Name, Json)
            SELECT {DocumentOf(cluster)}, {json} FROM Clusters WHERE Name = {cluster}
            ON CONFLICT (Name) DO UPDATE SET Json = excluded.Json
            """, cancellationToken);
    }

    public Task ClearAsync(string cluster, CancellationToken cancellationToken = default) =>
        databases.UseAsync(database => ClearAsync(database, cluster, cancellationToken), cancellationToken);

    internal static Task<int> ClearAsync(
        ClusterDatabase database, string cluster, CancellationToken cancellationToken)
    {
        var name = DocumentOf(cluster);
        return database.Documents.Where(row => row.Name == name).ExecuteDeleteAsync(cancellationToken);
    }

    private static string DocumentOf(string cluster) => $"copy-failures/{cluster}";
}

/// <summary>The time is that of the first failure, and the message that of the last.</summary>
internal sealed record CopyFailure(DateTimeOffset Since, string Message);
