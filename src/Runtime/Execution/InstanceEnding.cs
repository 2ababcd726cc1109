using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Execution;

internal static class InstanceEnding
{
    public static void Finish(WorkflowExecutionContext workflow)
    {
        var instance = workflow.Instance;
        var now = workflow.Now;
        SkipCleanUps(workflow);
        CancelBelow(workflow, workflow.RootContext);
        workflow.RemoveBookmarks(_ => true);
        workflow.Pending.Clear();
        workflow.Inbox.Close();
        EndRoot(workflow, now);
        instance.Status = WorkflowStatus.Finished;
        instance.SubStatus = workflow.FinishReason switch
        {
            FinishReason.Cancelled => WorkflowSubStatus.Cancelled,
            FinishReason.Faulted => WorkflowSubStatus.Faulted,
            _ => WorkflowSubStatus.Finished,
        };
        instance.IncidentCount = workflow.FinishReason == FinishReason.Faulted ? Math.Max(1, instance.IncidentCount) : 0;
        instance.IsRunnable = false;
        instance.IsPaused = false;
        instance.FinishedAt = now;
        var checkpoint = workflow.Checkpoint;
        checkpoint.Release = true;
        checkpoint.CancelAllChildren = workflow.FinishReason != FinishReason.Finished;
        checkpoint.Events.Add(RunEvent.OfInstance(instance, $"Workflow{instance.SubStatus}", now));
        if (instance is { ParentInstanceId: { } parent, ParentActivityInstanceId: { } activity })
            checkpoint.WorkItems.Add(EndOf(workflow, parent, activity, now));
    }

    /// <summary>The id of the item that reports the end of a child to its parent.</summary>
    public static string ItemOf(string child) => $"{child}-ended";

    /// <summary>Clean-ups are left only after a forced cancel, or if the run's definition cannot be loaded.</summary>
    private static void SkipCleanUps(WorkflowExecutionContext workflow)
    {
        foreach (var owner in workflow.Contexts.Values.Where(context => context.State.CleanUp != CleanUpPhase.None))
        {
            owner.AddExecutionLogEntry("Warning", $"The run was cancelled without the clean-up of '{owner.DisplayName}'.");
            owner.State.CleanUp = CleanUpPhase.None;
        }

        workflow.Detached.ToList().ForEach(workflow.Cancel);
    }

    /// <summary>If a fault ended the run, the faulted activities keep their state for the viewer.</summary>
    private static void CancelBelow(WorkflowExecutionContext workflow, ActivityExecutionContext context)
    {
        foreach (var child in context.Children.ToList())
            if (workflow.FinishReason == FinishReason.Faulted && IsFaulted(child))
                CancelBelow(workflow, child);
            else
                workflow.Cancel(child);
    }

    private static bool IsFaulted(ActivityExecutionContext context) =>
        context.Status == ActivityStatus.Faulted || context.Children.Any(IsFaulted);

    private static void EndRoot(WorkflowExecutionContext workflow, DateTimeOffset now)
    {
        var root = workflow.RootContext;
        root.CompletedAt ??= now;
        if (root.Status != ActivityStatus.Completed)
        {
            root.SetStatus(workflow.FinishReason switch
            {
                FinishReason.Cancelled => ActivityStatus.Canceled,
                FinishReason.Faulted => ActivityStatus.Faulted,
                _ => ActivityStatus.Completed,
            });
            root.AddExecutionLogEntry(root.Status.ToString());
        }

        workflow.Checkpoint.Executions[root.Id] = root;
    }

    private static WorkItemRow EndOf(WorkflowExecutionContext workflow, string parent, string activity, DateTimeOffset now)
    {
        var run = workflow.Instance;
        var end = new ChildEnd(workflow.Id, run.Status, run.SubStatus, workflow.OutputData, run.ChildIndex)
        {
            HandledFailure = run.SubStatus == WorkflowSubStatus.Finished ? workflow.HandledFailure : null,
            Cause = run.SubStatus == WorkflowSubStatus.Faulted ? EndCause.Of(workflow) : null,
            LacksApproval = run.SubStatus != WorkflowSubStatus.Finished && EndCause.LacksApproval(workflow),
        };
        var input = RuntimeJson.Serialize(new Dictionary<string, object?> { [ChildEnd.InputKey] = end });
        return new WorkItemRow(ItemOf(workflow.Id), parent, WorkItemKind.ChildEnded, activity, input, now);
    }
}
