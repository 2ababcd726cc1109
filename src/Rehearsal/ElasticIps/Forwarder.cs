using System.Buffers;
using System.Net.Sockets;

namespace Masterplan.Rehearsal.ElasticIps;

internal sealed class Forwarder : IDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);
    private readonly Socket _listener;
    private readonly string _address;
    private readonly HealthCheckRecord _check;
    private readonly Pace _pace;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, TargetHealth> _targets = [];
    private int _turn;

    private Forwarder(Socket listener, ForwarderSpec spec, Pace pace, ILogger log) =>
        (_listener, _address, _check, _pace, _log) = (listener, spec.Address, spec.Check, pace, log);

    internal static Forwarder Start(ForwarderSpec spec, Pace pace, ILogger log)
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            listener.Bind(new IPEndPoint(IPAddress.Parse(spec.Address), spec.Check.Port));
            listener.Listen(512);
        }
        catch (SocketException)
        {
            listener.Dispose();
            throw;
        }

        var forwarder = new Forwarder(listener, spec, pace, log);
        _ = forwarder.AcceptAsync(forwarder._stopping.Token);
        return forwarder;
    }

    /// <summary>Ignores the targets, which <see cref="Update"/> changes.</summary>
    internal bool Serves(ForwarderSpec spec) => spec.Address == _address && spec.Check == _check;

    internal void Update(ForwarderSpec spec)
    {
        lock (_gate)
        {
            var wanted = spec.Targets.ToDictionary(t => t.Id);
            foreach (var (id, health) in _targets.Where(t => !wanted.TryGetValue(t.Key, out var w) || w != t.Value.Target).ToList())
            {
                _targets.Remove(id);
                health.Dispose();
            }

            foreach (var target in spec.Targets.Where(t => !_targets.ContainsKey(t.Id)))
                _targets[target.Id] = TargetHealth.Watch(target, _check, _pace);
        }
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
        _listener.Dispose();
        lock (_gate)
        {
            foreach (var health in _targets.Values)
                health.Dispose();
            _targets.Clear();
        }
    }

    private async Task AcceptAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                var client = await _listener.AcceptAsync(cancellationToken);
                _ = ServeAsync(client, cancellationToken);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException e)
            {
                _log.LogWarning(e, "Elastic IP {Address} could not accept a connection", _address);
            }
        }
    }

    private async Task ServeAsync(Socket client, CancellationToken cancellationToken)
    {
        using (client)
        {
            if (await ConnectAsync() is not { } server)
            {
                // Reset the connection, as a closed port would.
                client.LingerState = new(true, 0);
                return;
            }

            using (server)
                await Relay.RunAsync(client, server, cancellationToken);
        }
    }

    private async Task<Socket?> ConnectAsync()
    {
        foreach (var target in Candidates())
            if (await QuietConnection.TryAsync(target.Address, _check.Port, ConnectTimeout, _pace.Clock) is { } server)
                return server;
        return null;
    }

    private List<ForwarderTarget> Candidates()
    {
        lock (_gate)
        {
            var healthy = _targets.Values.Where(t => t.IsHealthy && t.Target.IsOpen).Select(t => t.Target)
                .OrderBy(t => t.Address, StringComparer.Ordinal).ToList();
            var first = healthy.Count == 0 ? 0 : _turn++ % healthy.Count;
            return [.. healthy.Skip(first), .. healthy.Take(first)];
        }
    }
}

/// <summary>The health check's port is also the port of the traffic.</summary>
internal sealed record ForwarderSpec(Guid Id, string Address, HealthCheckRecord Check, IReadOnlyList<ForwarderTarget> Targets);

internal static class Relay
{
    private const int BufferSize = 16 * 1024;

    internal static async Task RunAsync(Socket a, Socket b, CancellationToken cancellationToken)
    {
        using var broken = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        a.NoDelay = true;
        await Task.WhenAll(CopyAsync(a, b, broken), CopyAsync(b, a, broken));
    }

    private static async Task CopyAsync(Socket from, Socket to, CancellationTokenSource broken)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
        try
        {
            while (true)
            {
                var count = await from.ReceiveAsync(buffer, broken.Token);
                if (count == 0)
                    break;
                for (var sent = 0; sent < count;)
                    sent += await to.SendAsync(buffer.AsMemory(sent, count - sent), broken.Token);
            }

            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            await broken.CancelAsync();
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
