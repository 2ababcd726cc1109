using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>Reads the stored secrets, and keeps every change in memory.</summary>
internal sealed class UnsavedSecrets(ISecretStore stored) : ISecretStore
{
    private readonly ConcurrentDictionary<string, byte[]?> _changed = new(StringComparer.Ordinal);

    public bool HasChanges => !_changed.IsEmpty;

    public byte[]? Read(string name) =>
        _changed.TryGetValue(name, out var content) ? content : stored.Read(name);

    public IReadOnlyList<string> List(string prefix)
    {
        var saved = stored.List(prefix);
        var changed = _changed.Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal));
        return [.. saved.Union(changed).Where(name => !IsDeleted(name))];
    }

    public void Write(string name, ReadOnlySpan<byte> content) => _changed[name] = content.ToArray();

    public byte[] ReadOrAdd(string name, Func<byte[]> create) =>
        Read(name) ?? _changed.AddOrUpdate(name, _ => create(), (_, known) => known ?? create())!;

    public void DeleteAll(string prefix)
    {
        var name = prefix.TrimEnd('/');
        foreach (var found in List(name))
        {
            if (found == name || found.StartsWith($"{name}/", StringComparison.Ordinal))
                _changed[found] = null;
        }
    }

    private bool IsDeleted(string name) => _changed.TryGetValue(name, out var content) && content is null;
}
