namespace Masterplan.Simulator.Events;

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
    [
        .. OperationEvents.All,
        .. SpecEvents.All,
        .. BastionEvents.All,
        .. ApplicationEvents.All,
        .. WorstDayEvents.All,
        VolumeEvents.DataLost,
        .. LossEvents.All,
        RegistryEvents.PullsRefused,
        .. UsersWorkflowEvents.All,
        EditEvents.AbruptEnds,
        RunbookEvents.OnEachNode,
        ReadingEvents.Started,
        QueueEvents.Started,
        PipelineEvents.Started,
        RefusalEvents.Unhandled,
        DrawingEvents.Started,
        VersionEvents.EditedMeanwhile,
        FailureEvents.Started,
        CorrectionEvents.Started,
        LoneStepEvents.Started,
        HookEvents.Added,
        .. SteeringEvents.All,
        .. ClusterEvents.All,
        .. DriftEvents.All,
        .. MachineEvents.All,
        .. BucketEvents.All,
        .. TrafficEvents.All,
        .. UsageEvents.All,
        .. OutsideEvents.All,
        .. HostEvents.All,
        KeyEvents.Damaged,
    ];

    /// <summary>The first time prepares for the second, so it leads two episodes in a row.</summary>
    public bool HappensTwice { get; init; }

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

    public static EventKind Named(string name) => All.Append(DatabaseEvents.ReadOnly).Single(kind => kind.Name == name);

    public EventKind OnlyIf(Func<Scene, bool> isNeeded) => this with
    {
        HappenAsync = async (scene, random) => isNeeded(scene) ? await HappenAsync(scene, random) : null,
    };
}
