using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Store;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Access;

/// <summary>The key of the audit log's seal. It is an ordinary secret, so exports and a replaced key ring keep it.</summary>
internal sealed class AuditKey(
    IDbContextFactory<ClusterDatabase> databases, IDataProtector protector, KeyRingCheck ring, TimeProvider clock)
{
    public const string Name = "audit/key";

    private const string Store = """
        INSERT INTO Secrets (Name, Content) VALUES (@p0, @p1)
        ON CONFLICT (Name) DO UPDATE SET Content = excluded.Content WHERE Secrets.Content = @p2
        """;

    /// <summary>Requests use the key in memory. The key ring may be restored meanwhile.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(10);

    private volatile Reading? _last;

    /// <summary>Null if the log has no key. Throws if the key ring does not open it.</summary>
    public byte[]? Read() => new SecretStore(databases, protector).Read(Name);

    /// <summary>Returns the part that runs in a line's transaction, where a new key is stored together with its first seal.</summary>
    public Func<IWriteSession, (byte[]? Key, bool IsNew)> Prepare()
    {
        var reading = _last;
        if (reading is null || clock.GetElapsedTime(reading.At) > Fresh)
        {
            reading = Look();
            _last = reading.Unstored is null ? reading : null;
        }

        return session =>
        {
            if (reading.Unstored is null)
                return (reading.Key, false);
            if (session.Execute(Store, Name, reading.Unstored, reading.Lost) > 0)
                return (reading.Key, true);

            return (TryOpen(session.Scalar("SELECT Content FROM Secrets WHERE Name = @p0", Name) as byte[]), false);
        };
    }

    private Reading Look()
    {
        var now = clock.GetTimestamp();
        try
        {
            // A line of the log is no reason to create a key ring.
            if (ring.Folder.Read().Keys.Count == 0)
                return new(now, Key: null);

            using var database = databases.CreateDbContext();
            var stored = RecordQueries.Of(database).Secret(database, Name)?.Content;
            if (TryOpen(stored) is { } key)
                return new(now, key);

            // Only the database's other secrets can prove that this ring is the right one, and that the key is lost.
            if (stored is not null && ring.NeededKeys().Count == 0)
                return new(now, Key: null);

            var created = RandomNumberGenerator.GetBytes(32);
            return new(now, created) { Unstored = protector.Protect(created), Lost = stored ?? [] };
        }
        catch (SecretException)
        {
            return new(now, Key: null);
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException)
        {
            // The write of the line reports the outage.
            return _last ?? new(now, Key: null);
        }
    }

    private byte[]? TryOpen(byte[]? stored)
    {
        try
        {
            return stored is null ? null : protector.Unprotect(stored);
        }
        catch (Exception exception) when (exception is CryptographicException or SecretException)
        {
            return null;
        }
    }

    private sealed record Reading(long At, byte[]? Key)
    {
        /// <summary>The encrypted form of a new key.</summary>
        public byte[]? Unstored { get; init; }

        /// <summary>The stored key that it replaces.</summary>
        public byte[] Lost { get; init; } = [];
    }
}
