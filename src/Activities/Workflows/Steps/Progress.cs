namespace Masterplan.Activities.Steps;

/// <summary>The result of a step's work, or of a part of it: done, or not yet.</summary>
/// <remarks>The delay is in the cloud's time. Without a delay, the step's retry settings apply.</remarks>
public sealed record Progress(bool IsDone, string Waiting = "", TimeSpan? Delay = null)
{
    internal const string NeedsCommandKey = "NeedsCommand";

    public static Progress Done { get; } = new(IsDone: true);

    /// <summary>Done, because there was nothing to do.</summary>
    public static Progress Skipped { get; } = new(IsDone: true) { IsSkipped = true };

    internal bool IsSkipped { get; private init; }

    internal BadOutcome? BadOutcome { get; private init; }

    /// <summary>The wait may end only when somebody runs the command that it names.</summary>
    internal bool NeedsCommand { get; init; }

    /// <summary>The step's deadline does not end this wait.</summary>
    internal bool IsUnlimited { get; init; }

    /// <summary>One of <see cref="Causes"/>, for the incident at the deadline.</summary>
    internal string? Cause { get; init; }

    /// <summary>Done, with a bad verdict.</summary>
    internal static Progress No(BadOutcome outcome) => Done with { BadOutcome = outcome };

    internal static Progress UntilCommand(string waiting, TimeSpan? delay = null) =>
        NotYet(waiting, delay) with { NeedsCommand = true };

    public static Progress NotYet(string waiting, TimeSpan? delay = null) => new(IsDone: false, waiting, delay);
}

/// <summary>Makes the step wait, from code that cannot return <see cref="Progress"/>.</summary>
internal sealed class NotYetException(string waiting) : MasterplanException(waiting, isTransient: true)
{
    public Progress Progress { get; init; } = Progress.NotYet(waiting);

    public static NotYetException Of(Progress progress) => new(progress.Waiting) { Progress = progress, Cause = progress.Cause };
}

public sealed class NotInTimeException(string message, Exception? inner = null)
    : MasterplanException(message, isTransient: false, inner, exitCode: 9);
