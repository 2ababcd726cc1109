namespace Masterplan.Rehearsal.Tests.Nodes;

/// <summary>The machine's clock, on which a test can keep long waits from ending.</summary>
public sealed class HoldingClock : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly List<Action> _held = [];
    private TimeSpan _shortest = TimeSpan.MaxValue;

    /// <summary>New timers of at least this length start only with <see cref="Release"/>.</summary>
    public void Hold(TimeSpan shortest)
    {
        lock (_lock)
            _shortest = shortest;
    }

    public void Release()
    {
        lock (_lock)
        {
            _shortest = TimeSpan.MaxValue;
            _held.ForEach(start => start());
            _held.Clear();
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        lock (_lock)
        {
            if (dueTime < _shortest)
                return base.CreateTimer(callback, state, dueTime, period);
            var timer = base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
            _held.Add(() => timer.Change(dueTime, period));
            return timer;
        }
    }
}
