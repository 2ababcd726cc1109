using System.Threading.Channels;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Etcd;

namespace Masterplan.Rehearsal.Kubernetes.Api;

internal sealed class ObjectStore
{
    private const int HistoryKept = 1000;
    private readonly Lock _gate = new();
    private readonly IKeyspace _keys;
    private readonly Dictionary<string, SortedList<string, StoredObject>> _byType = new(StringComparer.Ordinal);
    private readonly Queue<StoreEvent> _history = new();
    private readonly Dictionary<Channel<StoreEvent>, string> _watchers = [];
    private Written? _written;
    private long _historyBegins;
    private long _seen;

    public ObjectStore(IKeyspace keys)
    {
        _keys = keys;
        _historyBegins = _seen = keys.Follow(Found, Follow);
    }

    /// <summary>Called in order of revision. Handlers must return quickly.</summary>
    public event Action<StoreEvent>? Changed;

    /// <summary>A list that is read later contains at least all changes up to this revision.</summary>
    public long Revision => Interlocked.Read(ref _seen);

    public StoredObject? Get(string key)
    {
        lock (_gate)
            return _byType.GetValueOrDefault(TypeOf(key))?.GetValueOrDefault(key);
    }

    public IReadOnlyList<StoredObject> List(string prefix)
    {
        lock (_gate)
        {
            if (_byType.GetValueOrDefault(TypeOf(prefix)) is not { } objects)
                return [];
            return TypeOf(prefix) == prefix ? [.. objects.Values]
                : [.. objects.Values.Where(o => o.Key.StartsWith(prefix, StringComparison.Ordinal))];
        }
    }

    /// <summary>The store may keep the value, so the caller must not change it afterwards.</summary>
    public StoredObject Put(string key, JsonObject value)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(value);
        _written = new(bytes, value);
        _keys.Put(key, bytes);
        return Get(key)!;
    }

    public bool Delete(string key) => _keys.Delete(key);

    public ChannelReader<StoreEvent>? Watch(string prefix, long after, CancellationToken cancellationToken)
    {
        var channel = Channel.CreateUnbounded<StoreEvent>();
        lock (_gate)
        {
            if (after < _historyBegins)
                return null;
            foreach (var past in _history.Where(e => e.Revision > after && e.Key.StartsWith(prefix, StringComparison.Ordinal)))
                channel.Writer.TryWrite(past);
            _watchers[channel] = prefix;
        }

        cancellationToken.Register(() =>
        {
            lock (_gate)
                _watchers.Remove(channel);

            channel.Writer.TryComplete();
        });
        return channel.Reader;
    }

    private static string TypeOf(string key)
    {
        var slash = key.IndexOf('/', "/registry/".Length);
        return key[..(key.IndexOf('/', slash + 1) + 1)];
    }

    private StoredObject Parse(KeyValue key)
    {
        var value = _written is { } own && own.Bytes == key.Value ? own.Value : (JsonObject)Json.ParseFully(key.Value)!;
        value.Make("metadata")["resourceVersion"] = key.ModRevision.ToString();
        return new StoredObject(key.Key, key.ModRevision, value);
    }

    private void Found(KeyValue key)
    {
        if (key.Key.StartsWith("/registry/", StringComparison.Ordinal))
            Keep(Parse(key));
    }

    private void Keep(StoredObject stored)
    {
        if (!_byType.TryGetValue(TypeOf(stored.Key), out var objects))
            _byType[TypeOf(stored.Key)] = objects = new SortedList<string, StoredObject>(StringComparer.Ordinal);
        objects[stored.Key] = stored;
    }

    private void Follow(KeyChange change)
    {
        if (!change.Key.StartsWith("/registry/", StringComparison.Ordinal))
        {
            Interlocked.Exchange(ref _seen, change.Revision);
            return;
        }

        StoreEvent happened;
        lock (_gate)
        {
            var before = _byType.GetValueOrDefault(TypeOf(change.Key))?.GetValueOrDefault(change.Key);
            var after = change.After is { } value ? Parse(value) : null;
            if (after is not null)
                Keep(after);
            else
                _byType.GetValueOrDefault(TypeOf(change.Key))?.Remove(change.Key);
            Interlocked.Exchange(ref _seen, change.Revision);
            happened = new StoreEvent(change.Revision, change.Key, before, after);
            _history.Enqueue(happened);
            while (_history.Count > HistoryKept)
                _historyBegins = _history.Dequeue().Revision;
            foreach (var (channel, prefix) in _watchers)
                if (change.Key.StartsWith(prefix, StringComparison.Ordinal))
                    channel.Writer.TryWrite(happened);
        }

        Changed?.Invoke(happened);
    }

    private sealed record Written(byte[] Bytes, JsonObject Value);
}

/// <summary>Before is null for a new object, After for a deleted one.</summary>
internal sealed record StoreEvent(long Revision, string Key, StoredObject? Before, StoredObject? After);

/// <summary>Shared between threads. Clone the value before changing it.</summary>
internal sealed record StoredObject(string Key, long Revision, JsonObject Value)
{
    public string? NodeName { get; } = Value.NodeName();

    public string?[] Owners { get; } = [.. Value.Owners().Select(owner => owner.Text("uid"))];
}
