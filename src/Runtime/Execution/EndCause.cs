using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Execution;

/// <summary>Why a child run has not succeeded, for the step that waits for it. Clean-ups may lie between the fault and the end.</summary>
internal static class EndCause
{
    private const string CauseKey = "EndCause";
    private const string ApprovalKey = "LacksApproval";

    public static string? Of(WorkflowExecutionContext workflow) => workflow.GetProperty<string>(CauseKey);

    public static bool LacksApproval(WorkflowExecutionContext workflow) => workflow.GetProperty<bool>(ApprovalKey);

    /// <summary>A fault in a clean-up does not replace the fault that has ended the run.</summary>
    public static void NoteFault(ActivityExecutionContext step, Exception error)
    {
        var workflow = step.WorkflowExecutionContext;
        if (!IsAwaited(workflow) || (step.IsInCleanUp && Of(workflow) is not null))
            return;

        workflow.SetProperty(CauseKey, $"The step '{step.DisplayName}' failed: {error.Message.TrimEnd('.')}.");
        workflow.SetProperty(ApprovalKey, IsApproval(step) || error is ChildFailedException { LacksApproval: true });
    }

    /// <summary>A cancel is no approval either.</summary>
    public static void NoteOpenApprovals(WorkflowExecutionContext workflow)
    {
        if (IsAwaited(workflow) && workflow.Contexts.Values.Any(IsApproval))
            workflow.SetProperty(ApprovalKey, true);
    }

    private static bool IsAwaited(WorkflowExecutionContext workflow) => workflow.Instance.ParentActivityInstanceId is not null;

    private static bool IsApproval(ActivityExecutionContext step) => step.ActivityNode.Handling is { Verdict.IsFinal: true };
}
