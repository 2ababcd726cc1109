namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>What a definition does with the verdict of one of its steps.</summary>
public sealed class VerdictHandling
{
    /// <summary>The inputs by which Elsa's activities choose a way.</summary>
    private static readonly string[] Tests = ["condition", "cases", "script"];

    private readonly ILookup<string, string> _next;
    private readonly bool _mayAccept;
    private readonly bool _isCaught;

    /// <summary>The step is a node of its whole definition.</summary>
    public VerdictHandling(JsonObject step, StepVerdict verdict)
    {
        var drawn = new DrawnStep(step);
        (Step, Verdict) = (drawn.Name, verdict);
        _next = drawn.Next.ToLookup(next => next.Port, next => next.Target.Name);
        HasCleanUp = drawn.Containers.Any(container => container.Node["cleanUp"] is not null);
        _mayAccept = verdict.AcceptedBy.Any(drawn.MayBeSwitchedOn);
        _isCaught = !verdict.IsFinal && drawn.HasPathForFailure;

        var outputs = verdict.Outputs.Select(name => new DrawnOutput(drawn, name)).ToList();
        var readings = outputs.SelectMany(output => output.Readings()).ToList();
        var isReadElsewhere = drawn.Later(endsAt: _ => false)
            .Select(later => later.Type)
            .Append($"{step.Root["definitionId"]}")
            .Any(verdict.ReadBy.Contains);
        var isBaseline = verdict.Baseline is { } baseline && new DrawnOutput(drawn, baseline).Readings().Any();
        var isReturned = outputs.Exists(output => output.IsReturned);

        IsTested = isReadElsewhere || isBaseline || isReturned || readings.Exists(Tests.Contains);
        IsRead = IsTested || readings.Count > 0;
        StoredIn = outputs.Select(output => output.Variable).FirstOrDefault(name => name is not null);
    }

    /// <summary>The step's name, as the designer shows it.</summary>
    public string Step { get; }

    public StepVerdict Verdict { get; }

    /// <summary>A step around this one cleans up even if the run stops.</summary>
    public bool HasCleanUp { get; }

    public bool IsRead { get; }

    public bool IsTested { get; }

    public string? StoredIn { get; }

    /// <summary>The bad outcomes that no connection takes.</summary>
    public IEnumerable<string> Open => Verdict.Bad.Where(outcome => !Takes(outcome));

    /// <summary>The bad outcomes that stop the run.</summary>
    public IReadOnlyList<string> Stopping =>
        [.. Verdict.Bad.Where(outcome => !_isCaught && OutcomesAfter(outcome, _mayAccept) is null)];

    public bool Connects(string port) => _next.Contains(port);

    /// <summary>The names of the steps that follow a port.</summary>
    public IEnumerable<string> StepsAfter(string port) => _next[port];

    /// <summary>The ports that the step takes after a bad outcome. Null if the run must stop.</summary>
    public string[]? OutcomesAfter(string bad, bool isAccepted = false)
    {
        if (Takes(bad))
            return Verdict.WithDone.Contains(bad) ? [bad, StepVerdict.Done] : [bad];

        // If only other ports are connected, the way would end here in silence.
        var reachesDone = Connects(StepVerdict.Done) && !Verdict.WithoutDone.Contains(bad);
        var hasWayOn = _next.Count == 0 || reachesDone;
        return hasWayOn && (IsRead || isAccepted) ? [bad, StepVerdict.Done] : null;
    }

    private bool Takes(string bad) =>
        Connects(bad) || (Verdict.WithDone.Contains(bad) && Connects(StepVerdict.Done));
}
