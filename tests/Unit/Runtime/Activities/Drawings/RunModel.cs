namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>
/// Executes steps first in, first out. Whenever all of them wait, the seed chooses the one that continues, or the limit that strikes.
/// </summary>
internal sealed class RunModel
{
    private readonly List<Work> _queue = [];
    private readonly List<Work> _waiting = [];
    private readonly List<Visit> _stops = [];
    private readonly HashSet<Visit> _withFailedItem = [];

    /// <summary>Cancelled steps that still clean up.</summary>
    private readonly List<Visit> _leaving = [];

    private readonly Dictionary<string, int> _executions = [];
    private readonly ChartModel _root;
    private int _visits;
    private bool _hasFailed;

    public RunModel(Drawing drawing, int seed)
    {
        var random = new Random(seed);
        _root = new ChartModel(drawing, this, owner: null);
        _root.Begin();
        while (_queue.Count + _waiting.Count > 0)
        {
            var next = _queue.Find(MayStart) ?? _waiting[random.Next(_waiting.Count)];
            _queue.Remove(next);
            _waiting.Remove(next);
            next.Do();
        }

        Trace.Add(_hasFailed ? "failed" : "finished");
    }

    /// <summary>The steps in the order in which they complete, wait (?) or have an incident (!).</summary>
    public List<string> Trace { get; } = [];

    /// <summary>The situations that the run has reached.</summary>
    public HashSet<string> Marks { get; } = [];

    public void Enqueue(Visit visit) => Enqueue(visit, () => Execute(visit));

    public bool HasStop(Visit visit) => _stops.Exists(stop => stop.Path.Contains(visit));

    public void Cancel(Visit visit)
    {
        visit.Chart.Active.Remove(visit);
        if (visit.OwesCleanUp)
            CleanUp(visit, "cancelled");
        if (visit.IsCleaningUp)
            _leaving.Add(visit);
        else
            Halt(visit);
    }

    private void Halt(Visit visit)
    {
        visit.Body?.Cancel(_ => true);
        visit.Body = null;
        _queue.RemoveAll(work => work.Visit == visit);
        _waiting.RemoveAll(work => work.Visit == visit);
        _stops.Remove(visit);
    }

    private void Enqueue(Visit visit, Action execute)
    {
        (visit.Number, visit.HasStarted) = (++_visits, false);
        _queue.Add(new(visit, () =>
        {
            visit.HasStarted = true;
            visit.Chart.Enter(visit);
            execute();
        }));
    }

    private bool MayStart(Work work)
    {
        var visit = work.Visit;
        var innermost = _leaving.Where(one => !_leaving.Exists(other => other != one && other.Path.Contains(one)));
        if (_leaving.Count > 0 && !innermost.Intersect(visit.Path).Any())
            return false;

        var isAwaited = _leaving.Count > 0 || _stops.Intersect(visit.Path).Any();
        var stops = _stops.Except(visit.Path).Where(stop => !isAwaited || _waiting.Exists(one => one.Visit == stop));
        var stopped = stops.SelectMany(stop => stop.Path).ToList();
        if (visit is { Step.Kind: Kind.Break, Loop: { } loop })
            return !stopped.Contains(loop);

        var cancelsOthers = !visit.HasStarted && (visit.Step.Kind is Kind.End or Kind.Break || visit.Chart.HasWonRace(visit));
        return !cancelsOthers || !stopped.Exists(stop => stop.Chart == visit.Chart);
    }

    private void Execute(Visit visit)
    {
        var step = visit.Step;
        Marks.Add(visit.IsStuck ? "stuck" : $"{step.Kind}");
        if (visit.IsStuck)
            Incident(visit);
        else if (step.Kind == Kind.Fault)
            Fail(visit);
        else if (step.Kind == Kind.FailRun)
            FailRun(visit);
        else if (step.Kind is Kind.Wait or Kind.Child)
            Wait(visit, '?', () => Complete(visit));
        else if (step.IsLoop)
            NextItem(visit);
        else if (step.IsAlways)
            BeginBody(visit);
        else
            Complete(visit);
    }

    private void Wait(Visit visit, char sign, Action then)
    {
        Trace.Add(visit.Step.Id + sign);
        _waiting.Add(new(visit, then));
    }

