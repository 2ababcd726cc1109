namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>Follows a verdict through variables and scripts, to the steps that choose a way by it.</summary>
internal sealed class VerdictUses
{
    /// <summary>These steps change nothing outside their run.</summary>
    private static readonly string[] Harmless =
    [
        "Elsa.Flowchart", "Elsa.Sequence", "Elsa.Start", "Elsa.End", "Elsa.If", "Elsa.Switch", "Elsa.While",
        "Elsa.FlowDecision", "Elsa.FlowSwitch", "Elsa.FlowFork", "Elsa.FlowJoin",
        "Elsa.SetVariable", "Elsa.RunJavaScript", "Elsa.Delay",
    ];

    /// <summary>These steps decide the fate of a patch by the verdicts in their inputs.</summary>
    private static readonly string[] Judges = ["Masterplan.ConfirmPatch", "Masterplan.RejectPatch", "Masterplan.ReportPatch"];

    private static readonly string[] Answers = ["Elsa.SetOutput", "Elsa.WriteHttpResponse"];
    private static readonly string[] Reports = ["Elsa.WriteLine", "Masterplan.Notify"];

    private readonly DrawnStep _step;
    private readonly HashSet<DrawnStep> _readers = [];
    private readonly HashSet<DrawnStep> _decisions = [];

    public VerdictUses(DrawnStep step, IReadOnlyList<DrawnValue> outputs)
    {
        _step = step;
        var copies = new HashSet<(string?, DrawnStep?)>();
        var left = new Queue<DrawnValue>(outputs);
        while (left.TryDequeue(out var value))
        {
            IsReturned |= value.IsReturned;

            // A copy may collect the verdicts of all rounds.
            foreach (var reading in value.Readings(outlastsRounds: !outputs.Contains(value)))
            {
                _readers.Add(reading.Step);
                if (Tests(reading))
                    _decisions.Add(reading.Step);
                foreach (var copy in DrawnValue.CopiesBy(reading).Where(one => copies.Add(one.Place)))
                    left.Enqueue(copy);
            }
        }

        var isAnswered = _readers.Any(reader => Answers.Contains(reader.Type));
        IsReturned |= isAnswered && !ActingSteps().Any();
    }

    public bool IsRead => _readers.Count > 0;

    public bool IsTested => _decisions.Count > 0;

    /// <summary>The caller gets the verdict, and no other work follows.</summary>
    public bool IsReturned { get; }

    /// <summary>The steps that act before any decision has tested the verdict.</summary>
    public IEnumerable<DrawnStep> ActingSteps() => _step.Later(endsAt: _decisions.Contains).Where(Acts);

    /// <summary>A script chooses a way by its outcome, or by an error.</summary>
    private static bool Tests(DrawnExpression reading) => reading.Input switch
    {
        "condition" or "cases" or "branches" => true,
        "script" => reading.Text.Contains("setOutcome", StringComparison.OrdinalIgnoreCase)
            || reading.Text.Contains("throw", StringComparison.Ordinal),
        _ => Judges.Contains(reading.Step.Type),
    };

    private bool Acts(DrawnStep later)
    {
        var isReport = Reports.Contains(later.Type) && _readers.Contains(later);
        if (later == _step || isReport || Harmless.Contains(later.Type) || Answers.Contains(later.Type))
            return false;

        return !later.Containers.Except(_step.Containers).Any(_decisions.Contains);
    }
}
