using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Checks;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator;

/// <summary>Plays one history, from the bootstrap to the teardown, or to the first broken promise.</summary>
internal sealed class Life
{
    private static readonly TimeSpan LongestSleep = TimeSpan.FromDays(45);
    private readonly Scene _scene;
    private readonly Pacer _pacer;
    private readonly Recovery _recovery;
    private readonly Safety _safety;
    private readonly Plans _plans;
    private readonly CalendarWork _windows;
    private readonly List<PlannedEvent> _played = [];

    private Life(Scene scene)
    {
        _scene = scene;
        _safety = new(scene);
        _pacer = new(scene, _safety.Look);
        _plans = new(scene);
        _windows = new(scene);
        _recovery = new(scene, _pacer, _windows);
        scene.Runs.Stopped += Describe;
        scene.Runs.Stopped += _recovery.NoteStop;
        scene.Setup.Tally.Follow(scene.Runs);
        _safety.Changed += new Serving(scene).Check;
        var requests = new Requests(scene);
        _safety.Changed += (_, nodes) => requests.Check(nodes);
    }

    public Scene Scene => _scene;

    public Pacer Pacer => _pacer;

    public Safety Safety => _safety;

    /// <summary>It must be called on the only thread of the pool.</summary>
    public static Task<Outcome> PlayAsync(History history, SimulationSetup setup) =>
        PlayAsync(history, setup, life => life.LiveAsync());

    /// <summary>The script takes the place of the history's episodes. It begins without a cluster, unless one is prepared.</summary>
    public static async Task<Outcome> PlayAsync(
        History history, SimulationSetup setup, Func<Life, Task> script)
    {
        using var clock = new VirtualClock(history.Start);
        var network = new MemoryNetwork();
        return await new VirtualProcess(clock, network, history.Seed).RunAsync(async () =>
        {
            await using var scene = new Scene(history, setup, clock, network);
            var life = new Life(scene);
            await scene.OpenAsync();
            await life.WatchAsync(script);
            return new Outcome(history, [.. scene.Story.Lines], life._played, scene.Violation)
            {
                ComparedPlans = life._plans.Compared,
                Excuses = scene.Excuses.Used,
            };
        });
    }

    /// <summary>Plays only the bootstrap, and saves the scene in this folder.</summary>
    public static Task<Outcome> PrepareAsync(History history, SimulationSetup setup, string folder) =>
        PlayAsync(history, setup, async life =>
        {
            await life.PlayEventsAsync(history.First);
            await life._scene.SaveAsync(folder);
        });

    /// <summary>
    /// Starts a host with the user's workflows, and plays nothing. Null if it accepts them.
    /// </summary>
    public static async Task<ConfigurationException?> CheckWorkflowsAsync(SimulationSetup setup)
    {
        try
        {
            await PlayAsync(History.Of(seed: 1, days: 1, given: null), setup, _ => Task.CompletedTask);
            return null;
        }
        catch (ConfigurationException refusal)
        {
            return refusal;
        }
    }

    /// <summary>The kinds are those of the events since the last rest.</summary>
    public async Task SettleAsync(IReadOnlyList<EventKind> kinds)
    {
        await _recovery.SettleAsync(kinds);
        await _plans.CheckAsync();
    }

    public void Record(PlannedEvent played, string text, IReadOnlyList<string> during)
    {
        _played.Add(played);
        _scene.Story.AddEvent(played.Kind.Name, text, during);
    }

    private async Task WatchAsync(Func<Life, Task> script)
    {
        _scene.Clock.Idle += _safety.CheckStep;
        try
        {
            await script(this);
        }
        catch (EndOfHistoryException)
        {
            // The scene has the violation, if there is one.
        }
        finally
        {
            _scene.Clock.Idle -= _safety.CheckStep;
        }
    }

    private async Task LiveAsync()
    {
        var history = _scene.History;
        await PlayAsync(_scene.Setup.Prepared is null ? history.First : history.First with { Lead = null });
        foreach (var episode in history.Episodes)
        {
            await RestAsync(episode.At);
            await PlayAsync(episode);
        }

        await RestAsync(history.End);
        var backedUp = _scene.Now;
        await Takeover.CheckAsync(_scene, _pacer, _plans);
        await TearDownAsync(history.Teardown);
        if (await Comeback.CheckAsync(_scene, _pacer, backedUp))
            await TearDownAsync(history.Teardown with { Strikes = [] });
    }

    private async Task TearDownAsync(Episode teardown)
    {
        if ((await _scene.Host.FindPlanAsync() ?? _scene.Plan).Spec.Protected)
        {
            await _scene.Terminal.TypeAsync($"unprotect {_scene.Name}");
            await _pacer.StayAsync(TimeSpan.FromMinutes(2));
        }

        await PlayAsync(teardown);
    }

