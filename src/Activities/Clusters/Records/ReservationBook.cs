namespace Masterplan.Activities.Clusters.Records;

/// <summary>
/// What runs hold, or have changed for a while.
/// A reservation is stored before its change, and deleted after the change is undone.
/// </summary>
internal sealed class ReservationBook(IDbContextFactory<ClusterDatabase> databases) : IStoresRecords
{
    /// <summary>In the order of their subjects.</summary>
    public async Task<IReadOnlyList<T>> ListAsync<T>(
        string cluster, string kind, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var rows = await RecordQueries.Of(database)
            .Reservations(database, cluster, kind)
            .ToListAsync(cancellationToken);
        var found = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        foreach (var row in rows)
            found[row.Subject] = row.Json;

        if (databases is UnsavedRecords unsaved)
        {
            foreach (var (key, json) in unsaved.Reservations.Where(one => one.Key.Cluster == cluster && one.Key.Kind == kind))
                found[key.Subject] = json;
        }

        return [.. found.Values.OfType<string>().Select(json => JsonSerializer.Deserialize<T>(json)!)];
    }

    /// <summary>The reservations of all clusters whose JSON contains an id.</summary>
    public async Task<List<T>> SearchAsync<T>(string kind, string id, CancellationToken cancellationToken)
    {
        var encoded = JsonEncodedText.Encode(id).Value;
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var found = await RecordQueries.Of(database).ReservationsWithText(database, kind, encoded).ToListAsync(cancellationToken);
        return found.ConvertAll(json => JsonSerializer.Deserialize<T>(json)!);
    }

    public T? Find<T>(ReservationKey key) where T : class => Parse<T>(ReadJson(key));

    /// <summary>False if another run was faster.</summary>
    public bool TryAdd<T>(ReservationKey key, T reservation)
    {
        if (databases is UnsavedRecords && ReadJson(key) is not null)
            return false;

        var json = JsonSerializer.Serialize(reservation);
        return Write(key, json, $"""
            INSERT INTO Claims (Cluster, Kind, Subject, Json) VALUES ({key.Cluster}, {key.Kind}, {key.Subject}, {json})
            ON CONFLICT (Cluster, Kind, Subject) DO NOTHING
            """);
    }

    public void Save<T>(ReservationKey key, T reservation)
    {
        var json = JsonSerializer.Serialize(reservation);
        Write(key, json, $"""
            INSERT INTO Claims (Cluster, Kind, Subject, Json) VALUES ({key.Cluster}, {key.Kind}, {key.Subject}, {json})
            ON CONFLICT (Cluster, Kind, Subject) DO UPDATE SET Json = excluded.Json
            """);
    }

    /// <summary>Repeats the change if another run has written the reservation meanwhile.</summary>
    public T Change<T>(ReservationKey key, Func<T?, T> change) where T : class
    {
        while (true)
        {
            var before = ReadJson(key);
            var changed = change(Parse<T>(before));
            var isStored = before is null
                ? TryAdd(key, changed)
                : TryReplace(key, before, JsonSerializer.Serialize(changed));
            if (isStored)
                return changed;
        }
    }

    public void Delete(ReservationKey key) => Write(key, json: null, $"""
        DELETE FROM Claims WHERE Cluster = {key.Cluster} AND Kind = {key.Kind} AND Subject = {key.Subject}
        """);

    private static T? Parse<T>(string? json) where T : class =>
        json is null ? null : JsonSerializer.Deserialize<T>(json);

    private bool TryReplace(ReservationKey key, string before, string after) => before == after || Write(key, after, $"""
        UPDATE Claims SET Json = {after}
        WHERE Cluster = {key.Cluster} AND Kind = {key.Kind} AND Subject = {key.Subject} AND Json = {before}
        """);

    private string? ReadJson(ReservationKey key)
    {
        if (databases is UnsavedRecords unsaved && unsaved.Reservations.TryGetValue(key, out var json))
            return json;

        using var database = databases.CreateDbContext();
        return RecordQueries.Of(database).Reservation(database, key.Cluster, key.Kind, key.Subject);
    }

    private bool Write(ReservationKey key, string? json, FormattableString statement)
    {
        if (databases is UnsavedRecords unsaved)
        {
            unsaved.Reservations[key] = json;
            return true;
        }

        using var database = databases.CreateDbContext();
        return database.Database.ExecuteSql(statement) > 0;
    }
}

/// <summary>A kind of which a cluster has only one reservation has no subject.</summary>
internal sealed record ReservationKey(string Cluster, string Kind, string Subject = "");

internal static class ReservationKinds
{
    /// <summary>
    /// One list for all drained nodes, so that two runs cannot both take the last free place.
    /// </summary>
    public const string Nodes = "nodes";
    public const string Work = "work";
    public const string Lock = "lock";
    public const string ControlPlane = "control-plane";
    public const string Replicas = "replicas";
    public const string Restarts = "restarts";
    public const string Spares = "spares";
    public const string Stop = "stop";
    public const string Commands = "commands";
    public const string Hooks = "hooks";
    public const string Joins = "joins";
    public const string Apply = "apply";
    public const string Backups = "backups";

    /// <summary>The last restore. It stays, because it ends the cordons of runs whose end it has undone.</summary>
    public const string Restore = "restore";

    /// <summary>The records are from the middle of a run that this host does not have.</summary>
    public const string LostRun = "lost-run";

    /// <summary>An upgrade, its soak, or its rollback. It stays as the way back.</summary>
    public const string Upgrade = "upgrade";
}

internal sealed class ReservationRow
{
    public required string Cluster { get; init; }

    public required string Kind { get; init; }

    public required string Subject { get; init; }

    public required string Json { get; init; }
}
