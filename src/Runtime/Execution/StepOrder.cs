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
        var workflow = step.WorkflowExecutionContext;
        if (workflow.Stops.Count == 0 || ReachOf(step) is not { } reach)
            return false;

        // A retry may be waiting for this very step, if that is part of another retry or of a clean-up.
        var isAwaited = workflow.Detached.Count > 0 || workflow.Stops.Any(stop => stop.Contains(step));
        return workflow.Stops
            .Where(stop => !isAwaited || stop.Status == ActivityStatus.Faulted)
            .Any(stop => reach.Contains(stop) && !stop.Contains(step));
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
