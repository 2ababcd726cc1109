using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes;

internal sealed class HostKeys(ClusterRegistry registry)
{
    private readonly ConcurrentDictionary<string, string> _seen = new(StringComparer.Ordinal);

    public string? Known(NodeTarget target) => _seen.GetValueOrDefault(Key(target));

    public async Task CheckAsync(NodeTarget target, string hostKey, CancellationToken cancellationToken = default)
    {
        var known = (await registry.NodeAsync(target.Cluster, target.Name, cancellationToken)).HostKey;
        if (known is null)
            await registry.RememberAsync(target.Cluster, target.Name, row => row.HostKey = hostKey, cancellationToken);
        else if (known != hostKey)
            throw new NodeException(
                $"Node '{target.Name}' at {target.Address} shows another host key than at first contact: expected '{known}', "
                    + $"found '{hostKey}'. Another machine may answer at its address; nothing was sent to it.", isTransient: false);
        _seen[Key(target)] = hostKey;
    }

    private static string Key(NodeTarget target) => $"{target.Cluster} {target.Name} {target.Address}";
}
