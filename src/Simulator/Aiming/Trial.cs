using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Simulator.Checks;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Aiming;

/// <summary>One run of an exercise with one hazard, until the cluster is at rest again.</summary>
internal sealed class Trial(Life life, Exercise exercise, Course course)
{
    /// <summary>Far above the steps of any operation. Only a loop without an end gets there.</summary>
    private const int MostStepsPerNode = 250;

    /// <summary>A run that completes no step for this long is waiting for the end of a fault.</summary>
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan Glance = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(60);

    private readonly HashSet<string> _suspended = new(StringComparer.Ordinal);
    private string? _trouble;
    private bool _hasStarted;

    public event Action<List<NodeChange>, IReadOnlyList<NodeState>>? Changed;

    /// <summary>Raised when a node is cordoned, stopped, deleted, or loses its API server.</summary>
    public event Action<NodeChange>? Disrupted;

    public event Action<RunEvent>? StepBegan;

    public event Action<RunEvent>? Happened;

    /// <summary>Raised for a run that is no part of another, and no routine backup or drill.</summary>
    public event Action<WatchedRun>? Succeeded;

    public Scene Scene => life.Scene;

    public Pacer Pacer => life.Pacer;

    public Exercise Exercise => exercise;

    public DateTimeOffset Began { get; private set; }

    /// <summary>Counted as for <see cref="Course.Changes"/>.</summary>
    public int Changes { get; private set; }

    public bool IsAtLastChange => Changes > 0 && Changes == course.Changes;

    /// <summary>The person's answer to the next approval. Later ones are approved.</summary>
    public string Decision { get; set; } = "approve";

    /// <summary>These inputs of a user's workflow are not guessed.</summary>
    public Dictionary<string, string> Inputs { get; set; } = [];

    /// <summary>Precedes each answer. After true, the person looks at the open approvals again.</summary>
    public Func<ApprovalLine, Task<bool>> DelaysAnswer { get; set; } = _ => Task.FromResult(false);

    /// <summary>The plans and consequences of the approvals that the person has answered.</summary>
    public List<string> Questions { get; } = [];

    public bool WasAsked => Scene.Story.Lines.Exists(line => line.Kind == "approvals" && line.Time > Began);

    public async Task PlayAsync(Hazard hazard)
    {
        Scene.Runs.Stopped += NoticeStop;
        await exercise.PrepareAsync(this);
        await FinishAsync();
        RequireSuccess();
        if (Scene.Workloads.PutPodOnEachNode())
            await Pacer.StayAsync(TimeSpan.FromSeconds(30));

        (Began, _hasStarted) = (Scene.Now, false);
        Scene.Runs.Happened += NoticeStep;
        life.Safety.Changed += NoticeChanges;
        var conduct = new Conduct(this);
        var mustSucceed = hazard.IsBenign && !exercise.Suspends;
        if (mustSucceed)
            conduct.Watch();
        await hazard.SetUpAsync(this);
        await exercise.StartAsync(this);
        await FinishAsync();
        life.Safety.Changed -= NoticeChanges;
        Scene.Runs.Happened -= NoticeStep;
        Scene.Runs.Stopped -= NoticeStop;
        await hazard.EndAsync(this);

        if (hazard == Hazard.None)
            course.Changes = Changes;
        if (mustSucceed)
        {
            RequireSuccess();
            await conduct.CheckResultAsync();
        }

        await CancelOwnRunsAsync();
        await life.SettleAsync([]);
        Pacer.EndIfBroken();
    }

    public Task HappenAsync(string kind) => HappenAsync(EventKind.Named(kind));

    public async Task HappenAsync(EventKind kind)
    {
        if (!await life.HappenAsync(new(kind, Scene.History.Seed, Step: 0)))
            Scene.Story.Note($"The event '{kind.Name}' cannot happen in this cluster.");
    }

    /// <summary>Adds something that has happened to the history's events.</summary>
    public void Record(string kind, string text) =>
        life.Record(new(new(kind, (_, _) => text), Seed: 0, Step: 0), text, Scene.Runs.Workflows);

    /// <summary>NAME stands for the cluster.</summary>
    public Task TypeAsync(string command) =>
        TypeAsync(command.Replace("NAME", Scene.Name, StringComparison.Ordinal).Split(' '));

    public async Task TypeAsync(IReadOnlyList<string> arguments, ClusterSpec? spec = null)
    {
        Scene.Workloads.Write();
        var typed = await Scene.Terminal.TypeAsync(arguments, spec);
        Record(arguments[0], $"A person runs {typed}.");
        if (typed.ExitCode != ExitCodes.Success)
            _trouble ??= $"{typed.Shown} was refused: {typed.Errors.ReplaceLineEndings(" ").Trim(' ', '.')}";
    }

    public Task ChangeSpecAsync(Func<ClusterSpec, ClusterSpec> change, string command = "bootstrap")
    {
        var spec = change(Scene.Plan.Spec);
        var file = Scene.Terminal.Write(spec, "changed.yaml");
        return TypeAsync([command, Scene.Name, "--yes", "--spec", file], spec);
    }

    /// <summary>The host is down meanwhile, so that no step has read the world just before.</summary>
    public void DuringCrash(Func<Task> happen) => Pacer.Interrupt(async () =>
    {
        await Scene.Host.KillAsync();
        await happen();
        await Scene.Host.StartAsync();
        Scene.Runs.ExpectWork();
    });

