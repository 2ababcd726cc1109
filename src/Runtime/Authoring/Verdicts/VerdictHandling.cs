namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>What a definition does with the verdict of one of its steps.</summary>
public sealed class VerdictHandling
{
    private readonly ILookup<string, string> _next;
    private readonly bool _mayAccept;
    private readonly bool _isCaught;
    private readonly bool _isAskedAgain;

    public VerdictHandling(DrawnStep step, StepVerdict verdict)
    {
        (StepId, Step, Verdict) = (step.Id, step.Name, verdict);
        _next = step.Next.ToLookup(next => next.Port, next => next.Target.Name);
        HasCleanUp = step.Containers.Any(container => container.Node["cleanUp"] is not null);
        _mayAccept = verdict.AcceptedBy.Any(step.MayBeSwitchedOn);
        _isCaught = !verdict.IsFinal && step.HasPathForFailure;

        var outputs = verdict.Outputs.Select(name => DrawnValue.OfOutput(step, name)).ToList();
        var uses = new VerdictUses(step, outputs);
        var isPassedOn = uses.IsReturned || IsReadElsewhere(step, verdict) || IsBaseline(step, verdict);

        _isAskedAgain = verdict.IsAskedAgain && IsReadElsewhere(step, verdict);
        IsTested = isPassedOn || uses.IsTested;
        IsRead = IsTested || uses.IsRead;
        StoredIn = outputs.Select(output => output.Variable).FirstOrDefault(name => name is not null);
        if (uses.IsTested && !isPassedOn)
            StepBeforeTest = uses.ActingSteps().FirstOrDefault()?.Name;
    }

    public string StepId { get; }

    /// <summary>The step's name, as the designer shows it.</summary>
    public string Step { get; }

    public StepVerdict Verdict { get; }

    /// <summary>A step around this one cleans up even if the run stops.</summary>
    public bool HasCleanUp { get; }

    public bool IsRead { get; }

    /// <summary>A later step chooses a way by the verdict, or the caller gets it. A log or a message is not enough.</summary>
    public bool IsTested { get; }

    /// <summary>A step that acts after every outcome, because no decision comes before it.</summary>
    public string? StepBeforeTest { get; }

    public string? StoredIn { get; }

    /// <summary>The bad outcomes that no connection takes.</summary>
    public IEnumerable<string> Open => Verdict.Bad.Where(outcome => !Takes(outcome));

    /// <summary>The bad outcomes that stop the run.</summary>
    public IReadOnlyList<string> Stopping =>
        [.. Verdict.Bad.Where(outcome => !_isCaught && OutcomesAfter(outcome, _mayAccept) is null)];

    /// <summary>Null if a skip can take <c>Done</c> without standing in for the good outcome.</summary>
    public string? SkipRefusal
    {
        get
        {
            if (Verdict.IsFinal)
                return "Only an approval lets the run continue.";
            if (Verdict.Good != StepVerdict.Done && Connects(Verdict.Good) && !Connects(StepVerdict.Done))
                return $"Only its own result can take the port '{Verdict.Good}', and its port 'Done' is not connected.";

            return IsTested && !_isAskedAgain ? "A later step decides by its result." : null;
        }
    }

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
        return hasWayOn && (IsTested || isAccepted) ? [bad, StepVerdict.Done] : null;
    }

    private static bool IsReadElsewhere(DrawnStep step, StepVerdict verdict)
    {
        if (verdict.ReadBy.Contains($"{step.Drawing.Document["definitionId"]}"))
            return true;

        return step.Drawing.Types.Overlaps(verdict.ReadBy)
            && step.Later(endsAt: _ => false).Any(later => verdict.ReadBy.Contains(later.Type));
    }

    private static bool IsBaseline(DrawnStep step, StepVerdict verdict) =>
        verdict.Baseline is { } baseline && DrawnValue.OfOutput(step, baseline).Readings(outlastsRounds: true).Any();

    private bool Takes(string bad) =>
        Connects(bad) || (Verdict.WithDone.Contains(bad) && Connects(StepVerdict.Done));
}
