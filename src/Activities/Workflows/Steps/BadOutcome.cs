using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>A step's no: the port that it takes, and the reason for people.</summary>
internal sealed record BadOutcome(string Port, string Reason)
{
    /// <summary>An input of the step lets the run continue.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>Whether a run that continues lists the reason among its warnings.</summary>
    public bool Warns { get; init; }

    /// <summary>The incident if nothing handles the outcome, for a step with a remedy of its own.</summary>
    public Exception? Fault { get; init; }

    /// <summary>The lost machine that explains the outcome, for its incident.</summary>
    public Cause.OfNode? Loss { get; init; }

    public bool Stops(ActivityExecutionContext context) =>
        context.GetVerdictHandling().OutcomesAfter(Port, IsAccepted) is null;

    /// <summary>Completes the step, or stops the run.</summary>
    public ValueTask EndAsync(ActivityExecutionContext context)
    {
        var handling = context.GetVerdictHandling();
        if (handling.OutcomesAfter(Port, IsAccepted) is not { } outcomes)
        {
            if (handling.Verdict.IsFinal)
                context.MakeFaultFinal();
            throw Fault ?? Unhandled();
        }

        if (context.Activity is IMayFail step)
            context.Set(step.Error, Reason, nameof(step.Error));
        context.JournalData[StepVerdict.JournalKey] = Port;
        if (Warns)
            context.AddExecutionLogEntry("Warning", Reason);
        return context.CompleteActivityWithOutcomesAsync(outcomes);
    }

    private UnhandledOutcomeException Unhandled()
    {
        var fault = new UnhandledOutcomeException(Port, Reason);
        if (Loss is not null)
            Causes.Attach(fault, Loss, subject: null);
        return fault;
    }
}
