using System.Collections.Concurrent;
using System.Net.Sockets;
using Masterplan.Activities.Clusters.Records;
using Renci.SshNet;

namespace Masterplan.Activities.Nodes.Ssh;

/// <summary>
/// SSH.NET offers no stream through a jump host, so each connection gets a port on loopback.
/// A SOCKS port would let every local user reach everything behind the bastion.
/// </summary>
internal sealed class SshBastions(TimeProvider clock) : IBastions, IDisposable
{
    private readonly ConcurrentDictionary<Bastion, SshBridge> _bridges = new();

    public Task CheckAsync(Bastion bastion, CancellationToken cancellationToken) => BridgeOf(bastion).CheckAsync(cancellationToken);

    public async Task<Stream> ConnectAsync(Bastion bastion, string host, int port, CancellationToken cancellationToken)
    {
        var way = await BridgeOf(bastion).OpenAsync(host, port, cancellationToken);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(way.BoundHost, (int)way.BoundPort, cancellationToken);
            return new ForwardedStream(socket, way);
        }
        catch
        {
            socket.Dispose();
            SshSession.Close(way);
            throw;
        }
    }

    public SshBridge BridgeOf(Bastion bastion) =>
        _bridges.GetOrAdd(bastion, static (key, time) => new(token => SshSession.ConnectAsync(key, token), time), clock);

    public void Dispose()
    {
        foreach (var bridge in _bridges.Values)
            bridge.Dispose();
    }

    private sealed class ForwardedStream(Socket socket, ForwardedPortLocal way) : NetworkStream(socket, ownsSocket: true)
    {
        protected override void Dispose(bool disposing)
        {
            base.Dispose(disposing);
            if (disposing)
                SshSession.Close(way);
        }
    }
}