    private void Fail(Visit visit)
    {
        var taker = visit.Path.TakeWhile(one => !one.IsCleaningUp)
            .FirstOrDefault(one => one.Step.Kind == Kind.Tolerant || one.Chart.Connects(one, "Failed"));
        if (taker is null)
            Incident(visit);
        else if (taker == visit)
            Complete(visit, ["Failed"]);
        else if (taker.Step.IsLoop)
            FailItem(taker);
        else
            EndBody(taker, "Failed");
    }

    /// <summary>Only clean-ups continue, also the one that contains the step.</summary>
    private void FailRun(Visit visit)
    {
        var isInCleanUp = visit.Path.Any(one => one.IsCleaningUp);
        Trace.Add($"{visit.Step.Id}!");
        _hasFailed = true;
        _root.Cancel(_ => true);
        if (!isInCleanUp)
            return;

        Marks.Add("failure in a clean-up");
        Complete(visit);
    }

    private void FailItem(Visit loop)
    {
        Marks.Add($"failure in {loop.Step.Kind}");
        Halt(loop);
        _withFailedItem.Add(loop);
        if (loop.Step.Kind == Kind.Tolerant)
            NextItem(loop);
        else
            Complete(loop, ["Failed"]);
    }

    /// <summary>A person retries a step that fails once, and skips all others.</summary>
    private void Incident(Visit visit)
    {
        _stops.Add(visit);
        if (visit is { Step.Kind: Kind.Fault, IsStuck: false })
            Wait(visit, '!', () => Enqueue(visit, () => Complete(visit)));
        else
            Wait(visit, '!', () => Complete(visit, ["Done"]));
    }

    private void Open(Visit owner, Drawing drawing)
    {
        owner.Body = new ChartModel(drawing, this, owner);
        _queue.Add(new(owner, owner.Body.Begin));
    }

    private void NextItem(Visit loop)
    {
        if (loop.Items++ < Drawing.Items)
            Open(loop, loop.Step.Body!);
        else if (_withFailedItem.Contains(loop) && loop.Chart.Connects(loop, "Failed"))
            Complete(loop, ["Failed"]);
        else
            Complete(loop);
    }

    private void BeginBody(Visit always)
    {
        always.OwesCleanUp = true;
        Open(always, always.Step.Body!);
        if (always.Step.Kind == Kind.Limited)
            Wait(always, '?', () => EndBody(always, "Timed out"));
    }

    private void EndBody(Visit always, string outcome)
    {
        CleanUp(always, outcome);
        if (!always.IsCleaningUp)
            EndCleanUp(always);
    }

    private void CleanUp(Visit always, string outcome)
    {
        Halt(always);
        Marks.Add($"clean-up when {outcome}");
        (always.Outcome, always.OwesCleanUp, always.IsCleaningUp) = (outcome, false, always.Step.CleanUp is not null);
        if (always.IsCleaningUp)
            Open(always, always.Step.CleanUp!);
    }

    private void EndCleanUp(Visit always)
    {
        always.IsCleaningUp = false;
        if (_leaving.Remove(always))
            return;
        if (always.Outcome == "Done" || always.Chart.Connects(always, always.Outcome))
            Complete(always, [always.Outcome]);
        else
            Fail(always);
    }

    private void Complete(Visit visit, string[]? outcomes = null)
    {
        var (chart, step) = (visit.Chart, visit.Step);
        Cancel(visit);
        Trace.Add(step.Id);
        if (step.Kind == Kind.Break)
            Break(visit);
        else if (step.Kind == Kind.End)
            chart.End();
        else
            chart.Leave(visit, outcomes ?? NextOutcomes(step));

        if (chart.Active.Count > 0 || chart.Owner is not { } owner || owner.Body != chart)
            return;
        if (owner.OwesCleanUp)
            EndBody(owner, "Done");
        else if (owner.IsCleaningUp)
            EndCleanUp(owner);
        else
            NextItem(owner);
    }

    private void Break(Visit visit)
    {
        if (visit is { IsStuck: false, Loop: { Body: not null } loop })
            Complete(loop);
        visit.Chart.Cancel(_ => true);
    }

    private string[] NextOutcomes(Step step)
    {
        _executions.TryAdd(step.Id, 0);
        return Step.OutcomesOf(step.Plan, _executions[step.Id]++);
    }

    private sealed record Work(Visit Visit, Action Do);
}