    /// <summary>Wakes from time to time, so that the scheduled care must catch up.</summary>
    private async Task RestAsync(DateTimeOffset until)
    {
        while (_scene.Now < until)
        {
            var latest = Pacer.Earlier(until, _scene.Now + LongestSleep);
            await _pacer.SleepAsync(Pacer.Earlier(latest, _windows.Next()));
            await _recovery.SettleAsync([]);
        }
    }

    private async Task PlayAsync(Episode episode)
    {
        await PlayEventsAsync(episode);
        if (!_scene.Workloads.IsInstalled && !_scene.IsEnding)
            _scene.Workloads.Install(new(_scene.History.Seed));
    }

    private async Task PlayEventsAsync(Episode episode)
    {
        var first = _played.Count;
        foreach (var strike in episode.Strikes.Where(strike => strike.Step == PlannedEvent.Before))
            await HappenAsync(strike);
        var stepsBefore = await BeginAsync(episode.Lead);
        foreach (var strike in episode.Strikes.Where(strike => strike.Step != PlannedEvent.Before))
        {
            await _pacer.StayAsync(TimeSpan.FromHours(3),
                () => _scene.Runs.Steps - stepsBefore >= strike.Step || !_scene.Runs.IsAnyWorking);
            if (_scene.IsEnding && _scene.Runs.Active.Count == 0)
                break;
            await StartMissingRunsAsync(strike);
            await HappenAsync(strike);
            if (strike.Step == PlannedEvent.WhenWaiting)
                await _pacer.StayAsync(TimeSpan.FromMinutes(4));
            else if (!strike.Beside.Any())
                await _pacer.StayAsync(TimeSpan.FromSeconds(1));
        }

        await _pacer.FinishWorkAsync();
        await SettleAsync([.. _played.Skip(first).Select(played => played.Kind)]);
    }

    /// <summary>People repeat their commands, but no further machine fails for this.</summary>
    private async Task StartMissingRunsAsync(PlannedEvent strike)
    {
        foreach (var (workflow, start) in strike.Beside)
        {
            var followsFailure = workflow is WorkflowIds.WorkerRepair or WorkflowIds.MasterRepair or WorkflowIds.Recovery;
            if (!_scene.Runs.Has(workflow) && !followsFailure)
                await HappenAsync(start);
        }
    }

    /// <summary>
    /// Returns when a run has begun, with the number of steps before it.
    /// A reboot or a patch begins in its window.
    /// </summary>
    private async Task<int> BeginAsync(PlannedEvent? lead)
    {
        var steps = _scene.Runs.Steps;
        if (lead is null || !await HappenAsync(lead))
            return steps;
        for (var wakes = 0; lead.Kind.WaitsForWindow && wakes < 3 && !IsChanging(); wakes++)
        {
            await _pacer.FinishWorkAsync();
            var next = _windows.NextUpdate();
            if (next == DateTimeOffset.MaxValue)
                break;
            await _pacer.SleepAsync(next, finishes: false);
            steps = _scene.Runs.Steps;
        }

        await _pacer.StayAsync(lead.Kind.Delay, IsChanging);
        return steps;

        bool IsChanging() => _scene.Runs.Active.Any(run =>
            run.Workflow is not (WorkflowIds.ScheduledBackup or WorkflowIds.Drill));
    }

    public async Task<bool> HappenAsync(PlannedEvent planned)
    {
        if (_scene.Host.IsRunning && await _scene.Host.FindPlanAsync() is { } plan)
            _scene.Plan = plan;
        _scene.Workloads.Write();
        var during = _scene.Runs.Workflows;
        if (planned.Kind.NeedsHost && !_scene.Host.IsRunning)
            return false;

        _scene.DatabaseCopies.TakeBefore(planned);
        if (await planned.Kind.HappenAsync(_scene, new(planned.Seed)) is not { } text)
            return false;
        Record(planned, text, during);
        return true;
    }

    private void Describe(WatchedRun run, string outcome)
    {
        if (outcome == "succeeded" && run.Workflow is WorkflowIds.ScheduledBackup or WorkflowIds.Drill)
            return;
        var ending = (outcome, run.Incidents.LastOrDefault()) switch
        {
            ("suspended", { } incident) =>
                $"is suspended at '{incident.DisplayName}': {Story.FirstSentence(incident.Message ?? "")}",
            ("cancelled", _) => "was cancelled",
            _ => $"has {outcome}",
        };
        _scene.Story.Note($"The run of {run.Workflow} {ending}.");
    }
}

/// <summary>The played events are those of the history that could happen before it ended.</summary>
internal sealed record Outcome(
    History History, IReadOnlyList<StoryLine> Story, IReadOnlyList<PlannedEvent> Played, Violation? Violation)
{
    public int ComparedPlans { get; init; }

    public IReadOnlyCollection<Excuse> Excuses { get; init; } = [];
}
