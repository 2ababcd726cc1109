using System.Collections.Concurrent;
using Masterplan.Activities.Nodes.Connections;
using Renci.SshNet;

namespace Masterplan.Activities.Nodes.Ssh;

internal sealed class SshConnector(HostKeys hostKeys, SshBastions bastions, TimeProvider clock) : INodeConnector, IDisposable
{
    private readonly ConcurrentDictionary<string, SshConnection> _connections = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SshBridge> _bridges = new(StringComparer.Ordinal);

    /// <summary>By node. Masters may be replaced while a connection exists.</summary>
    private readonly ConcurrentDictionary<string, IReadOnlyList<NodeTarget>> _masters = new(StringComparer.Ordinal);

    public async Task<INode> OpenAsync(NodeTarget target, CancellationToken cancellationToken = default)
    {
        _masters[Key(target)] = target.Masters;
        var connection = _connections.GetOrAdd(Key(target), Create);
        if (target.IsForReading && connection.IsInUse)
            connection = _connections.GetOrAdd($"{Key(target)} reading", Create);

        await connection.EnterAsync(cancellationToken);
        return new SshNode(target.Name, connection);

        SshConnection Create(string key) => new(target, token => ConnectAsync(target, token), clock) { Bastions = bastions };
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values)
            connection.Dispose();
        foreach (var bridge in _bridges.Values)
            bridge.Dispose();
    }

    /// <summary>A new cluster may have the name and the addresses of a deleted one, but has another key.</summary>
    private static string Key(NodeTarget target) =>
        $"{target.Cluster} {target.Name} {target.Address} {target.Key.PublicKey} {target.FirstBastion?.GetHashCode()}";

    private async Task<ISshSession> ConnectAsync(NodeTarget target, CancellationToken cancellationToken)
    {
        var masters = _masters[Key(target)];
        if (masters.Count == 0)
            return await ConnectToPublicAsync(target, cancellationToken);

        return await LogInAsync(target, await FindWayAsync(masters, target.Address, cancellationToken), cancellationToken);
    }

    private async Task<SshSession> ConnectToPublicAsync(NodeTarget target, CancellationToken cancellationToken)
    {
        var bridge = target.Bastion is null ? null : bastions.BridgeOf(target.Bastion);
        var way = bridge is null ? null : await bridge.OpenAsync(target.Address, SshSession.Port, cancellationToken);
        return await LogInAsync(target, way, cancellationToken);
    }

    private async Task<SshSession> LogInAsync(NodeTarget target, ForwardedPortLocal? way, CancellationToken cancellationToken)
    {
        try
        {
            return await SshSession.ConnectAsync(target, hostKeys, way, cancellationToken);
        }
        catch when (way is not null)
        {
            SshSession.Close(way);
            throw;
        }
    }

    private async Task<ForwardedPortLocal> FindWayAsync(
        IReadOnlyList<NodeTarget> masters, string address, CancellationToken cancellationToken)
    {
        NodeException? unreachable = null;
        foreach (var master in masters)
        {
            try
            {
                var bridge = _bridges.GetOrAdd(Key(master), _ => new(token => ConnectToPublicAsync(master, token), clock));
                await bridge.CheckAsync(cancellationToken);
                return await bridge.OpenAsync(address, SshSession.Port, cancellationToken);
            }
            catch (NodeException exception) when (exception.IsTransient)
            {
                unreachable = exception;
            }
        }

        throw unreachable!;
    }
}
