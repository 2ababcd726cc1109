using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Authoring;

/// <summary>What a verdict needs from the engine. The module for Elsa has its own version.</summary>
public static class VerdictContext
{
    public static VerdictHandling GetVerdictHandling(this ActivityExecutionContext context) =>
        context.ActivityNode.Handling
        ?? throw new InvalidOperationException($"Activity '{context.Activity.Id}' has no outcomes.");

    /// <summary>The fault that the step throws next ends the run, whatever the incident strategy is. A clean-up suspends instead.</summary>
    public static void MakeFaultFinal(this ActivityExecutionContext context)
    {
        if (context.IsInCleanUp)
            return;

        var workflow = context.WorkflowExecutionContext;
        workflow.Checkpoint.Resolved.Add((context.Id, "Faulted"));
        workflow.FinishReason = FinishReason.Faulted;
    }

    /// <summary>The step waits for a person. Until it has ended, no other branch may cancel it.</summary>
    public static void MarkAsStop(this ActivityExecutionContext context)
    {
        context.State.IsStop = true;
        context.WorkflowExecutionContext.Stops.Add(context);
        context.MarkChanged();
    }
}
