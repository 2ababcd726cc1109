namespace Masterplan.Host.Clusters;

/// <summary>Which runs of a cluster exclude each other. docs/operations.md has the same table.</summary>
internal static class RunConflicts
{
    public const string ScheduledBackup = "etcd-backup";
    public const string Renewal = "certificate-renewal";
    private const string Backup = "cluster-backup";
    private const string Bootstrap = "cluster-bootstrap";
    private const string Compaction = "etcd-compaction";
    private const string Maintenance = "os-maintenance";
    private const string Rotation = "encryption-key-rotation";
    private const string Upgrade = "cluster-upgrade";
    private const string WorkerAdd = "worker-add";
    private const string WorkerRemove = "worker-remove";
    private const string Restore = "cluster-restore";
    private const string Teardown = "cluster-teardown";

    /// <summary>The workflows beside whose waiting or halted runs a workflow may start.</summary>
    private static readonly Dictionary<string, string[]> BesideResting = new(StringComparer.Ordinal)
    {
        [Renewal] = [Bootstrap, Maintenance, Rotation, Upgrade, WorkerAdd, WorkerRemove],
        [WorkerAdd] = [Bootstrap, Maintenance, Renewal, Rotation, Upgrade],
        // The other workflows keep a list of workers, and would fail at one that is gone.
        [WorkerRemove] = [Maintenance, Rotation],
    };

    /// <summary>The workflows whose runs count as active runs of a cluster.</summary>
    public static IReadOnlyList<string> Workflows { get; } = [.. ClusterWorkflows.DefinitionIds, ScheduledBackup];

    /// <summary>Whether the two exclude each other while the active run is working.</summary>
    public static bool Excludes(string starting, string active) => (starting, active) switch
    {
        // A full etcd stops every other run, so its repair must not wait for them.
        (Backup or ScheduledBackup or Compaction, _) => active is Restore or Teardown || active == starting,
        // It gives way by itself. Otherwise, its retries would delay the restore of lost masters.
        (_, ScheduledBackup) => false,
        (_, Backup or Compaction) => starting is Restore or Teardown,
        _ => true,
    };

    public static bool Excludes(string starting, ActiveRun active, ClusterProgress built)
    {
        if (!Excludes(starting, active.Workflow))
            return false;
        // Nobody attends a scheduled backup, so a suspended one must not be the last.
        if (active is { Workflow: ScheduledBackup, Pace: RunPace.Halted })
            return false;
        if (active.Pace == RunPace.Working || !built.HasMasters || !BesideResting.GetValueOrDefault(starting, []).Contains(active.Workflow))
            return true;
        // Both would launch the workers that are missing.
        return starting == WorkerAdd && active.Workflow == Bootstrap && !built.HasWorkers;
    }
}

/// <summary>Whether all masters and all workers of the spec are configured.</summary>
internal sealed record ClusterProgress(bool HasMasters, bool HasWorkers);

/// <summary>The active runs of one cluster.</summary>
internal sealed record ClusterWork(IReadOnlyList<ActiveRun> Runs, IReadOnlyList<string> Masters, ClusterProgress Built)
{
    /// <summary>An edited renewal of an earlier release does not skip the nodes that other runs are changing.</summary>
    public bool RenewsEveryNode { get; init; }

    /// <summary>The run that prevents a start of this workflow, or null.</summary>
    public ActiveRun? Obstacle(string workflow) => Runs.FirstOrDefault(run =>
        RunConflicts.Excludes(workflow, run, Built) || (workflow == RunConflicts.Renewal && RenewsEveryNode && run.BusyNodes.Count > 0));

    /// <summary>A run that is halted at a master may have lent the disruption lock, and would continue without it.</summary>
    public ActiveRun? ObstacleToContinue(string id)
    {
        var isAtMaster = Runs.Any(run => run.Id == id && run.BusyNodes.Any(node => Masters.Contains(node.Name)));
        return isAtMaster
            ? Runs.FirstOrDefault(run => run.Id != id && run is { Workflow: RunConflicts.Renewal, Pace: not RunPace.Halted })
            : null;
    }
}
