using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// The machines that are away through no fault of Masterplan. Any other machine that goes away is its doing.
/// </summary>
internal sealed class Injuries(TimeProvider clock)
{
    /// <summary>
    /// An injury takes some time to show, and a step may have checked health just before it.
    /// </summary>
    public static readonly TimeSpan Fresh = TimeSpan.FromMinutes(3);

    private readonly Dictionary<Guid, DateTimeOffset> _excused = [];

    /// <summary>
    /// The names of the nodes that have failed and are not well again, with the time of the failure.
    /// </summary>
    public Dictionary<string, DateTimeOffset> Open { get; } = new(StringComparer.Ordinal);

    /// <summary>Workers crash a while after they got a kubelet with one of these versions.</summary>
    public HashSet<string> BadKubelets { get; } = new(StringComparer.Ordinal);

    public DateTimeOffset Last { get; private set; }

    public bool HasFresh => clock.GetUtcNow() - Last < Fresh;

    public void Add(NodeState node)
    {
        Last = clock.GetUtcNow();
        Open.TryAdd(node.Name, Last);
        Excuse(node);
    }

    /// <summary>A person has accepted that it goes away.</summary>
    public void Excuse(NodeState node) => _excused[node.Id] = clock.GetUtcNow();

    public bool Excuses(NodeState node) => _excused.ContainsKey(node.Id);

    /// <summary>The fault is known to be over, so it excuses nothing from now on.</summary>
    public void Forget(NodeState well)
    {
        _excused.Remove(well.Id);
        Open.Remove(well.Name);
    }

    public void Heal(NodeState well)
    {
        var now = clock.GetUtcNow();
        if (_excused.TryGetValue(well.Id, out var since) && now - since >= Fresh)
            _excused.Remove(well.Id);
        if (Open.TryGetValue(well.Name, out since) && now - since >= Fresh)
            Open.Remove(well.Name);
    }
}
