using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Safeguards.Reservations;

internal interface IClusterRuns
{
    Task<bool> IsAnyUnderWayAsync(string cluster, CancellationToken cancellationToken);

    /// <summary>Whether a run of this workflow may start beside the cluster's active runs.</summary>
    async Task<bool> MayStartAsync(string workflow, string cluster, CancellationToken cancellationToken) =>
        !await IsAnyUnderWayAsync(cluster, cancellationToken);

    /// <summary>
    /// The cluster's unfinished runs, oldest first. Empty on an engine that cannot describe them.
    /// </summary>
    Task<IReadOnlyList<ActiveRun>> ActiveAsync(string cluster, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<ActiveRun>>([]);

    /// <summary>For an engine that cannot describe its runs.</summary>
    internal Task<Duties> DutiesOfAsync(string run, CancellationToken cancellationToken) =>
        Task.FromResult(Duties.None);

    /// <summary>
    /// This workflow's runs with an open incident, of all clusters.
    /// Empty on an engine that cannot describe them.
    /// </summary>
    Task<IReadOnlyList<SuspendedRun>> SuspendedAsync(string workflow, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<SuspendedRun>>([]);

    /// <summary>
    /// The unfinished upgrade that waits for the end of the cluster's soak. It is not among the active runs.
    /// </summary>
    Task<string?> FindSoakingAsync(string cluster, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    /// <summary>Whether a run of the first workflow must wait for a working run of the second.</summary>
    bool Excludes(string starting, string active) => true;

    /// <summary>False in a command that works on another run, and may end at any moment.</summary>
    Task<bool> IsAttendedAsync(string run, CancellationToken cancellationToken) => Task.FromResult(true);

    /// <summary>Also true of an unknown run, and on an engine that cannot describe its runs.</summary>
    internal Task<bool> IsOverAsync(string run, CancellationToken cancellationToken) => Task.FromResult(true);

    /// <summary>Whether the run has a value for this input. False on an engine that cannot describe its runs.</summary>
    internal Task<bool> HasInputAsync(string run, string input, CancellationToken cancellationToken) => Task.FromResult(false);

    /// <summary>Cancels a run that this interface has named.</summary>
    Task CancelAsync(string run, CancellationToken cancellationToken) => Task.CompletedTask;
}

internal sealed record SuspendedRun(string Id, string Cluster, string Cause);

internal sealed record ActiveRun(string Id, string Workflow, RunPace Pace, IReadOnlyList<BusyNode> BusyNodes)
{
    public bool IsBackup => Workflow is WorkflowIds.Backup or WorkflowIds.ScheduledBackup;

    internal Footprint Footprint { get; init; } = Footprint.Routine;

    /// <summary>
    /// Whether no step has begun for a while. At a master, such a run still counts as working.
    /// </summary>
    internal bool IsQuiet { get => field || Pace != RunPace.Working; init; }

    /// <summary>Whether the run has halted in the step that stops all etcd members for a restore.</summary>
    internal bool IsStoppingEtcd { get; init; }

    internal bool IsUsers => Footprint.Reach == Reach.Undeclared;

    internal bool Does(Duties any) => Footprint.Does(any);

    internal bool IsAt(string node) => BusyNodes.Any(busy => busy.Name == node);
}

/// <summary>A node that an instance of this workflow has reserved.</summary>
internal sealed record BusyNode(string Name, string Workflow)
{
    internal bool KeepsFiles => Workflow == WorkflowIds.NodeReboot;
}

internal enum RunPace
{
    Working,

    /// <summary>
    /// The run may continue at any moment, but takes the disruption lock again before it disrupts a master.
    /// </summary>
    Waiting,

    /// <summary>Suspended or paused.</summary>
    Halted,
}
