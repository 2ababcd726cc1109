using Masterplan.Host.Clusters.Operations;

namespace Masterplan.Host.Clusters;

/// <summary>Which runs of a cluster exclude each other.</summary>
internal static class RunConflicts
{
    /// <summary>The workflows whose runs count as active runs of a cluster.</summary>
    public static IReadOnlyList<string> Workflows { get; } = [.. Operation.Ids, WorkflowIds.ScheduledBackup, WorkflowIds.WorkerRepair];

    /// <summary>Whether the two exclude each other while the active run is working.</summary>
    public static bool Excludes(string starting, string active) => (SharingOf(starting), SharingOf(active)) switch
    {
        (Sharing.Watching, _) => active == starting || active == WorkflowIds.Teardown,
        (_, Sharing.Watching) => starting == WorkflowIds.Teardown,
        (Sharing.Harmless, var other) => other == Sharing.Alone || active == starting,
        // It gives way by itself. Otherwise, its retries would delay the restore of lost masters.
        _ when active == WorkflowIds.ScheduledBackup => false,
        (var own, Sharing.Harmless) => own == Sharing.Alone,
        _ => true,
    };

    public static bool Excludes(string starting, ActiveRun active, ClusterProgress built)
    {
        if (!Excludes(starting, active.Workflow))
            return false;
        // Nobody attends a scheduled backup, so a suspended one must not be the last.
        if (active is { Workflow: WorkflowIds.ScheduledBackup, Pace: RunPace.Halted })
            return false;
        if (active.Pace == RunPace.Working || !built.HasMasters || Operation.Find(active.Workflow) is not { } resting)
            return true;
        return Operation.Find(starting)?.StartsBesideResting(resting, built) != true;
    }

    /// <summary>Such a run explains no outage, and the steps of other runs need not know of it.</summary>
    public static bool OnlyWatches(string workflow) => SharingOf(workflow) == Sharing.Watching;

    private static Sharing SharingOf(string workflow) =>
        workflow == WorkflowIds.ScheduledBackup ? Sharing.Harmless : Operation.Find(workflow)?.Sharing ?? Sharing.Disruptive;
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
        RunConflicts.Excludes(workflow, run, Built) || (workflow == WorkflowIds.Renewal && RenewsEveryNode && run.BusyNodes.Count > 0));

    /// <summary>A run that is halted at a master may have lent the disruption lock, and would continue without it.</summary>
    public ActiveRun? ObstacleToContinue(string id)
    {
        var isAtMaster = Runs.Any(run => run.Id == id && run.BusyNodes.Any(node => Masters.Contains(node.Name)));
        return isAtMaster
            ? Runs.FirstOrDefault(run => run.Id != id && run is { Workflow: WorkflowIds.Renewal, Pace: not RunPace.Halted })
            : null;
    }
}
