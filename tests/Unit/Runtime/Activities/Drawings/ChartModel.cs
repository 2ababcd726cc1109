namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>
/// The rules of docs/reference/flowcharts.md, without any code of the runtime.
/// The model forgets nothing: it reads a branch's round from its history, and tries out where a branch can still go.
/// </summary>
internal sealed class ChartModel(Drawing drawing, RunModel run, Visit? owner)
{
    private readonly Paths _paths = new(drawing);
    private readonly List<Visit> _arrivals = [];
    private readonly HashSet<Round> _closed = [];
    private readonly List<(Visit Visit, List<Line> Taken)> _departures = [];

    public List<Visit> Active { get; } = [];

    public Visit? Owner => owner;

    private IEnumerable<Visit> Waiting => _arrivals
        .Where(arrival => !_closed.Contains(RoundOf(arrival)))
        .OrderBy(arrival => arrival.Step.Mode == "Race")
        .ThenBy(arrival => arrival.Step.Id, StringComparer.Ordinal)
        .ThenBy(arrival => RoundOf(arrival).Begin.Number);

    public void Begin() => Start(new(this, drawing.Steps[0], null, null));

    public bool Connects(Visit visit, string port) => _paths.Outgoing(visit.Step.Id).Any(line => line.Port == port);

    public bool HasWonRace(Visit visit) => visit is { Step.Mode: "Race", By: { } line } && _paths.EntersJoin(line);

    public void Cancel(Func<Visit, bool> isLoser) => Active.Where(isLoser).OrderBy(visit => visit.Number).ToList().ForEach(run.Cancel);

    public void Enter(Visit visit)
    {
        if (!HasWonRace(visit))
            return;
        Cancel(other => IsOnBranch(other, RoundOf(visit)));
        _arrivals.RemoveAll(other => IsOnBranch(other, RoundOf(visit)));
        Settle();
    }

    public void Leave(Visit visit, string[] outcomes)
    {
        var taken = _paths.Outgoing(visit.Step.Id).Where(line => outcomes.Contains(line.Port)).ToList();
        _departures.Add((visit, taken));
        var next = taken.ConvertAll(line => Follow(visit, line));
        _arrivals.AddRange(next.Where(one => _paths.EntersJoin(one.By!)));
        var targets = next.DistinctBy(one => one.Step).ToList();
        Active.AddRange(targets.Except(_arrivals));
        foreach (var target in targets)
            if (Active.Contains(target))
                run.Enqueue(target);
            else if (target.Step.Mode != "Race" && Waiting.Contains(target) && IsReady(target))
                Fire(target);
        Settle();
    }

    public void End()
    {
        var stuck = Waiting.Where(IsLast).DistinctBy(RoundOf).ToList();
        Cancel(_ => true);
        _arrivals.Clear();
        stuck.ForEach(Report);
    }

    private void Settle()
    {
        while (Waiting.FirstOrDefault(IsReady) is { } ready)
            Fire(ready);
        if (Active.Count == 0 && Waiting.Any())
            Report(Waiting.First(IsLast));
    }

    private bool IsReady(Visit arrival) =>
        arrival.Step.Mode is "Race" or "Cascade" || (IsLast(arrival) && (IsSatisfied(arrival) || IsBypassed(RoundOf(arrival))));

    private bool IsLast(Visit arrival) => !Active.Concat(Waiting).Any(other => CanArrive(other, RoundOf(arrival), []));

    private bool IsSatisfied(Visit arrival) => arrival.Step.Mode is not ("Merge" or "Converge")
        || _paths.Incoming(arrival.Step.Id).All(line => _arrivals.Exists(other => other.By == line && RoundOf(other) == RoundOf(arrival)));

    private bool IsBypassed(Round round) => _departures.Exists(departure => IsOnBranch(departure.Visit, round)
        && !departure.Taken.Exists(line => _paths.LeadsTo(round.Join, line))
        && departure.Taken.Exists(line => _paths.LeadsAround(round.Join, line)));

    private void Fire(Visit arrival)
    {
        _closed.Add(RoundOf(arrival));
        run.Marks.Add(IsSatisfied(arrival) ? arrival.Step.Mode : "bypassed");
        if (arrival.Step.Mode == "Race")
            Cancel(other => other.HasStarted && !run.HasStop(other) && IsOnBranch(other, RoundOf(arrival)));
        if (IsSatisfied(arrival))
            Start(arrival);
    }

    private void Report(Visit arrival)
    {
        _closed.Add(RoundOf(arrival));
        arrival.IsStuck = true;
        Start(arrival);
    }

    private void Start(Visit visit)
    {
        Active.Add(visit);
        run.Enqueue(visit);
    }

    private bool CanArrive(Visit visit, Round round, HashSet<(Step, int)> tried)
    {
        if (!IsOnBranch(visit, round) || !tried.Add((visit.Step, _closed.Count(closed => IsOnBranch(visit, closed)))))
            return false;
        return _paths.Outgoing(visit.Step.Id)
            .Select(line => Follow(visit, line))
            .Where(next => !_paths.EntersJoin(next.By!) || !_closed.Contains(RoundOf(next)))
            .Any(next => next.Step.Id == round.Join || CanArrive(next, round, tried));
    }

    private bool IsOnBranch(Visit visit, Round round) =>
        RoundOf(visit, round.Join) == round && _paths.Outgoing(visit.Step.Id).Any(line => _paths.LeadsTo(round.Join, line));

    private Round RoundOf(Visit arrival) => RoundOf(arrival, arrival.Step.Id);

    private Round RoundOf(Visit visit, string join) =>
        visit.By is null || _paths.BeginsRound(join, visit.By) ? new(join, visit) : RoundOf(visit.Previous!, join);

    private Visit Follow(Visit visit, Line line) => new(this, drawing[line.To], line, visit);

    private sealed record Round(string Join, Visit Begin);
}

internal sealed class Visit(ChartModel chart, Step step, Line? by, Visit? previous)
{
    public ChartModel Chart => chart;

    public Step Step => step;

    public Line? By => by;

    public Visit? Previous => previous;

    public int Number { get; set; }

    public bool HasStarted { get; set; }

    public bool IsStuck { get; set; }

    public int Items { get; set; }

    /// <summary>The flowchart that runs inside the step: its body, or later its clean-up.</summary>
    public ChartModel? Body { get; set; }

    public bool OwesCleanUp { get; set; }

    public bool IsCleaningUp { get; set; }

    public string Outcome { get; set; } = "Done";

    /// <summary>The step itself, and the steps around it.</summary>
    public IEnumerable<Visit> Path => chart.Owner is null ? [this] : chart.Owner.Path.Prepend(this);

    public Visit? Loop => Path.FirstOrDefault(one => one.Step.IsLoop);
}
