using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Tests.Support;

/// <summary>A clock of the test's own that tells which times timers were set to, so that it is never moved while one is being set.</summary>
internal sealed class WatchedClock(DateTimeOffset start) : FakeTimeProvider(start)
{
    private static readonly TimeSpan Guard = TimeSpan.FromMinutes(3);
    private readonly ConcurrentDictionary<DateTimeOffset, bool> armed = [];
    private readonly ConcurrentDictionary<DateTimeOffset, bool> created = [];
    private readonly Channel<bool> changes = Channel.CreateBounded<bool>(1);

    public bool IsArmedFor(DateTimeOffset due) => armed.ContainsKey(due);

    public void ForgetTimers() => armed.Clear();

    /// <summary>Waits until a timer is set to the end of this time, and then moves there.</summary>
    public async Task PassAsync(TimeSpan time)
    {
        var due = GetUtcNow() + time;
        while (!armed.ContainsKey(due) && !created.ContainsKey(due))
            await changes.Reader.ReadAsync(TestContext.Current.CancellationToken).AsTask().WaitAsync(Guard, System);
        SetUtcNow(due);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var due = GetUtcNow() + dueTime;
        var timer = new WatchedTimer(this, base.CreateTimer(callback, state, dueTime, period));
        created[due] = true;
        changes.Writer.TryWrite(true);
        return timer;
    }

    private sealed class WatchedTimer(WatchedClock clock, ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var due = clock.GetUtcNow() + dueTime;
            var changed = timer.Change(dueTime, period);
            clock.armed[due] = true;
            clock.changes.Writer.TryWrite(true);
            return changed;
        }

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
