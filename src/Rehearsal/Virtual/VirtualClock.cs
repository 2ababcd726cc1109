namespace Masterplan.Rehearsal.Virtual;

/// <summary>Stands still while anything executes, and then jumps to its next timer. It needs <see cref="SingleThread"/>.</summary>
internal sealed class VirtualClock : TimeProvider, IDisposable
{
    private readonly Lock _gate = new();
    private readonly SortedSet<Alarm> _alarms = new(Comparer<Alarm>.Create((one, other) => one.Place.CompareTo(other.Place)));
    private long _now;
    private long _sequence;
    private int _holds;

    public VirtualClock(DateTimeOffset start)
    {
        _now = start.UtcTicks;
        SingleThread.Add(this);
    }

    /// <summary>Raised before each timer fires. Nothing else executes meanwhile.</summary>
    public event Action? Idle;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override DateTimeOffset GetUtcNow() => new(GetTimestamp(), TimeSpan.Zero);

    public override long GetTimestamp() => Interlocked.Read(ref _now);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        CreateTimer(callback, state, dueTime, period, owner: null);

    /// <summary>Stops the jumps while a child process or a real socket is awaited. The clock cannot see those.</summary>
    public IDisposable Hold()
    {
        Interlocked.Increment(ref _holds);
        return new Holding(this);
    }

    /// <summary>Skips a time, as a machine that is suspended does. Each timer that was due meanwhile fires once.</summary>
    public void Sleep(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        Interlocked.Add(ref _now, time.Ticks);
    }

    /// <summary>Completes when everything else waits, without a jump.</summary>
    public Task WhenIdle()
    {
        var idle = new TaskCompletionSource();
        CreateTimer(_ => idle.SetResult(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        return idle.Task;
    }

    public void Dispose() => SingleThread.Remove(this);

    /// <summary>The timers of a killed owner never fire.</summary>
    internal ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period, VirtualProcess? owner)
    {
        var alarm = new Alarm(this, callback, state, owner);
        alarm.Change(dueTime, period);
        return alarm;
    }

    internal void Forget(VirtualProcess owner)
    {
        lock (_gate)
            _alarms.RemoveWhere(alarm => alarm.Owner == owner);
    }

    /// <summary>False if no timer can fire. A held clock fires only those that are due already.</summary>
    internal bool FireNext()
    {
        Idle?.Invoke();
        Alarm alarm;
        lock (_gate)
        {
            if (_alarms.Min is not { } first || (Volatile.Read(ref _holds) > 0 && first.Place.Due > _now))
                return false;
            alarm = first;
            Interlocked.Exchange(ref _now, Math.Max(_now, alarm.Place.Due));
            Set(alarm, alarm.Period > TimeSpan.Zero ? alarm.Period : Timeout.InfiniteTimeSpan);
        }

        alarm.Fire();
        return true;
    }

    private void Set(Alarm alarm, TimeSpan dueTime)
    {
        lock (_gate)
        {
            _alarms.Remove(alarm);
            if (dueTime == Timeout.InfiniteTimeSpan || alarm.Owner is { IsKilled: true })
                return;
            alarm.Place = (_now + dueTime.Ticks, ++_sequence);
            _alarms.Add(alarm);
        }

        SingleThread.Wake();
    }

    private sealed class Alarm(VirtualClock clock, TimerCallback callback, object? state, VirtualProcess? owner) : ITimer
    {
        private readonly ExecutionContext? _context = ExecutionContext.Capture();
        private bool _isDisposed;

        public VirtualProcess? Owner => owner;

        /// <summary>Timers with the same due time fire in the order in which they were set.</summary>
        public (long Due, long Sequence) Place { get; set; }

        public TimeSpan Period { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (_isDisposed)
                return false;
            Period = period;
            clock.Set(this, dueTime);
            return true;
        }

        public void Fire()
        {
            if (_context is null)
                callback(state);
            else
                ExecutionContext.Run(_context, callback.Invoke, state);
        }

        public void Dispose()
        {
            Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _isDisposed = true;
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }

    private sealed class Holding(VirtualClock clock) : IDisposable
    {
        private int _isReleased;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isReleased, 1) == 0)
                Interlocked.Decrement(ref clock._holds);
            SingleThread.Wake();
        }
    }
}
