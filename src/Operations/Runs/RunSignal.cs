using System.Threading.Channels;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;

namespace Masterplan.Operations.Runs;

/// <summary>Wakes a reader after events. All events since its last wait count as one.</summary>
internal sealed class RunSignal : IAsyncDisposable
{
    private readonly Channel<bool> _rung =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly CancellationTokenSource _over = new();
    private readonly IRunEventSubscription _subscription;
    private readonly TimeProvider _clock;
    private readonly Task _listening;

    public RunSignal(IRunEvents events, Predicate<RunEvent> matters, TimeProvider clock)
    {
        (_subscription, _clock) = (events.Subscribe(), clock);
        _listening = ListenAsync(matters);
    }

    /// <summary>False after a timeout.</summary>
    public async Task<bool> WaitAsync(TimeSpan longest, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(longest, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return await _rung.Reader.ReadAsync(either.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _over.CancelAsync();
        await _listening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _subscription.Dispose();
        _over.Dispose();
    }

    private async Task ListenAsync(Predicate<RunEvent> matters)
    {
        await foreach (var happened in _subscription.ReadAllAsync(_over.Token))
            if (matters(happened))
                _rung.Writer.TryWrite(true);
    }
}

/// <summary>The runs whose events clients read now.</summary>
internal sealed class FollowedRuns
{
    public ConcurrentDictionary<object, string> Readers { get; } = new();

    public bool Contains(string run) => Readers.Values.Contains(run, StringComparer.Ordinal);
}
