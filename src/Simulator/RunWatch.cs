using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Apply;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator;

/// <summary>
/// Follows the cluster's runs, so that events can strike at their steps, and so that the clock skips no work.
/// </summary>
internal sealed class RunWatch(string cluster, TimeProvider clock)
{
    /// <summary>Longer than any pause between two attempts of a step.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(100);

    /// <summary>
    /// These wait for a time, a person or another run, and lose nothing if the host sleeps.
    /// </summary>
    private static readonly string[] Patient =
        [nameof(LetSoak), nameof(WaitForApproval), nameof(CheckHealth), nameof(RunOperation), nameof(SetPoolSize)];

    private readonly List<WatchedRun> _active = [];
    private readonly Dictionary<string, List<WatchedRun>> _byRoot = new(StringComparer.Ordinal);
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly HashSet<string> _succeeded = new(StringComparer.Ordinal);

    /// <summary>Raised with a run and one of succeeded, failed, cancelled and suspended.</summary>
    public event Action<WatchedRun, string>? Stopped;

    /// <summary>Raised for all runs of the host, children and schedules too.</summary>
    public event Action<RunEvent>? Happened;

    public static IReadOnlyList<string> Watched { get; } =
        [.. ClusterWorkflows.Ids, UsersWorkflowEvents.Drain, UsersWorkflowEvents.Reboot, RunbookEvents.Chore, RunbookEvents.Cut];

    public IReadOnlyList<WatchedRun> Active => _active;

    public IReadOnlyList<string> Workflows => [.. _active.Select(run => run.Workflow).Distinct()];

    /// <summary>The completed steps of all runs of the cluster.</summary>
    public int Steps { get; private set; }

    /// <summary>When a run last ended or was suspended, other than a scheduled backup or a drill.</summary>
    public DateTimeOffset LastStop { get; private set; }

    /// <summary>An apply has begun its work, and no spec has been applied in full since.</summary>
    public bool HasUnappliedSpec { get; private set; }

    /// <summary>The backups that other operations have taken since the last regular one.</summary>
    public int Precautions { get; private set; }

    public bool IsAnyWorking => _active.Exists(IsWorking);

    /// <summary>Whether an active upgrade has begun its soak.</summary>
    public bool HasSoaked => _active.Exists(run => run.HasSoaked);

    public bool HasSucceeded(string run) => _succeeded.Contains(run);

    public bool IsWorking(WatchedRun run) => clock.GetUtcNow() - run.LastWork < Silence;

    public bool Has(params string[] workflows) => _active.Exists(run => workflows.Contains(run.Workflow));

    public WatchedRun? Find(string? id) => _active.Find(run => run.Id == id);

    /// <summary>Whether this run has been an upgrade, or has had one as its part.</summary>
    public bool HasUpgraded(string run) => _byRoot.Values.SelectMany(runs => runs)
        .Any(one => one.Workflow == WorkflowIds.Upgrade && (one.Id == run || one.Root == run));

    /// <summary>After the end of a fault, the runs get time to continue.</summary>
    public void ExpectWork() => _active.ForEach(run => run.LastWork = clock.GetUtcNow());

    /// <summary>The runs are lost with their database. An older copy may bring some back.</summary>
    public void Forget()
    {
        _active.Clear();
        _seen.Clear();
        HasUnappliedSpec = false;
    }

    public async Task FollowAsync(IRunEventSubscription events)
    {
        await foreach (var happened in events.ReadAllAsync())
            Notice(happened);
    }

