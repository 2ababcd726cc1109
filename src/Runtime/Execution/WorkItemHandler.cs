using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>Applies the requests that reach a run from outside: an event, a child's end, a retry, a skip, a cancel or a pause.</summary>
internal sealed class WorkItemHandler(
    WorkflowExecutionContext workflow, ActivityInvoker invoker, RunUnwinder unwinder, ExecutionServices services)
{
    public async Task ApplyAsync(WorkItemRow item)
    {
        workflow.Checkpoint.DoneWorkItems.Add(item.Id);
        switch (item.Kind)
        {
            case WorkItemKind.ResumeBookmark:
                await DeliverAsync(item);
                break;
            case WorkItemKind.ChildEnded:
                unwinder.NoteEnd(item);
                await ResumeAsync(bookmark => bookmark.ActivityInstanceId == item.TargetId, item.Payload);
                break;
            case WorkItemKind.Retry:
                await RetryAsync(item);
                break;
            case WorkItemKind.Skip:
                foreach (var context in Faulted(item.TargetId))
                    await SkipAsync(context);
                break;
            case WorkItemKind.Cancel when DeferredCancel.Applies(workflow, item):
                DeferredCancel.Defer(workflow, item);
                break;
            case WorkItemKind.Cancel:
                EndCause.NoteOpenApprovals(workflow);
                DeferredCancel.WarnIfHeld(workflow);
                workflow.FinishReason = FinishReason.Cancelled;
                break;
            case WorkItemKind.SkipCleanUps:
                workflow.Store(workflow.Unwinding with { SkipsCleanUps = true });
                if (workflow.Unwinding.Ending != FinishReason.None)
                    workflow.FinishReason = FinishReason.Cancelled;
                break;
            case WorkItemKind.Pause:
                DeferredPause.Pause(workflow);
                break;
            case WorkItemKind.Resume:
                DeferredPause.Resume(workflow);
                break;
        }
    }

    private Task DeliverAsync(WorkItemRow item)
    {
        var eventName = AddressedEvents.NameOf(item);
        if (eventName is not null)
            return EventDelivery.DeliverAsync(workflow, invoker, eventName, item);

        return ResumeAsync(bookmark => bookmark.Id == item.TargetId, item.Payload);
    }

    private async Task ResumeAsync(Predicate<Bookmark> isTarget, string? payload)
    {
        var bookmark = workflow.BookmarkList.Find(isTarget);
        if (bookmark is null)
            return;

        var input = payload is null ? null : RuntimeJson.Deserialize<Dictionary<string, object?>>(payload);
        await invoker.ResumeAsync(bookmark, input);
    }

    /// <summary>Without an id, all steps that have an incident.</summary>
    private List<ActivityExecutionContext> Faulted(string? activityInstanceId) => workflow.Contexts.Values
        .Where(context => context.Status == ActivityStatus.Faulted && (activityInstanceId is null || context.Id == activityInstanceId))
        .OrderBy(context => context.State.Sequence)
        .ToList();

    private async Task RetryAsync(WorkItemRow item)
    {
        var faulted = Faulted(item.TargetId);
        if (faulted.Count > 0 && await TryCorrectAsync(item.Payload))
            faulted.ForEach(Retry);
    }

    /// <summary>A retry may ask for another version of the workflow, or for other inputs.</summary>
    private async Task<bool> TryCorrectAsync(string? payload) => RuntimeJson.Deserialize<object>(payload ?? "null") switch
    {
        string version when version != workflow.Instance.DefinitionVersionId => await services.Versions.TryMoveAsync(workflow, version),
        Dictionary<string, object?> values => InputChanges.TryApply(workflow, values),
        _ => true,
    };

    private void Retry(ActivityExecutionContext context)
    {
        workflow.Checkpoint.Resolved.Add((context.Id, "Retried"));
        context.AddExecutionLogEntry("Retried");
        workflow.Requeue(context);
        context.HasEvaluatedInputs = false;
    }

    private async Task SkipAsync(ActivityExecutionContext context)
    {
        var handlers = workflow.ServiceProvider.GetServices<IActivitySkipHandler>().ToList();
        var repeating = handlers.Find(handler => handler.Repeats(context));
        if (repeating is not null)
            await TryReleaseAsync(() => repeating.OnSkippingAsync(context));

        // An earlier release may have stored the skip of a verdict.
        if (repeating is not null || context.ActivityNode.Handling?.SkipRefusal is not null)
        {
            Retry(context);
            return;
        }

        workflow.Checkpoint.Resolved.Add((context.Id, "Skipped"));
        foreach (var handler in handlers)
            await TryReleaseAsync(() => handler.OnSkippingAsync(context));
        await invoker.SkipAsync(context);
    }

    private Task TryReleaseAsync(Func<Task> release) => RunRelease.TryAsync(workflow, services.Store.Engine, release);
}
