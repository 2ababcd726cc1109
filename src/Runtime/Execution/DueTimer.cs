using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

internal sealed class DueTimer : IAsyncDisposable
{
    private const int Batch = 1000;

    private static readonly TimeSpan SignalAgainAfter = TimeSpan.FromSeconds(2);

    // The longest interval that timers support.
    private static readonly TimeSpan Longest = TimeSpan.FromDays(40);
    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _checking = new(1, 1);
    private readonly RuntimeStore _store;
    private readonly RunQueue _queue;
    private readonly Schedules _schedules;
    private readonly TimeProvider _time;
    private readonly StoreHealth _health;
    private readonly ClockSetBack _clock;
    private readonly ITimer _timer;

    // A bookmark stays due until its run commits. These were signalled recently and are skipped.
    private readonly Dictionary<string, long> _signalled = [];
    private DateTimeOffset _next = DateTimeOffset.MaxValue;
    private DateTimeOffset _startedAt;
    private (long Ended, TimeSpan Took) _lastCheck;
    private bool _isRunning;

    public DueTimer(RuntimeStore store, RunQueue queue, Schedules schedules, TimeProvider time, StoreHealth health, ClockSetBack clock)
    {
        (_store, _queue, _schedules, _time, _health, _clock) = (store, queue, schedules, time, health, clock);
        _timer = time.CreateTimer(_ => _ = CheckAsync(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public Task StartAsync()
    {
        lock (_lock)
            (_isRunning, _startedAt) = (true, _time.GetUtcNow());
        return CheckAsync();
    }

    public void Stop()
    {
        lock (_lock)
            _isRunning = false;
    }

    /// <summary>Call this after storing a bookmark or schedule with this due time.</summary>
    public void Expect(DateTimeOffset due)
    {
        lock (_lock)
            if (due < _next)
                Set(due);
    }

    public ValueTask DisposeAsync()
    {
        Stop();
        _checking.Dispose();
        return _timer.DisposeAsync();
    }

    public async Task CheckAsync()
    {
        try
        {
            await _checking.WaitAsync();
            try
            {
                await SignalDueAsync();
            }
            finally
            {
                _checking.Release();
            }
        }
        catch (ObjectDisposedException)
        {
            // The host has stopped.
        }
        catch (Exception e)
        {
            if (!_store.Engine.IsAway(e))
                _health.Report(
                    e as StoreException ?? new StoreException(StoreFault.Other, $"Checking for due bookmarks failed: {e.Message}", e));
            lock (_lock)
                Set(_time.GetUtcNow() + TimeSpan.FromSeconds(1));
        }
    }

    private async Task SignalDueAsync()
    {
        lock (_lock)
        {
            if (!_isRunning)
                return;
            _next = DateTimeOffset.MaxValue;
        }

        var now = _time.GetUtcNow();
        var began = _time.GetTimestamp();
        await using var context = _store.Read();
        await _clock.CheckAsync(context, now);
        foreach (var (old, _) in _signalled.Where(signal => _time.GetElapsedTime(signal.Value) > SignalAgainAfter).ToList())
            _signalled.Remove(old);
        for (var skipped = 0; ; skipped += Batch)
        {
            var due = await _store.Due(context, now, skipped, Batch).ToListAsync();
            foreach (var bookmark in due.Where(bookmark => _signalled.TryAdd(bookmark.Id, began)))
                _queue.Signal(bookmark.InstanceId);
            if (due.Count < Batch)
                break;
        }

        // Pause for as long as the last check took, so that checks never use all of a busy machine.
        lock (_lock)
            _lastCheck = (_time.GetTimestamp(), _time.GetElapsedTime(began));
        if (await _store.NextDueAsync(context, now) is { } earliest)
            Expect(earliest);
        if (await _schedules.FireAsync(_startedAt) is { } next)
            Expect(next);
    }

    private void Set(DateTimeOffset due)
    {
        _next = due;
        if (!_isRunning)
            return;
        var (wait, pause) = (due - _time.GetUtcNow(), _lastCheck.Took - _time.GetElapsedTime(_lastCheck.Ended));
        // Rounded up, because a timer that fires too early finds nothing due.
        var milliseconds = Math.Ceiling(
            Math.Clamp(Math.Max(wait.TotalMilliseconds, pause.TotalMilliseconds), 0, Longest.TotalMilliseconds));
        _timer.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
    }
}
