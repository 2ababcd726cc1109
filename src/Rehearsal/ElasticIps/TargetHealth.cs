using System.Net.Sockets;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Latencies;

namespace Masterplan.Rehearsal.ElasticIps;

internal sealed class TargetHealth(ForwarderTarget target, HealthCheckRecord check) : IDisposable
{
    private static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Health checks are most of an idle rehearsal's work, and connections skip a dead instance anyway.</summary>
    private static readonly TimeSpan ShortestWhileHealthy = TimeSpan.FromSeconds(1);

    // A TLS handshake takes real time on a busy machine, however fast simulated time passes.
    private static readonly TimeSpan ShortestTimeout = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stopping = new();
    private int _strikes;

    internal ForwarderTarget Target => target;

    internal bool IsHealthy { get; private set; }

    internal static TargetHealth Watch(ForwarderTarget target, HealthCheckRecord check, Pace pace)
    {
        var health = new TargetHealth(target, check);
        _ = health.RunAsync(pace, health._stopping.Token);
        return health;
    }

    internal void Count(bool success)
    {
        if (success == IsHealthy)
            _strikes = 0;
        else if (++_strikes >= (success ? check.StrikesOk : check.StrikesFail))
            (IsHealthy, _strikes) = (success, 0);
    }

    public void Dispose()
    {
        IsHealthy = false;
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private async Task RunAsync(Pace pace, CancellationToken cancellationToken)
    {
        var interval = pace.ToReal(TimeSpan.FromSeconds(check.Interval));
        var timeout = Longer(pace.ToReal(TimeSpan.FromSeconds(check.Timeout)), ShortestTimeout);
        using var probe = new HealthProbe(Target.Address, check, timeout, pace.Clock);
        try
        {
            await Task.Yield();
            while (true)
            {
                Count(await probe.RunAsync(cancellationToken));
                await Task.Delay(Longer(interval, IsHealthy && _strikes == 0 ? ShortestWhileHealthy : ShortestInterval), pace.Clock,
                    cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The target was removed.
        }
    }

    private static TimeSpan Longer(TimeSpan a, TimeSpan b) => a > b ? a : b;
}

/// <summary>IsOpen tells whether the instance's security groups admit outside traffic to the port.</summary>
internal sealed record ForwarderTarget(Guid Id, string Address, bool IsOpen);

/// <summary>HTTP checks keep their connection, because a TLS handshake for each check is expensive.</summary>
internal sealed class HealthProbe(string address, HealthCheckRecord check, TimeSpan timeout, TimeProvider clock) : IDisposable
{
    private readonly HttpClient? _http = check.Mode == "tcp" ? null
        : new(Handler(check)) { Timeout = timeout, BaseAddress = new($"{check.Mode}://{address}:{check.Port}") };
    private bool _isConnected;

    internal async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        // Without an open connection, first find out cheaply whether the port is open.
        if (!_isConnected && !await IsOpenAsync())
            return false;
        _isConnected = _http is not null && await RespondsAsync(_http, cancellationToken);
        return _isConnected || _http is null;
    }

    public void Dispose() => _http?.Dispose();

    private async Task<bool> IsOpenAsync()
    {
        using var socket = await QuietConnection.TryAsync(address, check.Port, timeout, clock);
        return socket is not null;
    }

    private async Task<bool> RespondsAsync(HttpClient client, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await client.GetAsync(new Uri(check.Uri ?? "/", UriKind.Relative), cancellationToken);
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }

    private static SocketsHttpHandler Handler(HealthCheckRecord check)
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false };
        handler.SslOptions.TargetHost = check.TlsSni;
        if (check.TlsSkipVerify == true)
        {
#pragma warning disable CA5359 // The health check asks for it.
            handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) => true;
#pragma warning restore CA5359
        }

        return handler;
    }
}

/// <summary>Returns null instead of throwing, because checks fail often and exceptions are expensive.</summary>
internal static class QuietConnection
{
    internal static async Task<Socket?> TryAsync(string address, int port, TimeSpan timeout, TimeProvider clock)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        var ended = new TaskCompletionSource<SocketError>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var attempt = new SocketAsyncEventArgs();
        attempt.RemoteEndPoint = new IPEndPoint(IPAddress.Parse(address), port);
        attempt.Completed += (_, e) => ended.TrySetResult(e.SocketError);
        if (!socket.ConnectAsync(attempt))
            ended.TrySetResult(attempt.SocketError);

        // A cancelled attempt completes as well, so nothing is pending when this returns.
        await using var timer = clock.CreateTimer(_ => Socket.CancelConnectAsync(attempt), null, timeout, Timeout.InfiniteTimeSpan);
        if (await ended.Task == SocketError.Success)
            return socket;
        socket.Dispose();
        return null;
    }
}
