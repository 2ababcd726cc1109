using Masterplan.Rehearsal.Cloud.State;

namespace Masterplan.Rehearsal.Nodes;

/// <summary>Survives a kill of the process.</summary>
internal sealed class MachineState
{
    private const int MostLines = 100;
    private readonly Lock _gate = new();
    private LineFile? _journal;

    public enum Phases
    {
        Off,
        Booting,
        Up,
        Failed,
        Dead,
    }

    public Phases Phase { get; set; }

    public bool IgnitionDone { get; set; }

    public string BootId { get; set; } = "";

    public DateTimeOffset BootBegan { get; set; }

    public DateTimeOffset BootedAt { get; set; }

    public string HostKey { get; set; } = "";

    /// <summary>From where SSH connections seem to come. Null before the first one.</summary>
    public string? ClientAddress { get; set; }

    public HashSet<string> Units { get; set; } = [];

    /// <summary>Units that should run, whether they are active yet or not.</summary>
    public HashSet<string> Wanted { get; set; } = [];

    public HashSet<string> Images { get; set; } = [];

    public Dictionary<string, int> Containers { get; set; } = [];

    public static MachineState Load(string file)
    {
        var journal = new LineFile(file);
        var state = journal.Lines is [.., var last] ? JsonSerializer.Deserialize<MachineState>(last.Span)! : new MachineState();
        state._journal = journal;
        return state;
    }

    public T Look<T>(Func<MachineState, T> question)
    {
        lock (_gate)
            return question(this);
    }

    /// <summary>Stops writing to the disk.</summary>
    public void Freeze()
    {
        lock (_gate)
        {
            _journal?.Dispose();
            _journal = null;
        }
    }

    public void Change(Action<MachineState> change)
    {
        lock (_gate)
        {
            change(this);
            if (_journal?.Count > MostLines)
                _journal.Replace([JsonSerializer.SerializeToUtf8Bytes(this)]);
            else
                _journal?.Append(JsonSerializer.SerializeToUtf8Bytes(this));
        }
    }
}
