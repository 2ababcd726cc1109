namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>What the runs of a workflow reserve. It names no other workflow.</summary>
internal sealed record Footprint(Reach Reach)
{
    public static Footprint Routine { get; } = new(Reach.Disruptive);

    public static Footprint Harmless { get; } = new(Reach.Harmless);

    public static Footprint Watching { get; } = new(Reach.Watching);

    /// <summary>That of a user's own workflow.</summary>
    public static Footprint Undeclared { get; } = new(Reach.Undeclared) { Keeps = Parts.Drains };

    /// <summary>It does not start beside a resting run that keeps one of these.</summary>
    public Parts Needs { get; init; } = Parts.All;

    /// <summary>What it still holds while it rests, besides its turn and the nodes that it is at.</summary>
    public Parts Keeps { get; init; } = Parts.All;

    /// <summary>What it also holds until every worker is configured.</summary>
    public Parts KeepsUntilBuilt { get; init; }

    /// <summary>It cancels the resting runs that keep one of these.</summary>
    public Parts Takes { get; init; }

    public Priority Priority { get; init; } = Priority.Routine;

    /// <summary>It may be the only way on for a run that has stopped at a master.</summary>
    public bool RecoversMasters { get; init; }

    public Duties Duties { get; init; }

    public bool IsRecovery => Priority == Priority.Recovery;

    /// <summary>It gives way to all other work, and explains no state of the cluster.</summary>
    public bool IsInBackground => Reach == Reach.Harmless && Priority == Priority.Background;

    public bool Does(Duties any) => (Duties & any) != Duties.None;
}

/// <summary>Which other runs of the cluster may work at the same time.</summary>
internal enum Reach
{
    /// <summary>Only harmless and watching ones.</summary>
    Disruptive,

    /// <summary>All but those that work alone.</summary>
    Harmless,

    /// <summary>Only watching ones.</summary>
    Alone,

    /// <summary>None. The cluster is gone afterwards.</summary>
    Final,

    /// <summary>All but a final one. It changes the cluster only through other runs.</summary>
    Watching,

    /// <summary>All. Only its reservations keep their steps waiting.</summary>
    Undeclared,
}

/// <summary>What the runs of a workflow do. Features ask for these, and never for a workflow's id.</summary>
[Flags]
internal enum Duties
{
    None = 0,
    SaveData = 1,
    RestoreData = 2,
    ReplaceLostMasters = 4,
    AddWorkers = 8,
    RemoveWorkers = 16,
    RemoveMasters = 32,
    RepairWorkers = 64,
    RotateAuthorities = 128,
    ConfigureCluster = 256,
    ChangeVersion = 512,

    /// <summary>It may wait for days at its end, and blocks nothing meanwhile.</summary>
    Soak = 1024,

    /// <summary>It runs operations as its parts.</summary>
    ApplySpec = 2048,

    /// <summary>Its start demands an admin for that.</summary>
    ReadOtherBackups = 4096,

    RepairMaster = 8192,
}

internal enum Priority
{
    /// <summary>A later run does the same work, so a recovery waits for it not even while it works.</summary>
    Background,
    Routine,
    Recovery,
}

[Flags]
internal enum Parts
{
    None = 0,

    /// <summary>Every disruptive run keeps its turn, so that routine changes happen one after another.</summary>
    Turn = 1,

    /// <summary>The run adds or removes workers.</summary>
    WorkerCount = 2,

    /// <summary>The run has a list of workers, and would fail at one that is gone.</summary>
    WorkerList = 4,

    /// <summary>The run changes the members of etcd.</summary>
    MasterList = 8,

    /// <summary>The run's cordons, surge pods and surge nodes, which its cancel undoes.</summary>
    Drains = 16,

    All = Turn | WorkerCount | WorkerList | MasterList,
}
