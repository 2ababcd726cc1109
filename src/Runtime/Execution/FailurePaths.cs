using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Execution;

/// <summary>The nearest connected port <c>Failed</c>, or the nearest owner that catches faults, prevents an incident.</summary>
internal static class FailurePaths
{
    /// <summary>The execution that ends because of a fault: the faulted one, or one around it. Null for an incident.</summary>
    public static ActivityExecutionContext? Find(ActivityExecutionContext faulted)
    {
        if (!MayContinueAfter(faulted))
            return null;

        for (var step = faulted; step.ParentActivityExecutionContext is { } owner; step = owner)
        {
            if (HasPort(step))
                return step;
            if (owner.State.CleanUp == CleanUpPhase.Running)
                return null;
            if (owner.Activity is ICatchesFaults catcher && catcher.Catches(owner, step))
                return step;
        }

        return null;
    }

    /// <summary>Completes the found execution at its port, or cancels it for its owner.</summary>
    public static async Task TakeAsync(ActivityExecutionContext faulted, ActivityExecutionContext ending)
    {
        var workflow = faulted.WorkflowExecutionContext;
        var cause = (faulted.Exception as UnhandledOutcomeException)?.Reason ?? faulted.Exception!.Message;
        var failure = $"The step '{faulted.DisplayName}' failed: {cause}";
        faulted.AddExecutionLogEntry("Warning", failure);
        workflow.NoteHandledFailure(failure);
        for (var step = faulted; ending.Contains(step); step = step.ParentActivityExecutionContext!)
            step.JournalData[StepVerdict.JournalKey] = IMayFail.Port;
        if (ending != faulted)
            workflow.Cancel(faulted);
        if (ending != faulted || faulted.Activity is IMayFail { TakesReservations: true })
            workflow.Abandon(ending);

        if (HasPort(ending))
        {
            ending.SetError(ending == faulted ? cause : failure);
            await ending.CompleteActivityWithOutcomesAsync(IMayFail.Port);
            return;
        }

        ending.CaughtFailure = failure;
        workflow.Cancel(ending);
    }

    /// <summary>A step that completes with a no has found a way on in its workflow.</summary>
    public static void NoteBadOutcome(ActivityExecutionContext ended)
    {
        if (!ended.JournalData.TryGetValue(StepVerdict.JournalKey, out var outcome))
            return;

        var reason = ended.OutputValues.GetValueOrDefault(nameof(IMayFail.Error));
        var failure = $"The step '{ended.DisplayName}' ended with '{outcome}'. {reason}";
        ended.WorkflowExecutionContext.NoteHandledFailure(failure.TrimEnd());
    }

    /// <summary>The variable may still hold the error of an earlier round.</summary>
    public static void ClearErrorAfterSuccess(ActivityExecutionContext ended)
    {
        var hasFailed = ended.JournalData.ContainsKey(StepVerdict.JournalKey) || ended.OutputValues.ContainsKey(nameof(IMayFail.Error));
        if (ended.Activity is IMayFail { Error: not null } && !hasFailed)
            ended.ClearError();
    }

    private static bool HasPort(ActivityExecutionContext step) => step.Activity is IMayFail && Flowchart.Connects(step, IMayFail.Port);

    private static bool MayContinueAfter(ActivityExecutionContext faulted)
    {
        var isOfRuntime = faulted.Exception is RunLimitException or RunFailedException or FaultException { IsOfRuntime: true };
        var isGuarding = faulted.Activity is ISafeguard safeguard && safeguard.IsGuarding(faulted);
        return !isOfRuntime && !isGuarding
            && faulted.WorkflowExecutionContext is { FinishReason: FinishReason.None, IsAtSafePoint: true };
    }
}