    private void Notice(RunEvent happened)
    {
        Happened?.Invoke(happened);

        // The triggers of a spec may start any workflow.
        var isOwn = happened.InstanceId == happened.RootInstanceId
            && happened.DefinitionId != WorkflowIds.LoadBalancers;
        var isWatched = isOwn || Watched.Contains(happened.DefinitionId);
        var now = clock.GetUtcNow();
        if (happened.CorrelationId == cluster && isWatched)
            Watch(new(happened.InstanceId, happened.RootInstanceId, happened.DefinitionId, now));
        else if (happened.InstanceId != happened.RootInstanceId)
            Recall(happened.RootInstanceId);
        var run = Find(happened.InstanceId) ?? _active.FindLast(one => one.Root == happened.RootInstanceId);
        if (run is null)
            return;
        if (happened.ActivityType?.Split('.') is ["Masterplan", var step])
            NoticeStep(run, step, happened);
        else if (happened.EventName == "Faulted")
            Suspend(run, happened);
        else if (happened.ActivityType is null || happened.EventName == "Completed")
            run.LastWork = clock.GetUtcNow();
        if (happened.InstanceId == run.Id && OutcomeOf(happened.EventName) is { } outcome)
        {
            _active.Remove(run);
            if (outcome == "succeeded")
                _succeeded.Add(run.Id);
            Stop(run, outcome);
        }
    }

    private void Watch(WatchedRun run)
    {
        if (!_seen.Add(run.Id))
            return;
        _active.Add(run);
        _byRoot[run.Root] = [.. _byRoot.GetValueOrDefault(run.Root, []), run];
    }

    /// <summary>A copy of the database may bring back a run of which only a child reports its steps.</summary>
    private void Recall(string root)
    {
        if (_byRoot.GetValueOrDefault(root) is [var first, ..])
            Watch(new(first.Id, first.Root, first.Workflow, clock.GetUtcNow()));
    }

    private void Suspend(WatchedRun run, RunEvent incident)
    {
        run.Incidents.Add(incident);
        Stop(run, "suspended");
    }

    private void Stop(WatchedRun run, string outcome)
    {
        if (run.Workflow is not (WorkflowIds.ScheduledBackup or WorkflowIds.Drill))
            LastStop = clock.GetUtcNow();
        if (outcome == "succeeded" && run.Id == run.Root && run.Workflow is WorkflowIds.Apply or WorkflowIds.Bootstrap)
            HasUnappliedSpec = false;
        Stopped?.Invoke(run, outcome);
    }

    private static string? OutcomeOf(string eventName) => eventName switch
    {
        "WorkflowFinished" => "succeeded",
        "WorkflowFaulted" => "failed",
        "WorkflowCancelled" => "cancelled",
        _ => null,
    };

    private void NoticeStep(WatchedRun run, string step, RunEvent happened)
    {
        run.HasSoaked |= step == nameof(BeginSoak) || step == nameof(LetSoak);
        run.WaitsForOperation = step is nameof(RunOperation) or nameof(SetPoolSize) && happened.EventName != "Completed";
        HasUnappliedSpec |= step == nameof(ChooseNextOperation) && happened.EventName == "Completed";
        if (happened.EventName == "Completed")
            Steps++;
        if (happened.EventName == "Completed" && step == nameof(BackupEtcd))
            Precautions = run.Workflow is WorkflowIds.ScheduledBackup or WorkflowIds.Backup ? 0 : Precautions + 1;
        if (happened.EventName == "Faulted")
            Suspend(run, happened);

        // Scheduled backups follow each other while etcd is away, and would keep the world awake for days.
        if (run.Workflow == WorkflowIds.ScheduledBackup && happened.EventName is "Attempt failed" or "Completed")
            run.IsRetrying = happened.EventName != "Completed";
        if (happened.EventName == "Completed" || !(Patient.Contains(step) || run.IsRetrying))
            run.LastWork = clock.GetUtcNow();
    }
}

/// <summary>A schedule's run for all clusters is the root of that for one cluster.</summary>
internal sealed record WatchedRun(string Id, string Root, string Workflow, DateTimeOffset Began)
{
    public DateTimeOffset LastWork { get; set; }

    public bool HasSoaked { get; set; }

    /// <summary>That operation has a run of its own, with another root.</summary>
    public bool WaitsForOperation { get; set; }

    public bool IsRetrying { get; set; }

    public List<RunEvent> Incidents { get; } = [];

    /// <summary>How often the step that failed last has failed since then.</summary>
    public int RepeatsSince(DateTimeOffset time) => Incidents.Count(incident =>
        incident.Timestamp > time && incident.ActivityInstanceId == Incidents[^1].ActivityInstanceId);
}
