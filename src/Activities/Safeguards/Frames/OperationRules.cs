namespace Masterplan.Activities.Safeguards.Frames;

/// <summary>An operation declares this, and so chooses its opening and its ending.</summary>
internal sealed record OperationRules
{
    /// <summary>Null if only the turns of its nodes take the disruption lock.</summary>
    public string? LockPurpose { get; init; }

    /// <summary>Otherwise, the first turn of a node does.</summary>
    public bool NotesBaseline { get; init; }

    /// <summary>Without a server, nobody else takes the backups.</summary>
    public bool BacksUp { get; init; }

    /// <summary>It then ends with the cluster's first backup.</summary>
    public bool BuildsCluster { get; init; }

    /// <summary>It then ends with the hooks of the nodes that have joined.</summary>
    public bool AddsNodes { get; init; }

    public bool TestsNewNodes { get; init; }

    public bool MovesPods { get; init; }

    public bool ReleasesLock { get; init; }

    public bool UpdatesBucket { get; init; }

    public bool WaitsForControlPlane { get; init; }

    public bool TestsCluster { get; init; }

    /// <summary>As a part of another run, such as a repair, it does not wait for the control plane.</summary>
    public bool ChangesOnlyWorkers { get; init; }

    /// <summary>Without a cluster, the workflow starts itself for each cluster that is due.</summary>
    public bool HasSchedule { get; init; }

    /// <summary>A variable of the workflow. If its list is empty, a sick control plane is only a warning.</summary>
    public string? ChosenMasters { get; init; }
}
