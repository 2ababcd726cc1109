using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>Steps start in the order in which they were scheduled, unless they have to wait for another step.</summary>
internal static class StepOrder
{
    public static ActivityExecutionContext? Next(WorkflowExecutionContext workflow) =>
        workflow.Unwinding.Children.Count > 0 || StartQueue.Holds(workflow)
            ? null
            : workflow.Pending.Values.FirstOrDefault(step => !WaitsForCleanUp(step) && !WouldHideStop(step));

    /// <summary>The clean-ups of cancelled steps come before all other steps, and inner ones before outer ones.</summary>
    private static bool WaitsForCleanUp(ActivityExecutionContext step)
    {
        var workflow = step.WorkflowExecutionContext;
        if (workflow.Detached.Count == 0)
            return false;

        return step.FindParent(workflow.Detached.Contains) is not { } owner || workflow.HasCleanUpBelow(owner.Id);
    }

    private static bool WouldHideStop(ActivityExecutionContext step)
    {
        var stops = step.WorkflowExecutionContext.Stops;
        return stops.Count > 0 && !stops.Contains(step) && ReachOf(step) is { HasStop: true };
    }

    /// <summary>The container whose other steps this one may cancel.</summary>
    private static ActivityExecutionContext? ReachOf(ActivityExecutionContext step) => step.Activity switch
    {
        Finish => step.WorkflowExecutionContext.RootContext,
        Complete => step.WorkflowContext,
        Break => Break.LoopOf(step) ?? step.ParentActivityExecutionContext,
        End => step.ParentActivityExecutionContext,
        _ => Flowchart.HasWonRace(step) ? step.ParentActivityExecutionContext : null,
    };
}
