using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Certificates.KeyRings;

/// <summary>Finds out whether a key ring belongs to a database, without creating or changing either.</summary>
internal sealed class KeyRingCheck(DirectoryInfo keys, IDbContextFactory<ClusterDatabase> databases)
{
    /// <summary>
    /// A ciphertext has the id of its key after four bytes. Backups and saved logs are large, and name no further keys.
    /// The audit log's key outlives all clusters, and must not bind an empty database to a lost ring.
    /// </summary>
    private const string KeysOfSecrets =
        "SELECT DISTINCT substr(Content, 5, 16) FROM Secrets WHERE Name NOT LIKE 'clusters/%/backups/%' AND Name NOT LIKE 'audit/%'";

    private volatile bool _belongs;

    internal KeyRingFolder Folder { get; } = new(keys);

    /// <summary>One known key is enough, so that a secret under a lost key does not lock the user out of all others.</summary>
    public void RefuseOther()
    {
        if (_belongs)
            return;
        var (needed, state) = (NeededKeys(), KeyRingState.Read(databases));
        var held = Folder.ReadFiles().Keys;
        RefuseOutdated(held, state);
        if (needed.Count > 0 && !held.Any(key => needed.Contains(key.Id)))
        {
            var found = held.Count == 0 ? "is missing or empty" : "belongs to another database";
            throw new SecretException($"The key ring '{keys.FullName}' {found}: this database's secrets need the file "
                + $"'{RingKey.FileOf(needed.First())}'. Nothing was written. Correct MASTERPLAN_KEYS, or restore the key ring there.");
        }

        // Another host may still store the first secret with another ring.
        _belongs = needed.Count > 0;
    }

    /// <summary>Read the state before the keys, because a key's file exists before the state makes it current.</summary>
    internal void RefuseOutdated(IReadOnlyList<RingKey> held, KeyRingState? state)
    {
        if (state?.Outdates(held) == true)
        {
            throw new SecretException(
                $"The key ring '{keys.FullName}' is from before its replacement: it lacks the file '{RingKey.FileOf(state.Current)}'. "
                + "Nothing was written. Copy the new key ring there, or correct MASTERPLAN_KEYS.");
        }
    }

    internal HashSet<Guid> NeededKeys()
    {
        using var database = databases.CreateDbContext();
        database.Database.OpenConnection();
        using var command = database.Database.GetDbConnection().CreateCommand();
        command.CommandText = KeysOfSecrets;
        using var reader = command.ExecuteReader();
        var ids = new HashSet<Guid>();
        while (reader.Read())
            if (reader.GetValue(0) is byte[] { Length: 16 } id)
                ids.Add(new Guid(id));
        return ids;
    }
}
