using System.Data.Common;
using Masterplan.Activities.Clusters.Records;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Activities.Certificates.KeyRings;

/// <summary>The one key of the ring that encrypts. The database is asked each time, because any host may replace it.</summary>
internal sealed class CurrentKey(KeyRingCheck check, IDbContextFactory<ClusterDatabase> databases)
{
    private readonly Lock _creation = new();
    private volatile KeyRingState? _lastState;
    private volatile HashSet<Guid> _used = [];

    /// <summary>For secrets and copies in buckets, which every key of the ring opens.</summary>
    public IDataProtector ForStorage => new RingProtector(ToEncrypt, AllKeys, KeyRingSetup.Purpose);

    /// <summary>For sessions and saved plans. A replaced key opens none, because its holder could forge them.</summary>
    public IDataProtectionProvider ForProofs => new RingProtector(ToEncrypt, _ => ToVerify());

    /// <summary>Creates the first key of an empty ring, unless the database needs another ring.</summary>
    public KeySet ToEncrypt()
    {
        check.RefuseOther();
        var (state, ring) = (ReadState(), check.Folder.Read());
        if (ring.Keys.Count == 0)
            ring = CreateFirst();

        return ring.Only(Choose(ring, state));
    }

    public RingKey Choose(KeySet ring, KeyRingState? state)
    {
        check.RefuseOutdated(ring.Keys, state);
        return KeyRingState.Choose(ring.Keys, state, () => KeysOfSecrets(ring));
    }

    private KeySet CreateFirst()
    {
        lock (_creation)
        {
            if (check.Folder.ReadFiles() is { Keys.Count: 0 } empty)
                check.Folder.Add(empty.Generate());

            return check.Folder.ReadFiles();
        }
    }

    private KeySet AllKeys(byte[] ciphertext)
    {
        var ring = check.Folder.Read();
        if (ring.Opens(ciphertext))
            return ring;

        (var state, ring) = (ReadState(), check.Folder.Read());
        check.RefuseOutdated(ring.Keys, state);
        return ring;
    }

    private KeySet ToVerify()
    {
        try
        {
            var (state, ring) = (ReadState(), check.Folder.Read());
            return ring.Keys.Count == 0 ? ring : ring.Only(Choose(ring, state));
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException)
        {
            // The request then fails with the database's outage, instead of leading to the login page.
            var ring = check.Folder.Read();
            return ring.Only(KeyRingState.Choose(ring.Keys, _lastState, () => _used));
        }
    }

    private KeyRingState? ReadState() => _lastState = KeyRingState.Read(databases);

    /// <summary>Once a secret has the newest key, further readings cannot change the choice.</summary>
    private HashSet<Guid> KeysOfSecrets(KeySet ring)
    {
        var (used, newest) = (_used, ring.Keys.MaxBy(key => key.Number)!);
        return used.Contains(newest.Id) ? used : _used = check.NeededKeys();
    }
}
