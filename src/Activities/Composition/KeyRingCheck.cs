using System.Xml;
using System.Xml.Linq;
using Masterplan.Activities.Records;

namespace Masterplan.Activities.Composition;

/// <summary>Finds out whether a key ring belongs to a database, without creating or changing either.</summary>
public sealed class KeyRingCheck(DirectoryInfo keys, IDbContextFactory<ClusterDatabase> databases)
{
    /// <summary>A ciphertext has the id of its key after four bytes. Backups are large, and name no further keys.</summary>
    private const string KeysOfSecrets = "SELECT DISTINCT substr(Content, 5, 16) FROM Secrets WHERE Name NOT LIKE 'clusters/%/backups/%'";

    private volatile bool _belongs;

    /// <summary>One known key is enough, so that a secret under a lost key does not lock the user out of all others.</summary>
    public void RefuseOther()
    {
        if (_belongs)
            return;
        var (needed, held) = (NeededKeys(), IdsOf(keys));
        if (needed.Count > 0 && !needed.Overlaps(held))
        {
            var found = held.Count == 0 ? "is missing or empty" : "belongs to another database";
            throw new SecretException($"The key ring '{keys.FullName}' {found}: this database's secrets need the file "
                + $"'key-{needed.First()}.xml'. Nothing was written. Correct MASTERPLAN_KEYS, or restore the key ring there.");
        }

        // Another host may still store the first secret with another ring.
        _belongs = needed.Count > 0;
    }

    /// <summary>The ring has decrypted a secret of the database.</summary>
    internal void Confirm() => _belongs = true;

    internal static List<Guid> IdsOf(DirectoryInfo keys)
    {
        try
        {
            var files = Directory.Exists(keys.FullName) ? keys.GetFiles("*.xml") : [];
            return [.. files.Select(file => (Guid?)XElement.Load(file.FullName).Attribute("id")).OfType<Guid>()];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or XmlException or FormatException)
        {
            throw new SecretException($"The key ring '{keys.FullName}' cannot be read: {exception.Message} Check its files and their "
                + "permissions, or restore it.", exception);
        }
    }

    private HashSet<Guid> NeededKeys()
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
