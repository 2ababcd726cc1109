using Masterplan.Rehearsal.Cloud.State;

namespace Masterplan.Rehearsal.Latencies;

internal sealed class LatencyLog : IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Entry> _entries = [];
    private readonly LineFile? _file;

    public LatencyLog(string? path = null)
    {
        if (path is null)
            return;
        _file = new(path);
        _entries.AddRange(_file.Lines.Select(l => JsonSerializer.Deserialize<Entry>(l.Span)!));
    }

    public IReadOnlyCollection<Entry> All => Since(0);

    /// <summary>Step is one of <see cref="LatencySteps"/> or an operation's command.</summary>
    public void Record(string subject, string step, TimeSpan simulated)
    {
        var entry = new Entry(subject, step, simulated.TotalSeconds);
        lock (_gate)
        {
            _entries.Add(entry);
            _file?.Append(JsonSerializer.SerializeToUtf8Bytes(entry));
        }
    }

    public IReadOnlyList<Entry> Since(int index)
    {
        lock (_gate)
            return _entries[Math.Clamp(index, 0, _entries.Count)..];
    }

    public void Dispose() => _file?.Dispose();

    public sealed record Entry(string Subject, string Step, double Seconds);
}

/// <summary>At speed 60, a simulated minute takes a second. Dates follow the wall clock; only waits are shorter.</summary>
internal sealed class Pace(double speed, TimeProvider clock)
{
    /// <summary>Timers cannot take longer, so longer waits never end.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(40);

    /// <summary>Simulated seconds per real second.</summary>
    public double Speed { get; } = speed > 0 ? speed
        : throw new ArgumentOutOfRangeException(nameof(speed), speed, "The speed must be above 0.");

    public TimeProvider Clock { get; } = clock;

    public TimeSpan ToReal(TimeSpan simulated) => simulated / Speed;

    public TimeSpan ToSimulated(TimeSpan real) => real * Speed;

    /// <summary>The date may stem from a process with a lower speed, so the wait is at most a simulated time.</summary>
    internal TimeSpan RealTimeUntil(DateTimeOffset due, TimeSpan mostSimulated) =>
        TimeSpan.FromTicks(Math.Clamp((due - Clock.GetUtcNow()).Ticks, 0, ToReal(mostSimulated).Ticks));

    public Task Wait(TimeSpan simulated, CancellationToken cancellationToken = default) =>
        Task.Delay(ToReal(simulated) is var real && real < Longest ? real : Timeout.InfiniteTimeSpan, Clock, cancellationToken);
}
