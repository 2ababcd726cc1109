using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Rehearsal.Virtual;

/// <summary>A part of this process that lives on a virtual clock and a network in memory, and that can be killed.</summary>
internal sealed class VirtualProcess : Surroundings
{
    private readonly VirtualClock _clock;
    private readonly List<Action> _releases = [];

    public VirtualProcess(VirtualClock clock, MemoryNetwork network, int seed)
    {
        (_clock, Network) = (clock, network);
        Random = new Random(seed);
        Clock = new OwnClock(clock, this);
    }

    /// <summary>Null on the real clock and network.</summary>
    public static VirtualProcess? Running => Current as VirtualProcess;

    public MemoryNetwork Network { get; }

    public override TimeProvider Clock { get; }

    public override Random Random { get; }

    public bool IsKilled { get; private set; }

    public override Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        Random.NextBytes(bytes);
        return new(bytes);
    }

    public override HttpMessageHandler Transport(HttpMessageHandler sockets) => new MemoryHandler(this, sockets);

    /// <summary>Starts work in this process. All that it starts belongs to the process too.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> work) => Task.Run(() =>
    {
        Enter();
        return work();
    });

    /// <summary>Registers what the operating system would do after a kill, such as closing a file.</summary>
    public void AfterKill(Action release) => _releases.Add(release);

    /// <summary>As kill -9. All work of an idle process waits for a timer or an answer, and none of them ever comes.</summary>
    public async Task KillAsync()
    {
        await _clock.WhenIdle();
        if (IsKilled)
            return;
        IsKilled = true;
        _clock.Forget(this);
        Network.Disconnect(this);
        _releases.ForEach(release => release());
        _releases.Clear();
    }

    /// <summary>Never completes after a kill.</summary>
    internal Task WhileAlive() => IsKilled ? new TaskCompletionSource().Task : Task.CompletedTask;

    private sealed class OwnClock(VirtualClock clock, VirtualProcess owner) : TimeProvider
    {
        public override long TimestampFrequency => clock.TimestampFrequency;

        public override TimeZoneInfo LocalTimeZone => clock.LocalTimeZone;

        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override long GetTimestamp() => clock.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            clock.CreateTimer(callback, state, dueTime, period, owner);
    }
}
