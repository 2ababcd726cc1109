using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Execution;

/// <summary>
/// While a run has the workflow property <c>CancelHold</c>, a cancel waits in the property <c>CancelRequested</c>, where steps can see it.
/// Both are stored with the checkpoint, so they survive the host.
/// </summary>
internal static class DeferredCancel
{
    /// <summary>The payload of a cancel that does not wait, because an incident keeps the run from its safe point.</summary>
    public const string AtOnce = "\"at once\"";

    private const string Hold = WorkflowExecutionContext.HoldKey;

    /// <summary>The value is the run to cancel: this one, or one that dispatched it.</summary>
    private const string Requested = "CancelRequested";

    public static bool IsHeld(InstancePart properties) => JsonNode.Parse(properties.Json)?[Hold]?.ToString() is { Length: > 0 };

    public static string? ReasonOfHold(WorkflowExecutionContext workflow) => Read(workflow, Hold);

    public static bool IsWaiting(WorkflowExecutionContext workflow) => Read(workflow, Requested) is not null;

    /// <summary>A cancel with a target was sent because of a hold, and is passed on even if the hold has ended since.</summary>
    public static bool Applies(WorkflowExecutionContext workflow, WorkItemRow cancel) =>
        cancel.Payload != AtOnce && (cancel.TargetId is not null || Read(workflow, Hold) is not null);

    public static void Defer(WorkflowExecutionContext workflow, WorkItemRow cancel)
    {
        if (!IsWaiting(workflow) && Read(workflow, Hold) is { } reason)
            workflow.RootContext.AddExecutionLogEntry("Warning", $"The cancel waits for a safe point. {reason}");
        workflow.SetProperty(Requested, cancel.TargetId ?? workflow.Id);
    }

    public static void WarnIfHeld(WorkflowExecutionContext workflow)
    {
        if (Read(workflow, Hold) is { } reason)
            workflow.RootContext.AddExecutionLogEntry("Warning", $"The run was cancelled before a safe point. {reason}");
    }

    /// <summary>Adds the waiting cancel to the checkpoint that ends the hold or the run.</summary>
    public static void PassOn(WorkflowExecutionContext workflow)
    {
        if (Read(workflow, Requested) is not { } target)
            return;
        var isOver = workflow.FinishReason != FinishReason.None;
        if (isOver ? target == workflow.Id : Read(workflow, Hold) is not null)
            return;
        workflow.SetProperty(Requested, "");
        workflow.Checkpoint.WorkItems.Add(new($"{workflow.Id}-deferred-cancel", target, WorkItemKind.Cancel, null, null, workflow.Now));
    }

    private static string? Read(WorkflowExecutionContext workflow, string property) =>
        workflow.GetProperty<string>(property) is { Length: > 0 } value ? value : null;
}
