using Masterplan.Activities.Clusters.Records;
using Renci.SshNet;

namespace Masterplan.Activities.Nodes.Ssh;

/// <summary>Forwards connections through a master or a bastion. They share one session, because sshd limits their number.</summary>
internal sealed class SshBridge(Func<CancellationToken, Task<SshSession>> connect, TimeProvider clock) : IDisposable
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _turn = new(1, 1);
    private SshSession? _session;

    /// <summary>A result serves all callers that were waiting for it. Otherwise, a hundred would time out one after another.</summary>
    private (long At, RouteException? Fault) _last;

    /// <summary>Asks the session for a sign of life, and replaces it if it gives none.</summary>
    public Task CheckAsync(CancellationToken cancellationToken) => UseAsync(asks: true, session => session, cancellationToken);

    /// <summary>Returns a port on loopback that leads to the host.</summary>
    public Task<ForwardedPortLocal> OpenAsync(string host, int port, CancellationToken cancellationToken) =>
        UseAsync(asks: false, session => session.Forward(host, port), cancellationToken);

    public void Dispose()
    {
        _session?.Dispose();
        _turn.Dispose();
    }

    private async Task<T> UseAsync<T>(bool asks, Func<SshSession, T> use, CancellationToken cancellationToken)
    {
        var askedAt = clock.GetTimestamp();
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var isFresh = _last.At > askedAt;
            if (isFresh && _last.Fault is { } fault)
                throw new RouteException(fault.Message, fault.Cause!, fault.InnerException);
            if (_session?.IsConnected != true || (asks && !isFresh))
                await RenewAsync(cancellationToken);

            return use(_session!);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task RenewAsync(CancellationToken cancellationToken)
    {
        if (_session is { } known && !await AnswersAsync(known, cancellationToken))
        {
            _session = null;
            _ = Task.Run(known.Dispose, CancellationToken.None);
        }

        try
        {
            _session ??= await connect(cancellationToken);
            _last = (clock.GetTimestamp(), null);
        }
        catch (RouteException fault)
        {
            _last = (clock.GetTimestamp(), fault);
            throw;
        }
    }

    private async Task<bool> AnswersAsync(SshSession session, CancellationToken cancellationToken)
    {
        try
        {
            // A connection that breaks during the question looks like a refusal.
            return session.IsConnected
                && await session.AnswersAsync().WaitAsync(AnswerTime, clock, cancellationToken)
                && session.IsConnected;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
