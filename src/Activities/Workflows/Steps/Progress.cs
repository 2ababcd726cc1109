using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Workflows.Steps;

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

    /// <summary>Why the step waits. It chooses the nodes that a long wait looks at, and the remedy at the deadline.</summary>
    internal Cause? Cause { get; init; }

    /// <summary>The operations of the cloud for which the step waits.</summary>
    internal IReadOnlyList<CloudOrder> Orders { get; init; } = [];

    /// <summary>Done, with a bad verdict.</summary>
    internal static Progress No(BadOutcome outcome) => Done with { BadOutcome = outcome };

    internal static Progress UntilCommand(string waiting, TimeSpan? delay = null) =>
        NotYet(waiting, delay) with { NeedsCommand = true };

    public static Progress NotYet(string waiting, TimeSpan? delay = null) => new(IsDone: false, waiting, delay);

    internal static Progress NotYet(Cause cause, string waiting, TimeSpan? delay = null) => NotYet(waiting, delay) with { Cause = cause };

    /// <summary>The node's kubelet, or one of its units or static pods, does not run yet.</summary>
    internal static Progress NotReady(string node, string waiting, TimeSpan? delay = null) =>
        NotYet(new Cause.NodeNotReady(node), waiting, delay);
}

internal sealed record CloudOrder(Operation Operation, string What);

/// <summary>Makes the step wait, from code that cannot return a result. It is no fault, so no handler of faults takes it.</summary>
internal sealed class NotYetException(string waiting) : Exception(waiting)
{
    public NotYetException(Cause cause, string waiting) : this(waiting) => Progress = Progress.NotYet(cause, waiting);

    public Progress Progress { get; private init; } = Progress.NotYet(waiting);

    public static NotYetException Of(Progress progress) => new(progress.Waiting) { Progress = progress };
}

internal sealed class NotInTimeException(string message, Exception? inner = null)
    : MasterplanException(message, isTransient: false, inner, exitCode: 9);
