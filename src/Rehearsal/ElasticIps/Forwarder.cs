using System.Net.Sockets;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Latencies;

namespace Masterplan.Rehearsal.ElasticIps;

internal sealed class Forwarder(string address, HealthCheckRecord check, Pace pace, ILogger log) : IDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);
    private readonly TcpListener _listener = new(IPAddress.Parse(address), check.Port);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, TargetHealth> _targets = [];
    private int _turn;

    internal static Forwarder Start(ForwarderSpec spec, Pace pace, ILogger log)
    {
        var forwarder = new Forwarder(spec.Address, spec.Check, pace, log);
        forwarder._listener.Start(512);
        _ = forwarder.AcceptAsync(forwarder._stopping.Token);
        return forwarder;
    }

    /// <summary>Ignores the targets, which <see cref="Update"/> changes.</summary>
    internal bool Serves(ForwarderSpec spec) => spec.Address == address && spec.Check == check;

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
                _targets[target.Id] = TargetHealth.Watch(target, check, pace);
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
                var client = await _listener.AcceptSocketAsync(cancellationToken);
                _ = ServeAsync(client, cancellationToken);
            }
            catch (Exception e) when (e is OperationCanceledException or InvalidOperationException)
            {
                return;
            }
            catch (SocketException e)
            {
                log.LogWarning(e, "Elastic IP {Address} could not accept a connection", address);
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
                await RelayAsync(client, server, cancellationToken);
        }
    }

    private async Task<Socket?> ConnectAsync()
    {
        foreach (var target in Candidates())
            if (await QuietConnection.TryAsync(target.Address, check.Port, ConnectTimeout, pace.Clock) is { } server)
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
            // Exoscale tries no second instance, and browsers do not retry as the clients of an API server do.
            if (check.Mode == "http")
                return [.. healthy.Skip(first).Take(1)];
            return [.. healthy.Skip(first), .. healthy.Take(first)];
        }
    }

    private static async Task RelayAsync(Socket a, Socket b, CancellationToken cancellationToken)
    {
        using var broken = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        a.NoDelay = true;
        await using NetworkStream one = new(a), other = new(b);
        await Task.WhenAll(CopyAsync(one, other, broken), CopyAsync(other, one, broken));
    }

    private static async Task CopyAsync(NetworkStream from, NetworkStream to, CancellationTokenSource broken)
    {
        try
        {
            await from.CopyToAsync(to, broken.Token);
            to.Socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException or OperationCanceledException)
        {
            await broken.CancelAsync();
        }
    }
}

/// <summary>The health check's port is also the port of the traffic.</summary>
internal sealed record ForwarderSpec(
    Guid Id, string Address, HealthCheckRecord Check, IReadOnlyList<ForwarderTarget> Targets);
