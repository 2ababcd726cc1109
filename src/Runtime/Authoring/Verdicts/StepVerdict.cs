namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>A step that can end with a no, such as a rejection or a failed check.</summary>
public interface IGivesVerdict
{
    StepVerdict Verdict { get; }
}

/// <summary>The ports of a step's verdict. The step also has the port <c>Done</c>.</summary>
public sealed record StepVerdict(string Good, params IReadOnlyList<string> Bad)
{
    public const string Done = "Done";

    /// <summary>In a step's journal data: the bad outcome with which it has ended.</summary>
    public const string JournalKey = "BadOutcome";

    /// <summary>A later step handles a bad outcome by testing one of these outputs.</summary>
    public IReadOnlyList<string> Outputs { get; init; } = [];

    /// <summary>An output that later steps compare with. If one reads it, the verdict needs no test.</summary>
    public string? Baseline { get; init; }

    /// <summary>Step types and workflow ids that get the verdict without an output.</summary>
    public IReadOnlyList<string> ReadBy { get; init; } = [];

    /// <summary>Those in <see cref="ReadBy"/> ask the same question again, so a skip decides nothing for them.</summary>
    public bool IsAskedAgain { get; init; }

    /// <summary>The bad outcomes after which the step also takes <c>Done</c>, as in Elsa.</summary>
    public IReadOnlyList<string> WithDone { get; init; } = [];

    /// <summary>The bad outcomes after which the step never takes <c>Done</c>, as in Elsa.</summary>
    public IReadOnlyList<string> WithoutDone { get; init; } = [];

    /// <summary>Boolean inputs with which a workflow accepts a bad outcome.</summary>
    public IReadOnlyList<string> AcceptedBy { get; init; } = [];

    /// <summary>An unhandled bad outcome ends the run, so that nobody can skip it.</summary>
    public bool IsFinal { get; init; }

    public string[] Success => Good == Done ? [Done] : [Good, Done];
}

/// <summary>A step has ended with a bad outcome that its workflow does not handle.</summary>
public sealed class UnhandledOutcomeException(string outcome, string reason)
    : Exception($"{reason.TrimEnd('.')}. The run stops, because nothing handles the outcome '{outcome}'.")
{
    internal string Reason { get; } = reason;
}
