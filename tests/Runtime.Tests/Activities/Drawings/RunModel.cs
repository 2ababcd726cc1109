namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>Executes steps first in, first out. Whenever all of them wait, the seed chooses the one that continues.</summary>
internal sealed class RunModel
{
    private readonly List<(Visit Visit, Action Execute)> _queue = [];
    private readonly List<Visit> _waiting = [];
    private readonly Dictionary<string, int> _executions = [];
    private int _visits;

    public RunModel(Drawing drawing, int seed)
    {
        var random = new Random(seed);
        new ChartModel(drawing, this, owner: null).Begin();
        while (_queue.Count + _waiting.Count > 0)
            if (_queue is [var (_, execute), ..])
            {
                _queue.RemoveAt(0);
                execute();
            }
            else
                Complete(_waiting[random.Next(_waiting.Count)]);
    }

    /// <summary>The steps in the order in which they complete, wait (?) or have an incident (!).</summary>
    public List<string> Trace { get; } = [];

    /// <summary>The situations that the run has reached.</summary>
    public HashSet<string> Marks { get; } = [];

    public void Enqueue(Visit visit)
    {
        visit.Number = ++_visits;
        _queue.Add((visit, () => Execute(visit)));
    }

    public void Cancel(Visit visit)
    {
        visit.Body?.Active.ToList().ForEach(Cancel);
        visit.Chart.Active.Remove(visit);
        _queue.RemoveAll(entry => entry.Visit == visit);
        _waiting.Remove(visit);
    }

    private void Execute(Visit visit)
    {
        visit.HasStarted = true;
        visit.Chart.Enter(visit);
        Marks.Add(visit.IsStuck ? "stuck" : $"{visit.Step.Kind}");
        if (visit.IsStuck || visit.Step.Kind == Kind.Fault)
            Wait(visit, '!');
        else if (visit.Step.Kind is Kind.Wait or Kind.Child)
            Wait(visit, '?');
        else if (visit.Step.Kind == Kind.ForEach)
            NextItem(visit);
        else
            Complete(visit);
    }

    private void Wait(Visit visit, char sign)
    {
        Trace.Add(visit.Step.Id + sign);
        _waiting.Add(visit);
    }

    private void NextItem(Visit loop)
    {
        loop.Body = new ChartModel(loop.Step.Body!, this, loop);
        if (loop.Items++ < Drawing.Items)
            _queue.Add((loop, loop.Body.Begin));
        else
            Complete(loop);
    }

    /// <summary>A stuck join is skipped, so it does nothing and has the outcome Done.</summary>
    private void Complete(Visit visit)
    {
        var (chart, step) = (visit.Chart, visit.Step);
        Cancel(visit);
        Trace.Add(step.Id);
        if (step.Kind == Kind.Break)
            chart.Active.ToList().ForEach(Cancel);
        else if (step.Kind == Kind.End)
            chart.End();
        else
            chart.Leave(visit, visit.IsStuck ? ["Done"] : NextOutcomes(step));

        if (chart.Active.Count > 0)
            return;
        if (chart.Owner is null)
            Trace.Add("finished");
        else if (step.Kind == Kind.Break && !visit.IsStuck)
            Complete(chart.Owner);
        else
            NextItem(chart.Owner);
    }

    private string[] NextOutcomes(Step step)
    {
        _executions.TryAdd(step.Id, 0);
        return Step.OutcomesOf(step.Plan, _executions[step.Id]++);
    }
}
