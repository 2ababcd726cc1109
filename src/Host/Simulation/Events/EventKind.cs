namespace Masterplan.Host.Simulation.Events;

/// <summary>
/// Something that people or the world do. It returns a sentence about it, or null if it cannot happen now.
/// </summary>
internal sealed record EventKind(string Name, Func<Scene, Random, Task<string?>> HappenAsync)
{
    public EventKind(string name, Func<Scene, Random, string?> happen)
        : this(name, (scene, random) => Task.FromResult(happen(scene, random)))
    {
    }

    public static IReadOnlyList<EventKind> All => field ??=
        [.. Striking, .. ApplicationEvents.All, .. WorstDayEvents.All, .. SpecEvents.All, .. Tinkering, .. Gated];

    /// <summary>Faults and changes that meet the gates.</summary>
    public static IReadOnlyList<EventKind> Gated => field ??= [.. TrafficEvents.All, RunbookEvents.OnEachNode];

    /// <summary>People work on nodes in their own ways.</summary>
    public static IReadOnlyList<EventKind> Tinkering => field ??=
    [
        .. UsersWorkflowEvents.All,
        MachineEvents.SchedulerFails, MachineEvents.EtcdStops, MachineEvents.MasterMoves,
    ];

    /// <summary>These may strike during any episode.</summary>
    public static IReadOnlyList<EventKind> Striking => field ??=
    [
        .. OperationEvents.All,
        .. SteeringEvents.All,
        .. ClusterEvents.All,
        .. MachineEvents.All,
        .. OutsideEvents.All,
    ];

    /// <summary>
    /// The share of the histories that have this kind at all.
    /// Histories with few kinds repeat them, and so get deeper.
    /// </summary>
    public double Share { get; init; } = 0.3;

    /// <summary>Above 0, it can begin an episode, whose runs usually have this many steps.</summary>
    public int Steps { get; init; }

    /// <summary>
    /// Kinds that concern the same parts of a cluster. They strike more often in its episodes.
    /// </summary>
    public IReadOnlyList<string> Related { get; init; } = [];

    /// <summary>The <see cref="PlannedEvent.Step"/> at which it strikes most often.</summary>
    public int? Moment { get; init; }

    /// <summary>How long it may take until a run begins.</summary>
    public TimeSpan Delay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The runs of its episode are likely to soak, to watch health, or to suspend.</summary>
    public bool MakesRunsWait { get; init; }

    public bool WaitsForWindow { get; init; }

    public bool NeedsHost { get; init; }

    /// <summary>It does nothing to the cluster, so it says nothing about a version.</summary>
    public bool IsOutside { get; init; }
}
