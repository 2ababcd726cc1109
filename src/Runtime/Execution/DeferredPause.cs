using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Execution;

/// <summary>A pause waits for a safe point, as a <see cref="DeferredCancel">cancel</see> does.</summary>
internal static class DeferredPause
{
    private const string Requested = "PauseRequested";

    /// <summary>A run with an incident cannot reach its safe point.</summary>
    public static void Pause(WorkflowExecutionContext workflow)
    {
        if (DeferredCancel.ReasonOfHold(workflow) is { } reason && workflow.Instance.IncidentCount == 0)
        {
            workflow.SetProperty(Requested, reason);
            workflow.RootContext.AddExecutionLogEntry("Warning", $"The pause waits for a safe point. {reason}");
            return;
        }

        Set(workflow, isPaused: true);
    }

    public static void Resume(WorkflowExecutionContext workflow) => Set(workflow, isPaused: false);

    /// <summary>A waiting cancel makes the pause unnecessary.</summary>
    public static void ApplyIfSafe(WorkflowExecutionContext workflow)
    {
        var isSafe = DeferredCancel.ReasonOfHold(workflow) is null && !DeferredCancel.IsWaiting(workflow);
        if (IsWaiting(workflow) && isSafe && workflow.FinishReason == FinishReason.None)
            Set(workflow, isPaused: true);
    }

    private static bool IsWaiting(WorkflowExecutionContext workflow) => workflow.GetProperty<string>(Requested) is { Length: > 0 };

    private static void Set(WorkflowExecutionContext workflow, bool isPaused)
    {
        if (IsWaiting(workflow))
            workflow.SetProperty(Requested, "");
        workflow.Instance.IsPaused = isPaused;
        workflow.RootContext.AddExecutionLogEntry(isPaused ? "Paused" : "Unpaused");
    }
}
