using System.Diagnostics.Metrics;
using Masterplan.Exoscale;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>
/// A step that retries. It makes one attempt, and then either completes or stores a bookmark for the next attempt.
/// The runtime writes that bookmark with its checkpoint, so every wait survives a restart of the host.
/// </summary>
/// <remarks><see cref="Transience"/> decides which faults are retried. Any other fault becomes an incident.</remarks>
public abstract partial class DurableActivity : Activity
{
    internal const string SkippedKey = "Skipped";
    private static readonly StepProperty<bool> AdvancedProperty = new("Advanced");

    private static readonly Meter Meter = new("Masterplan.Activities");
    private static readonly Counter<long> Retries = Meter.CreateCounter<long>("masterplan.step.retries", null,
        "How often a step runs again, by step and by whether it failed or has to wait.");

    [Input(Category = "Retry", DisplayName = "Deadline", Description = "How long the step may take in all, "
        + "with retries and waits. Time in which the run was paused or no host worked on it does not count.", DefaultValue = "00:30:00")]
    public Input<TimeSpan> Deadline { get; set; } = new(TimeSpan.FromMinutes(30));

    [Input(Category = "Retry", DisplayName = "First delay", Description = "The time before the first retry or check.",
        DefaultValue = "00:00:01")]
    public Input<TimeSpan> FirstDelay { get; set; } = new(TimeSpan.FromSeconds(1));

    [Input(Category = "Retry", DisplayName = "Factor", Description = "How much longer each wait is than the one before.",
        DefaultValue = 1.5)]
    public Input<double> Factor { get; set; } = new(1.5);

    [Input(Category = "Retry", DisplayName = "Longest delay", Description = "No time between two retries or checks is longer.",
        DefaultValue = "00:00:15")]
    public Input<TimeSpan> Ceiling { get; set; } = new(TimeSpan.FromSeconds(15));

    [Input(Category = "Retry", DisplayName = "Jitter",
        Description = "The share, 0 to 1, by which a wait is lengthened or shortened at random.", DefaultValue = 0.1)]
    public Input<double> Jitter { get; set; } = new(0.1);

    [Input(Category = "Retry", DisplayName = "Attempt timeout", Description = "How long one attempt may take.", DefaultValue = "00:05:00")]
    public Input<TimeSpan> AttemptTimeout { get; set; } = new(TimeSpan.FromMinutes(5));

    [Input(Category = "Retry", DisplayName = "May fail",
        Description = "If the step is not done by its deadline, the workflow continues without it.", DefaultValue = false)]
    public Input<bool> MayFail { get; set; } = new(false);

