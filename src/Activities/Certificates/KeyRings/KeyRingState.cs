using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Certificates.KeyRings;

/// <summary>Names the key that all hosts of a database encrypt with. It exists from the first replacement on.</summary>
internal sealed record KeyRingState(Guid Current)
{
    public const string Document = "key-ring";

    /// <summary>The key that a replacement has added, and that nothing uses yet.</summary>
    public Guid? Next { get; init; }

    public DateTimeOffset? BegunAt { get; init; }

    /// <summary>The hosts that lack <see cref="Next"/>, with the time of their last look.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> Lacking { get; init; } = new Dictionary<string, DateTimeOffset>();

    public IReadOnlyList<Guid> Retired { get; init; } = [];

    /// <summary>Plain SQL, because each command would wait for the translation of a query.</summary>
    public static KeyRingState? Read(IDbContextFactory<ClusterDatabase> databases)
    {
        using var database = databases.CreateDbContext();
        database.Database.OpenConnection();
        using var command = database.Database.GetDbConnection().CreateCommand();
        command.CommandText = $"SELECT Json FROM Documents WHERE Name = '{Document}'";
        return command.ExecuteScalar() is string json ? JsonSerializer.Deserialize<KeyRingState>(json) : null;
    }

    /// <summary>
    /// The key that encrypts. A new or imported database names none of these keys, so its secrets decide.
    /// Without secrets it takes the newest key, because the admin's copy of a ring is from before that key's activation.
    /// </summary>
    public static RingKey Choose(IReadOnlyList<RingKey> keys, KeyRingState? state, Func<IReadOnlySet<Guid>> keysOfSecrets)
    {
        var ordered = keys.OrderBy(key => key.Number).ThenBy(key => key.CreatedAt).ThenBy(key => key.Id).ToList();
        var chosen = ordered.Find(key => key.Id == state?.Current) ?? Infer(ordered, keysOfSecrets);
        return ordered.FindLast(key => key.IsActivated && key.Number > chosen.Number) ?? chosen;
    }

    /// <summary>A ring with none of the named keys is not outdated: an import brings the state of another ring along.</summary>
    public bool Outdates(IReadOnlyList<RingKey> keys) =>
        keys.All(key => key.Id != Current) && keys.Any(key => Retired.Contains(key.Id));

    private static RingKey Infer(List<RingKey> ordered, Func<IReadOnlySet<Guid>> keysOfSecrets)
    {
        if (ordered[^1].Number == 0)
            return ordered[0];

        var used = keysOfSecrets();
        if (used.Count == 0)
            return ordered[^1];

        return ordered.FindLast(key => key.Number > 0 && used.Contains(key.Id)) ?? ordered[0];
    }
}