    /// <summary>Ends a fault as soon as the runs have ended, or have shown that they wait.</summary>
    public void WhenStalled(Func<Task> end, TimeSpan? patience = null)
    {
        var (steps, since) = (Scene.Runs.Steps, Scene.Now);
        Scene.Agenda.After(Glance, LookAsync);

        async Task LookAsync()
        {
            if (Scene.Runs.Steps != steps || !_hasStarted)
                (steps, since) = (Scene.Runs.Steps, Scene.Now);
            var hasEnded = _hasStarted && Scene.Runs.Active.Count == 0;
            if (hasEnded || _suspended.Count > 0 || Scene.Now - since >= (patience ?? Stall))
            {
                await end();
                await RetryAsync();
                Scene.Runs.ExpectWork();
            }
            else
            {
                Scene.Agenda.After(Glance, LookAsync);
            }
        }
    }

    /// <summary>Answers approvals and lets time pass, until the runs have ended or need help.</summary>
    public async Task FinishAsync()
    {
        _hasStarted = true;
        var (pause, end) = (TimeSpan.FromMinutes(2), Scene.Now + LongestWait);
        var lastStep = Scene.Runs.Steps + (MostStepsPerNode * Scene.Plan.AllNodes.Count());
        await Pacer.StayAsync(Glance);
        while (true)
        {
            await Pacer.StayAsync(TimeSpan.FromHours(12), () => IsQuiet() || Scene.Runs.Steps > lastStep);
            if (!IsQuiet())
                Scene.Break(Promise.Success, "A run keeps working, and comes to no end.");
            Pacer.EndIfBroken();
            if (Scene.Runs.Active.Count == 0 || _trouble is not null)
                break;
            if (Scene.Now > end)
                _trouble = $"the run of {Scene.Runs.Workflows[0]} has not ended in {LongestWait.Days} days";
            else if (await Scene.Terminal.StatusAsync() is { Approvals: [var approval, ..] })
                await DecideAsync(approval);
            else
                await SleepAsync(Pacer.Earlier(NextWindow(), Scene.Now + pause));
            pause = TimeSpan.FromTicks(Math.Min(2 * pause.Ticks, LongestWait.Ticks));
        }

        Scene.Plan = await Scene.Host.FindPlanAsync() ?? Scene.Plan;

        bool IsQuiet() => Scene.Agenda.IsEmpty && !Scene.Runs.IsAnyWorking;
    }

    public async Task SleepAsync(DateTimeOffset until)
    {
        while (Scene.Now < until)
            await Pacer.SleepAsync(until);
    }

    public DateTimeOffset NextWindow() => Enum.GetValues<NodeRole>()
        .Min(role => MaintenanceWindow.Next(Scene.Plan.Spec.Maintenance, role, Scene.Now).Opens);

    private async Task RetryAsync()
    {
        foreach (var run in Scene.Runs.Active.Where(run => _suspended.Remove(run.Id)).ToList())
            await TypeAsync(["runs", "retry", run.Id]);
    }

    private async Task DecideAsync(ApprovalLine approval)
    {
        if (await DelaysAnswer(approval))
            return;

        Questions.Add(string.Join(' ', [approval.Plan, .. approval.Consequences]));
        (var decision, Decision) = (Decision, "approve");
        await TypeAsync(["approvals", decision, approval.Id]);
        await Pacer.FinishWorkAsync();
    }

    /// <summary>A user's workflow may stop at a fault on purpose, and then has no remedy.</summary>
    private async Task CancelOwnRunsAsync()
    {
        foreach (var run in Scene.Runs.Active.ExceptBy(ClusterWorkflows.Ids, run => run.Workflow).ToList())
            await TypeAsync(["runs", "cancel", run.Id]);
    }

    private void RequireSuccess()
    {
        if (Scene.IsEnding && Differences.Billed(Scene).FirstOrDefault() is { } billed)
            Scene.Break(Promise.Billing, $"The teardown has stopped, and {billed}.");
        if (_trouble is not null)
            Scene.Break(Promise.Success, $"Nothing was in its way, but {_trouble}.");
        Pacer.EndIfBroken();
    }

    private void NoticeStop(WatchedRun run, string outcome)
    {
        var isRoutine = run.Workflow is WorkflowIds.ScheduledBackup or WorkflowIds.Drill;

        // The hooks of a repair have runs of their own, which end before the repair does.
        var isHook = run.Workflow == RunDetachedHooks.Workflow
            || Scene.Plan.Spec.Hooks.Any(hook => run.Workflow == hook.Before || run.Workflow == hook.After);
        var isPartOfRepair = isHook && Scene.Runs.Has(WorkflowIds.WorkerRepair, WorkflowIds.MasterRepair);
        if (outcome == "suspended")
            _suspended.Add(run.Id);

        if (outcome == "suspended")
            _trouble ??= $"the run of {run.Workflow} is suspended at '{run.Incidents[^1].DisplayName}'";
        else if (outcome == "failed")
            _trouble ??= $"the run of {run.Workflow} has failed";
        else if (outcome == "succeeded" && !isRoutine && !isPartOfRepair && Scene.Runs.Find(run.Root) is null)
            Succeeded?.Invoke(run);
    }

    private void NoticeStep(RunEvent happened)
    {
        Happened?.Invoke(happened);
        var isFrame =
            happened.ActivityType is "Elsa.Workflow" or "Elsa.Flowchart" or "Elsa.Start" or "Elsa.End";
        if (happened is not { EventName: "Started", ActivityId: { } step } || isFrame)
            return;
        if (exercise.Workflows.Contains(happened.DefinitionId))
            Scene.Setup.Tally.Find(happened.DefinitionId)?.Reached.Add(step);
        StepBegan?.Invoke(happened);
    }

    private void NoticeChanges(List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
    {
        var disruptions = changes.FindAll(change =>
            change.WasCordoned || change.WentDown || change.LostApiServer || change.After is null);
        if (disruptions.Count > 0 || nodes.Count > changes.Count)
            Changes++;
        disruptions.ForEach(change => Disrupted?.Invoke(change));
        Changed?.Invoke(changes, nodes);
    }
}