    /// <summary>Must be safe to repeat after any interruption.</summary>
    protected abstract Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken);

    /// <summary>Follows the deadline, or the loss of a machine that the step needs. It throws, unless the step may fail.</summary>
    protected virtual Task<Progress> ExpireAsync(ActivityExecutionContext context, string last, TimeSpan deadline, Exception? cause,
        CancellationToken cancellationToken)
    {
        var isHopeless = cause is MasterplanException { Cause.IsLasting: true };
        var why = isHopeless ? $"Waiting cannot help: {last}" : $"Not done after {Tempo.Of(context).Limit(deadline)}: {last}";
        if (!context.Get(MayFail))
            throw new NotInTimeException(why, cause) { Cause = cause is null ? null : Causes.Of(cause) };

        context.AddExecutionLogEntry("Warning", why);
        if (this is IGivesVerdict step)
            return Task.FromResult(Progress.No(new(step.Verdict.Bad[^1], why) { IsAccepted = true }));

        return Task.FromResult(Progress.Done);
    }

    /// <summary>For a step whose own inputs say how long it waits.</summary>
    private protected virtual bool HasDeadline => true;

    /// <summary>Follows the last attempt.</summary>
    private protected virtual ValueTask EndAsync(ActivityExecutionContext context)
    {
        if (this is IGivesVerdict step)
            return context.CompleteActivityWithOutcomesAsync(step.Verdict.Success);

        return context.CompleteActivityWithOutcomesAsync("Done");
    }

    private protected ValueTask EndWithAsync(ActivityExecutionContext context, Progress last)
    {
        if (last.BadOutcome is not null)
            return last.BadOutcome.EndAsync(context);

#if ELSA
        if (this is IMayFail step)
            context.Set(step.Error, "", nameof(IMayFail.Error));
#endif
        return EndAsync(context);
    }

    /// <summary>Whether a required input has a value from elsewhere.</summary>
    internal virtual bool HasDefault(ActivityExecutionContext context, string input) => false;

    protected sealed override ValueTask ExecuteAsync(ActivityExecutionContext context) => ContinueAsync(context);

    /// <summary>Only an Elsa server needs this, because it evaluates the inputs again for each attempt.</summary>
    static partial void KeepInputs(ActivityExecutionContext context);

    /// <summary>Precedes each attempt, and throws if the run may not make it.</summary>
    private protected virtual void CheckRights(ActivityExecutionContext context)
    {
    }

    /// <summary>The node or cluster on which the step works, for its incident.</summary>
    private protected virtual string? SubjectOf(ActivityExecutionContext context) => null;

    private async ValueTask ContinueAsync(ActivityExecutionContext context)
    {
        try
        {
            await AdvanceAsync(context);
        }
#if ELSA
        catch (Exception fault) when (TakesPortFailed(context))
        {
            await FailAsync(context, fault);
        }
#endif
        catch (Exception fault) when (fault is MasterplanException or ExoscaleException)
        {
            Causes.Attach(fault, Causes.Of(fault), SubjectOf(context));
            throw;
        }
    }

    private async ValueTask AdvanceAsync(ActivityExecutionContext context)
    {
        KeepInputs(context);
        CheckInputs(context);
        CheckRights(context);

        var attempt = await TryOnceAsync(context);
        var state = CountTime(context);
        if (!attempt.IsDone || state.Attempt > 1)
            context.JournalData["Attempt"] = state.Attempt;

        if (attempt.IsDone)
            await FinishAsync(context, attempt.Progress);
        else
            await RetryUntilDeadlineAsync(context, state.After(attempt), attempt);
    }

    private static void CheckInputs(ActivityExecutionContext context)
    {
        var fault = EmptyInputs.FaultOf(context);
        if (fault is not null)
            throw fault;
    }

    /// <summary>Turns a transient fault, such as a busy port of etcd, into a failed attempt. Throws any other fault.</summary>
    private async Task<AttemptResult> TryOnceAsync(ActivityExecutionContext context)
    {
        var clock = context.GetRequiredService<TimeProvider>();
        var tempo = Tempo.Of(context);
        var timeout = context.Get(AttemptTimeout);
        using var limit = new CancellationTokenSource(tempo.ToReal(timeout) + TimeSpan.FromSeconds(10), clock);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, context.CancellationToken);
        StepClock.BeginAttempt(context);
        try
        {
            return new(await AttemptAsync(context, both.Token));
        }
        catch (OperationCanceledException cancellation) when (HasTimedOut())
        {
            return AttemptResult.Failed(new TimeoutException($"The attempt took longer than {tempo.Limit(timeout)}.", cancellation));
        }
        catch (NotYetException waiting)
        {
            return new(waiting.Progress);
        }
        catch (Exception fault) when (Transience.IsTransient(fault))
        {
            return AttemptResult.Failed(fault);
        }

        bool HasTimedOut() => limit.IsCancellationRequested && !context.CancellationToken.IsCancellationRequested;
    }

    private static AttemptState CountTime(ActivityExecutionContext context)
    {
        var state = AttemptState.Of(context) with { Spent = StepClock.EndAttempt(context) };
        if (!context.Get(AdvancedProperty))
            return state;

        context.Set(AdvancedProperty, false);
        return state with { ItemBeganAt = state.Spent };
    }

    private async ValueTask FinishAsync(ActivityExecutionContext context, Progress result)
    {
        // After a wait or a failure, an earlier attempt may have done the work.
        if (result.IsSkipped && AttemptState.Find(context) is null)
            context.JournalData[SkippedKey] = true;

        new ServiceGap(context).Close();
        await EndWithAsync(context, result);
    }

    private async ValueTask RetryUntilDeadlineAsync(ActivityExecutionContext context, AttemptState state, AttemptResult attempt)
    {
        var delay = attempt.Progress.Delay ?? BackoffOf(context, state);
        var deadline = ReadingTurn.DeadlineOf(context, context.Get(Deadline), state.Failures);
        var isExpired = HasDeadline && !attempt.Progress.IsUnlimited && state.SpentOnItem + delay > deadline;
        var wait = await WaitDiagnoses.AddAsync(context, state, attempt.Cause, isExpired);
        if (!isExpired && !wait.IsFinal && !RouteOutage.HasLasted(context, attempt.Cause))
        {
            ScheduleNextAttempt(context, wait.State, attempt, delay);
            return;
        }

        var waited = isExpired ? deadline : state.SpentOnItem;
        var fault = new NotInTimeException(wait.State.Shown, attempt.Fault) { Cause = wait.Cause };

        // At its deadline, a step may give up a machine. Without a route, it has learnt nothing about that machine.
        if (RouteOutage.Is(attempt.Cause) && !context.Get(MayFail))
            throw fault;

        var result = await ExpireAsync(context, wait.State.Shown, waited, fault, context.CancellationToken);
        if (result.BadOutcome is not null)
            result = Progress.No(result.BadOutcome with { Loss = wait.Cause as Cause.OfNode });
        if (result.IsDone)
            await FinishAsync(context, result);
    }

    private TimeSpan BackoffOf(ActivityExecutionContext context, AttemptState state)
    {
        var usual = RetryDelay.After(
            context.Get(FirstDelay),
            context.Get(Factor),
            context.Get(Ceiling),
            context.Get(Jitter),
            attempt: state.Repeats - 1,
            Surroundings.Current.Random.NextDouble());
        var untilDeadline = context.Get(Deadline) - state.SpentOnItem;
        return Tempo.Of(context).AfterPolls(state.Waits, state.Failures, usual, untilDeadline);
    }

    private void ScheduleNextAttempt(ActivityExecutionContext context, AttemptState state, AttemptResult attempt, TimeSpan delay)
    {
        context.JournalData.Remove(Progress.NeedsCommandKey);
        if (attempt.Progress.NeedsCommand)
            context.JournalData[Progress.NeedsCommandKey] = true;

        var nextIn = Tempo.Of(context).Wait(delay);
        if (attempt.HasFailed)
            ReportFailure(context, state, nextIn);
        else
            ReportWait(context, state, nextIn);

        state.Next(attempt, delay).Store(context);
        new ServiceGap(context).CloseIfOverdue();

        // Suspended runs have stored the name of this callback, so it must not change.
        context.DelayFor(Tempo.Of(context).ToReal(delay), ContinueAsync);
    }

    private static void ReportFailure(ActivityExecutionContext context, AttemptState state, string nextIn)
    {
        context.JournalData.Remove("Waiting");
        context.JournalData["Error"] = state.Shown;
        context.JournalData["NextIn"] = nextIn;

        var message = $"Attempt {state.Attempt}: {state.Shown} Next attempt in {nextIn}.";
        context.AddExecutionLogEntry("Attempt failed", message, payload: context.JournalData.ToDictionary());
        CountRetry(context, "failed");
    }

    private static void ReportWait(ActivityExecutionContext context, AttemptState state, string nextIn)
    {
        context.JournalData.Remove("Error");
        context.JournalData["Waiting"] = state.Shown;
        context.JournalData["NextIn"] = nextIn;

        var isNews = AttemptState.Find(context)?.Shown != state.Shown;
        if (isNews)
            context.AddExecutionLogEntry("Waiting", state.Shown, payload: context.JournalData.ToDictionary());
        CountRetry(context, "waiting");
    }

    private static void CountRetry(ActivityExecutionContext context, string reason) =>
        Retries.Add(1, new("step", context.Activity.Type), new("reason", reason));

    /// <summary>A step that works through a list has finished an item. The next item gets the whole deadline.</summary>
    internal static void RenewDeadline(ActivityExecutionContext context) => context.Set(AdvancedProperty, true);

    /// <summary>How long the step has taken before this attempt.</summary>
    internal static TimeSpan Spent(ActivityExecutionContext context) => AttemptState.Of(context).Spent;
}
