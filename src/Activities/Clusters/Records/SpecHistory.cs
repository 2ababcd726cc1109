using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>The revisions of each cluster's spec. A spec that has come from elsewhere is the newest, even before it has a row.</summary>
internal sealed class SpecHistory(IDbContextFactory<ClusterDatabase> databases)
{
    private const int MostPaths = 5;

    /// <summary>Call it in the transaction that changes the row.</summary>
    public static async Task AddAsync(ClusterDatabase database, ClusterRow row, Author author, DateTimeOffset? at, CancellationToken token)
    {
        var last = await FindLastAsync(database, row.Name, token);
        var next = Revision.After(last, row, author, at);
        if (ReferenceEquals(next, last))
            return;

        await database.Database.ExecuteSqlAsync($"""
            INSERT INTO Revisions (Cluster, Number, Json) VALUES ({row.Name}, {next.Number}, {JsonSerializer.Serialize(next)})
            ON CONFLICT (Cluster, Number) DO NOTHING
            """, token);
    }

    /// <summary>Newest first.</summary>
    public async Task<List<Revision>> ListAsync(ClusterRow cluster, CancellationToken token)
    {
        var rows = await databases.UseAsync(database => NewestFirst(database, cluster.Name).ToListAsync(token), token);
        var stored = rows.ConvertAll(Parse);
        var current = Revision.After(stored.FirstOrDefault(), cluster, Author.Unknown, at: null);
        return [.. stored.Prepend(current).DistinctBy(revision => revision.Number)];
    }

    /// <summary>Without a number, it is the current one.</summary>
    public async Task<Revision> GetAsync(ClusterRow cluster, int? number, CancellationToken token)
    {
        await using var database = await databases.CreateDbContextAsync(token);
        var current = Revision.After(await FindLastAsync(database, cluster.Name, token), cluster, Author.Unknown, at: null);
        if (number is null || number == current.Number)
            return current;

        var row = await database.Revisions.FindAsync([cluster.Name, number], token) ?? throw new ConfigurationException(
            $"The spec of cluster '{cluster.Name}'", "revision", $"It has no revision {number}. The newest is {current.Number}.");
        return Parse(row.Json);
    }

    /// <summary>One sentence for each revision whose changes these take back.</summary>
    public async Task<List<string>> UndoneByAsync(string cluster, IReadOnlyList<FieldChange> changes, CancellationToken token)
    {
        if (changes.Count == 0 || await databases.UseAsync(database => FindLastAsync(database, cluster, token), token) is not { } last)
            return [];

        var sentences =
            from change in changes
            let earlier = last.LastChanges.GetValueOrDefault(change.Path)
            where earlier is not null && earlier.From == change.To
            group change.Path by earlier with { From = null } into paths
            orderby paths.Key.Revision
            select Describe(paths.Key, [.. paths]);
        return [.. sentences];
    }

    private static string Describe(LastChange change, List<string> paths)
    {
        var origin = change is { Author: { } author, At: { } at } ? $" by {author} ({at.UtcDateTime:yyyy-MM-dd HH:mm} UTC)" : "";
        var more = paths.Count > MostPaths ? $" and {paths.Count - MostPaths} more" : "";
        return $"This undoes revision {change.Revision}{origin}: {string.Join(", ", paths.Take(MostPaths))}{more}.";
    }

    private static IQueryable<string> NewestFirst(ClusterDatabase database, string cluster) =>
        database.Revisions.Where(row => row.Cluster == cluster).OrderByDescending(row => row.Number).Select(row => row.Json);

    private static async Task<Revision?> FindLastAsync(ClusterDatabase database, string cluster, CancellationToken token) =>
        await NewestFirst(database, cluster).FirstOrDefaultAsync(token) is { } json ? Parse(json) : null;

    private static Revision Parse(string json) => JsonSerializer.Deserialize<Revision>(json)!;
}
