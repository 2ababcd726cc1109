using System.ComponentModel;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities;

[Activity("Masterplan", "Failures",
    "Runs its body, and then its clean-up: after success, a failure, the time limit or a cancel. "
    + "Unless you connect 'Failed', a failure in the body suspends the run, and the clean-up waits.")]
[FlowNode(StepVerdict.Done, IMayFail.Port, TimedOut)]
public sealed class Always : Activity, ICleansUp, ICatchesFaults, IMayFail, IGivesVerdict, IChecksPublishing
{
    internal const string TimedOut = "Timed out";
    private const string LimitKey = "TimeLimit";
    private const string OutcomeKey = "Outcome";
    private const string ReasonKey = "Reason";

    [Input(DisplayName = "Time limit", AutoEvaluate = false,
        Description = "How long the body may take, such as 90s, 1h30m or 2d. Empty: no limit.")]
    public Input<TimeSpan?> TimeLimit { get; set; } = new(new Expression("Literal", null));

    public Activity? Body { get; set; }

    [DisplayName("Clean-up")]
    public Activity? CleanUp { get; set; }

    [Output(DisplayName = "Error", Description = "Why the body has ended early, or empty. It is set before the clean-up.")]
    public Output<string> Error { get; set; } = default!;

    StepVerdict IGivesVerdict.Verdict => new(StepVerdict.Done, HasLimit ? [TimedOut] : []);

    private bool HasLimit => TimeLimit.Expression.Value is not (null or "");

    IEnumerable<(string ActivityId, string Reason)> IChecksPublishing.FindFaults()
    {
        if (Body is null or Flowchart { Activities.Count: 0 })
            yield return (Id, "The body is empty. Click 'Body', and put the steps into it.");
        if (HasLimit && TimeLimit.Expression is { Type: "Literal", Value: var written }
            && TimeLimits.FaultOf(Values.To<TimeSpan>(written)) is { } fault)
            yield return (Id, fault);
    }

    bool ICatchesFaults.Catches(ActivityExecutionContext context, ActivityExecutionContext child) =>
        Flowchart.Connects(context, IMayFail.Port);

    void ICleansUp.OnCancelled(ActivityExecutionContext context)
    {
        context.WorkflowExecutionContext.Abandon(context);
        BeginCleanUp(context, "The body was cancelled.");
    }

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        if (HasLimit && Values.To<TimeSpan?>(context.Evaluate(TimeLimit.Expression, typeof(TimeSpan?))) is { } limit)
        {
            TimeLimits.Set(context, limit, OnTimeLimitAsync);
            context.SetProperty(LimitKey, limit);
        }

        context.State.CleanUp = CleanUpPhase.Owed;
        if (Body is null)
            await EndBodyAsync(context, StepVerdict.Done, "");
        else
            context.Schedule(Body, OnBodyCompletedAsync);
    }

    private static async ValueTask EndAsync(ActivityExecutionContext context)
    {
        context.State.CleanUp = CleanUpPhase.None;
        if (context.State.IsDetached)
        {
            context.WorkflowExecutionContext.Cancel(context);
            return;
        }

        var (outcome, reason) = (context.GetProperty<string>(OutcomeKey)!, context.GetProperty<string>(ReasonKey)!);
        if (outcome != StepVerdict.Done)
        {
            if (!Flowchart.Connects(context, outcome))
                throw new UnhandledOutcomeException(outcome, reason);
            context.JournalData[StepVerdict.JournalKey] = outcome;
        }

        if (outcome == TimedOut)
            context.AddExecutionLogEntry("Warning", reason);
        await context.CompleteActivityWithOutcomesAsync(outcome);
    }

    private static ValueTask OnCleanedUpAsync(ActivityCompletedContext completed) => EndAsync(completed.TargetContext);

    private ValueTask OnBodyCompletedAsync(ActivityCompletedContext completed)
    {
        var context = completed.TargetContext;

        // A Break ends the body after it has cancelled this step.
        if (context.State.CleanUp != CleanUpPhase.Owed)
            return ValueTask.CompletedTask;
        if (completed.ChildContext.GetFailure() is not { } failure)
            return EndBodyAsync(context, StepVerdict.Done, "");

        context.WorkflowExecutionContext.Abandon(context);
        return EndBodyAsync(context, IMayFail.Port, failure);
    }

    private ValueTask OnTimeLimitAsync(ActivityExecutionContext context)
    {
        if (TimeLimits.Postpone(context, OnTimeLimitAsync))
            return ValueTask.CompletedTask;

        context.WorkflowExecutionContext.Abandon(context);
        var limit = context.GetProperty<TimeSpan>(LimitKey);
        return EndBodyAsync(context, TimedOut, $"The body of '{context.DisplayName}' has reached its time limit of {limit}.");
    }

    private ValueTask EndBodyAsync(ActivityExecutionContext context, string outcome, string reason)
    {
        context.SetProperty(OutcomeKey, outcome);
        BeginCleanUp(context, reason);
        return CleanUp is null ? EndAsync(context) : ValueTask.CompletedTask;
    }

    private void BeginCleanUp(ActivityExecutionContext context, string reason)
    {
        TimeLimits.Clear(context);
        context.SetProperty(ReasonKey, reason);
        context.SetError(reason);
        context.State.CleanUp = CleanUp is null ? CleanUpPhase.None : CleanUpPhase.Running;
        if (CleanUp is null)
            return;

        context.AddExecutionLogEntry("Cleaning up", reason);
        context.Schedule(CleanUp, OnCleanedUpAsync);
    }
}
