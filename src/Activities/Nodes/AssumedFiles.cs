using System.Collections.Concurrent;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes;

/// <summary>The files that a previewed run would have written or removed by now.</summary>
internal sealed class AssumedFiles
{
    private readonly ConcurrentDictionary<string, ConcurrentDictionary<string, NodeFile?>> _nodes =
        new(StringComparer.Ordinal);

    /// <summary>By path. Null is a file that is removed.</summary>
    public ConcurrentDictionary<string, NodeFile?> Of(string node) =>
        _nodes.GetOrAdd(node, _ => new(StringComparer.Ordinal));

    public void Write(string node, IEnumerable<NodeFile> files)
    {
        foreach (var file in files)
            Of(node)[file.Path] = file;
    }

    public void Remove(string node, IEnumerable<string> paths)
    {
        foreach (var path in paths)
            Of(node)[path] = null;
    }
}
