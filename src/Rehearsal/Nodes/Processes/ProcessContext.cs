using System.Diagnostics.CodeAnalysis;

namespace Masterplan.Rehearsal.Nodes.Processes;

internal sealed class ProcessContext : ProgramStart
{
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<IDisposable> _held = [];

    [SetsRequiredMembers]
    public ProcessContext(SimulatedMachine machine, string program, IReadOnlyList<string> arguments, DiskView files, ProcessLog log,
        string version)
        : base(program, arguments, files, log)
    {
        (Machine, Disk, Pid) = (machine, files, machine.NextPid());
        (Version, Clock, HostName, HostAddress) = (version, machine.World.Pace.Clock, machine.Name, machine.Address);
    }

    public SimulatedMachine Machine { get; }

    public DiskView Disk { get; }

    public World World => Machine.World;

    public int Pid { get; }

    /// <summary>The process ran before the rehearsal was killed, so its start takes no time.</summary>
    public bool IsRestored { get; init; }

    public Task WhenReady => _ready.Task;

    public void Ready() => _ready.TrySetResult();

    /// <summary>The program has started, and runs until it is stopped.</summary>
    public Task Serve(CancellationToken stop)
    {
        Ready();
        return Task.Delay(Timeout.InfiniteTimeSpan, World.Pace.Clock, stop);
    }

    public void Listen(string host, int port, object? service = null) => _held.Add(Machine.Ports.Bind(host, port, Program, Pid, service));

    public void Hold(IDisposable thing) => _held.Add(thing);

    public void Release()
    {
        _held.ForEach(h => h.Dispose());
        _held.Clear();
    }

    public Task Impose(string step, double seconds, CancellationToken cancellationToken) =>
        IsRestored ? Task.CompletedTask : World.Impose(Machine.Name, step, TimeSpan.FromSeconds(seconds), cancellationToken);
}

internal class ProcessLog(TimeProvider clock)
{
    private const int Kept = 200;
    private readonly Lock _gate = new();
    private readonly Queue<(DateTimeOffset At, string Text)> _lines = new();

    public virtual void Add(string text)
    {
        lock (_gate)
        {
            foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                _lines.Enqueue((clock.GetUtcNow(), line));
            while (_lines.Count > Kept)
                _lines.Dequeue();
        }
    }

    /// <summary>For attempts that repeat: the same fault is one line.</summary>
    public void AddOnce(string fault)
    {
        if (Last(1) is not [var last] || last.Text != fault)
            Add(fault);
    }

    public IReadOnlyList<(DateTimeOffset At, string Text)> Last(int count)
    {
        lock (_gate)
            return [.. _lines.TakeLast(count)];
    }
}

/// <summary>Used on simulated nodes and on the real ones of the lab.</summary>
internal class ProgramStart(string program, IReadOnlyList<string> arguments, FileView files, ProcessLog log)
{
    public string Program { get; } = program;

    public IReadOnlyList<string> Arguments { get; } = arguments;

    public FileView Files { get; } = files;

    public ProcessLog Log { get; } = log;

    public required string Version { get; init; }

    public required TimeProvider Clock { get; init; }

    public required string HostName { get; init; }

    public required string HostAddress { get; init; }

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();
}
