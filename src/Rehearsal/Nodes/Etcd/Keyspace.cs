using Masterplan.Rehearsal.Cloud.State;

namespace Masterplan.Rehearsal.Nodes.Etcd;

/// <summary>Each change is in the journal before the call returns, so that a kill loses only unconfirmed changes.</summary>
internal sealed class Keyspace : IKeyspace, IDisposable
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, KeyValue> _keys = new(StringComparer.Ordinal);
    private readonly LineFile _journal;

    public Keyspace(string folder)
    {
        Directory.CreateDirectory(folder);
        _journal = new(Path.Combine(folder, "keys.jsonl"));
        foreach (var line in _journal.Lines)
            Apply(JsonSerializer.Deserialize<Entry>(line.Span)!);
        _journal.Replace(_keys.Values.OrderBy(k => k.ModRevision).Select(k => new Entry(k.Key, k, k.ModRevision))
            .Append(new("\0", null, Revision)).Select(e => JsonSerializer.SerializeToUtf8Bytes(e)));
    }

    /// <summary>Called in order of revision, under the lock. Handlers must return quickly.</summary>
    public event Action<KeyChange>? Changed;

    public long Revision { get; private set; } = 1;

    public long Size => WithPrefix("").Sum(k => (long)k.Value.Length);

    public KeyValue? Get(string key)
    {
        lock (_gate)
            return _keys.GetValueOrDefault(key);
    }

    public IReadOnlyList<KeyValue> WithPrefix(string prefix)
    {
        lock (_gate)
            return [.. _keys.Values.Where(k => k.Key.StartsWith(prefix, StringComparison.Ordinal))];
    }

    public KeyValue Put(string key, byte[] value)
    {
        lock (_gate)
        {
            var before = _keys.GetValueOrDefault(key);
            var after = new KeyValue(key, value, before?.CreateRevision ?? Revision + 1, Revision + 1, (before?.Version ?? 0) + 1);
            Commit(new(key, after, Revision + 1), before);
            return after;
        }
    }

    public bool Delete(string key)
    {
        lock (_gate)
        {
            if (_keys.GetValueOrDefault(key) is not { } before)
                return false;
            Commit(new(key, null, Revision + 1), before);
            return true;
        }
    }

    public void AdvanceTo(long revision)
    {
        lock (_gate)
            Write(new("\0", null, revision));
    }

    public T Transact<T>(Func<Keyspace, T> work)
    {
        lock (_gate)
            return work(this);
    }

    public long Follow(Action<KeyValue> found, Action<KeyChange> changed)
    {
        lock (_gate)
        {
            foreach (var key in _keys.Values)
                found(key);
            Changed += changed;
            return Revision;
        }
    }

    public void Dispose() => _journal.Dispose();

    private void Commit(Entry entry, KeyValue? before)
    {
        Write(entry);
        Changed?.Invoke(new(entry.Revision, entry.Key, before, entry.Value));
    }

    private void Write(Entry entry)
    {
        _journal.Append(JsonSerializer.SerializeToUtf8Bytes(entry));
        Apply(entry);
    }

    private void Apply(Entry entry)
    {
        Revision = Math.Max(Revision, entry.Revision);
        if (entry.Value is null)
            _keys.Remove(entry.Key);
        else
            _keys[entry.Key] = entry.Value;
    }

    /// <summary>Without a value, the key was deleted.</summary>
    private sealed record Entry(string Key, KeyValue? Value, long Revision);
}

/// <summary>A simulated etcd here, a real one in the lab.</summary>
internal interface IKeyspace
{
    /// <summary>Followers have seen the change when this returns.</summary>
    KeyValue Put(string key, byte[] value);

    bool Delete(string key);

    /// <summary>Reports all keys, then each change in order of revision. Returns the revision of the first part.</summary>
    long Follow(Action<KeyValue> found, Action<KeyChange> changed);
}

/// <summary>Before is null for a new key, After for a deleted one.</summary>
internal sealed record KeyChange(long Revision, string Key, KeyValue? Before, KeyValue? After);

internal sealed record KeyValue(string Key, byte[] Value, long CreateRevision, long ModRevision, long Version);

/// <summary>Another writer has changed the key. Read it again, then retry.</summary>
internal sealed class StaleKeyException(string key) : Exception($"Key '{key}' has been changed meanwhile.");

/// <summary>Stored among the cluster's keys, so that snapshots contain users and roles.</summary>
internal sealed class EtcdAccess
{
    private const string Root = "root";
    private const string Key = "\0access";

    public bool IsEnabled { get; set; }

    public Dictionary<string, HashSet<string>> Users { get; init; } = [];

    public Dictionary<string, HashSet<Permission>> Roles { get; init; } = [];

    public static EtcdAccess Of(Keyspace keys) =>
        keys.Get(Key) is { } stored ? JsonSerializer.Deserialize<EtcdAccess>(stored.Value)! : new();

    public static void Change(Keyspace keys, Action<EtcdAccess> change) => keys.Transact(_ =>
    {
        var access = Of(keys);
        change(access);
        return keys.Put(Key, JsonSerializer.SerializeToUtf8Bytes(access));
    });

    /// <summary>The user is the common name of a certificate. Null instead of a key asks for root's permissions.</summary>
    public bool Permits(string user, string? key, bool writes)
    {
        if (!IsEnabled)
            return true;
        var roles = Users.GetValueOrDefault(user) ?? [];
        return roles.Contains(Root) || (key is not null && roles.SelectMany(role => Roles.GetValueOrDefault(role) ?? []).Any(permission =>
            (permission.IsPrefix ? key.StartsWith(permission.Key, StringComparison.Ordinal) : key == permission.Key)
                && permission.Kind.Contains(writes ? "write" : "read", StringComparison.Ordinal)));
    }

    /// <summary>Kind is read, write or readwrite.</summary>
    public sealed record Permission(string Key, bool IsPrefix, string Kind);
}
