namespace Masterplan.Activities.Clusters.Records;

/// <summary>Small records in JSON, which several runs and hosts may change at the same time.</summary>
internal static class Documents
{
    /// <summary>In the order of their names.</summary>
    public static async Task<List<T>> ListDocumentsAsync<T>(
        this IDbContextFactory<ClusterDatabase> databases, string folder, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var found = await RecordQueries.Of(database).Documents(database, folder).ToListAsync(cancellationToken);
        return [.. found.OrderBy(row => row.Name, StringComparer.Ordinal).Select(row => JsonSerializer.Deserialize<T>(row.Json)!)];
    }

    public static async Task<T?> FindDocumentAsync<T>(
        this IDbContextFactory<ClusterDatabase> databases, string name, CancellationToken cancellationToken) where T : class =>
        Parse<T>(await ReadJsonAsync(databases, name, cancellationToken));

    /// <summary>Repeats the change if somebody else has written the document meanwhile. Null leaves it as it is.</summary>
    public static async Task<T?> ChangeDocumentAsync<T>(
        this IDbContextFactory<ClusterDatabase> databases, string name, Func<T?, T?> change, CancellationToken cancellationToken)
        where T : class
    {
        while (true)
        {
            var before = await ReadJsonAsync(databases, name, cancellationToken);
            if (change(Parse<T>(before)) is not { } changed)
                return Parse<T>(before);
            var after = JsonSerializer.Serialize(changed);
            if (after == before)
                return changed;
            if (await TryReplaceAsync(databases, name, before, after, cancellationToken))
                return changed;
        }
    }

    private static async Task<bool> TryReplaceAsync(
        IDbContextFactory<ClusterDatabase> databases, string name, string? before, string after, CancellationToken token)
    {
        if (databases is UnsavedRecords unsaved)
            return unsaved.TryReplaceDocument(name, before, after);

        await using var database = await databases.CreateDbContextAsync(token);
        var written = await database.Database.ExecuteSqlAsync($"""
            INSERT INTO Documents (Name, Json) VALUES ({name}, {after})
            ON CONFLICT (Name) DO UPDATE SET Json = excluded.Json WHERE Documents.Json = {before ?? ""}
            """, token);
        return written > 0;
    }

    private static T? Parse<T>(string? json) where T : class => json is null ? null : JsonSerializer.Deserialize<T>(json);

    private static async Task<string?> ReadJsonAsync(IDbContextFactory<ClusterDatabase> databases, string name, CancellationToken token)
    {
        if (databases is UnsavedRecords unsaved && unsaved.Documents.TryGetValue(name, out var json))
            return json;

        return await databases.UseAsync(
            database => database.Documents.Where(row => row.Name == name).Select(row => row.Json).FirstOrDefaultAsync(token), token);
    }
}
