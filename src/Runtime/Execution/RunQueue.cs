namespace Masterplan.Runtime.Execution;

/// <summary>The runs that need attention. A lost or repeated signal costs time, but never correctness.</summary>
internal sealed class RunQueue(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, RunSlot> _slots = new();
    private readonly Channel<RunSlot> _ready = Channel.CreateUnbounded<RunSlot>();

    public ChannelReader<RunSlot> Ready => _ready.Reader;

    public int Count => _slots.Count;

    public TimeSpan Age => _ready.Reader.TryPeek(out var next) ? time.GetElapsedTime(next.QueuedAt) : TimeSpan.Zero;

    public bool Contains(string instanceId) => _slots.ContainsKey(instanceId);

    public void Signal(string instanceId)
    {
        while (!TrySignal(_slots.GetOrAdd(instanceId, id => new RunSlot(id))))
        {
        }
    }

    public void Close() => _ready.Writer.TryComplete();

    public void Interrupt(string instanceId)
    {
        if (_slots.TryGetValue(instanceId, out var slot))
            Interrupt(slot);
    }

    public void InterruptAll()
    {
        foreach (var slot in _slots.Values)
            Interrupt(slot);
    }

    public void Return(RunSlot slot)
    {
        lock (slot)
        {
            if (slot.HasSignal)
            {
                slot.Renew();
                Enqueue(slot);
                return;
            }

            slot.IsGone = true;
            _slots.TryRemove(slot.InstanceId, out _);
        }
    }

    private static void Interrupt(RunSlot slot)
    {
        lock (slot)
            if (!slot.IsGone)
                slot.Cancellation.Cancel();
    }

    private bool TrySignal(RunSlot slot)
    {
        lock (slot)
        {
            if (slot.IsGone)
                return false;
            slot.Signal();
            if (slot.IsQueued)
                return true;
            slot.IsQueued = true;
            Enqueue(slot);
            return true;
        }
    }

    private void Enqueue(RunSlot slot)
    {
        slot.QueuedAt = time.GetTimestamp();
        _ready.Writer.TryWrite(slot);
    }
}

internal sealed class RunSlot(string instanceId)
{
    private int _signal;

    public string InstanceId { get; } = instanceId;

    /// <summary>Cancels the running activity because the run is cancelled or the host stops.</summary>
    public CancellationTokenSource Cancellation { get; private set; } = new();

    public bool IsQueued { get; set; }

    /// <summary>A timestamp of the queue's clock.</summary>
    public long QueuedAt { get; set; }

    public bool IsGone { get; set; }

    public bool HasSignal => Volatile.Read(ref _signal) != 0;

    public void Signal() => Volatile.Write(ref _signal, 1);

    /// <summary>Returns true if signals have arrived since the last call.</summary>
    public bool TakeSignal() => Interlocked.Exchange(ref _signal, 0) != 0;

    public void Renew()
    {
        if (!Cancellation.IsCancellationRequested)
            return;
        Cancellation.Dispose();
        Cancellation = new CancellationTokenSource();
    }
}
