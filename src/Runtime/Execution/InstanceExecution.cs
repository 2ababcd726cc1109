using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>Executes one run until it has to wait, with a checkpoint after each step. Activities execute one at a time.</summary>
internal sealed class InstanceExecution(
    WorkflowExecutionContext workflow,
    ActivityInvoker invoker,
    IEnumerable<WorkItemRow> workItems,
    ExecutionServices services,
    RunSlot slot,
    CancellationToken stopping)
{
    /// <summary>A cycle of decisions must reach a checkpoint, where it can be cancelled.</summary>
    private const int MostRouted = 8;
    private readonly RunUnwinder _unwinder = new(workflow, invoker, services.Store);
    private Queue<WorkItemRow> _items = new(workItems);

    private InstanceRow Instance => workflow.Instance;

    public async Task RunAsync()
    {
        while (await StepAsync())
        {
        }
    }

    /// <summary>Returns false if the lease was released.</summary>
    private async Task<bool> StepAsync()
    {
        if (slot.TakeSignal())
            _items = new Queue<WorkItemRow>(await services.Store.WorkItemsAsync(Instance.Id));
        if (workflow.CancellationToken.IsCancellationRequested && DeferredCancel.IsWaiting(workflow))
            return await ReloadAsync();
        await SuspendedChildren.MarkCallersAsync(workflow, services.Store);
        try
        {
            if (stopping.IsCancellationRequested || !await TakeStepAsync())
            {
                // A signal without work came during the last step, whose checkpoint therefore says that the run continues.
                // Or the run is new, and has to wait in its queue.
                if (!stopping.IsCancellationRequested && Instance.SubStatus is WorkflowSubStatus.Executing or WorkflowSubStatus.Pending)
                    return await CommitAsync();
                await services.Store.ReleaseAsync(Instance);
                return false;
            }

            for (var i = 0; i < MostRouted && NextRouting() is { } routing; i++)
                await ExecuteAsync(routing);
        }
        catch (OperationCanceledException) when (workflow.CancellationToken.IsCancellationRequested)
        {
            return await InterruptAsync();
        }

        return await CommitAsync();
    }

    private async Task<bool> TakeStepAsync()
    {
        if (NextItem() is { } item)
            await ApplyAsync(item);
        else if (_unwinder.NextBody is { } abandoned)
            await _unwinder.EndAsync(abandoned);
        else if (Instance.Interruptions > 2
            && (NextDue() is { } due ? workflow.Contexts.GetValueOrDefault(due.ActivityInstanceId ?? "") : NextPending()) is { } suspect)
            await invoker.SuspendAfterHostDeathsAsync(suspect);
        else if (NextDue() is { } bookmark)
            await invoker.ResumeAsync(bookmark, null);
        else if (NextPending() is { } context)
            await ExecuteAsync(context);
        else
            return false;
        return true;
    }

    private async Task ExecuteAsync(ActivityExecutionContext step)
    {
        if (await services.Limits.CountAsync(step) is { } limit)
            await invoker.RefuseAsync(step, limit);
        else
            await invoker.ExecuteAsync(step);
    }

    /// <summary>An activity stopped because the run was cancelled or the host stops. In the second case, it runs again later.</summary>
    private async Task<bool> InterruptAsync()
    {
        _items = new Queue<WorkItemRow>(await services.Store.WorkItemsAsync(Instance.Id));
        var cancel = _items.FirstOrDefault(item => item.Kind == WorkItemKind.Cancel);
        var mayBeInCleanUp = stopping.IsCancellationRequested && workflow.Graph.HasCleanUp;
        if (cancel is null || mayBeInCleanUp || DeferredCancel.Applies(workflow, cancel))
            return await ReloadAsync();
        await ApplyAsync(cancel);
        return await CommitAsync();
    }

    /// <summary>The run continues from its last checkpoint, with a token that is not cancelled.</summary>
    private async Task<bool> ReloadAsync()
    {
        await services.Store.ReleaseAsync(Instance);
        if (!stopping.IsCancellationRequested)
            slot.Signal();
        return false;
    }

    private async Task ApplyAsync(WorkItemRow item)
    {
        workflow.Checkpoint.DoneWorkItems.Add(item.Id);
        switch (item.Kind)
        {
            case WorkItemKind.ResumeBookmark when AddressedEvents.NameOf(item) is { } name:
                await EventDelivery.DeliverAsync(workflow, invoker, name, item);
                break;
            case WorkItemKind.ResumeBookmark:
                await ResumeAsync(bookmark => bookmark.Id == item.TargetId, item.Payload);
                break;
            case WorkItemKind.ChildEnded:
                _unwinder.NoteEnd(item);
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

    private async Task ResumeAsync(Predicate<Bookmark> predicate, string? payload)
    {
        if (workflow.BookmarkList.Find(predicate) is { } bookmark)
            await invoker.ResumeAsync(bookmark, payload is null ? null : RuntimeJson.Deserialize<Dictionary<string, object?>>(payload));
    }

    private List<ActivityExecutionContext> Faulted(string? activityInstanceId) => workflow.Contexts.Values
        .Where(context => context.Status == ActivityStatus.Faulted && (activityInstanceId is null || context.Id == activityInstanceId))
        .OrderBy(context => context.State.Sequence)
        .ToList();

    private async Task RetryAsync(WorkItemRow item)
    {
        var faulted = Faulted(item.TargetId);
        var version = item.Payload is null ? Instance.DefinitionVersionId : RuntimeJson.Deserialize<string>(item.Payload)!;
        if (faulted.Count > 0 && (version == Instance.DefinitionVersionId || await services.Versions.TryMoveAsync(workflow, version)))
            faulted.ForEach(Retry);
    }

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
        if (handlers.Find(handler => handler.Repeats(context)) is { } repeating)
        {
            await TryReleaseAsync(() => repeating.OnSkippingAsync(context));
            Retry(context);
            return;
        }

        workflow.Checkpoint.Resolved.Add((context.Id, "Skipped"));
        foreach (var handler in handlers)
            await TryReleaseAsync(() => handler.OnSkippingAsync(context));
        await invoker.SkipAsync(context);
    }

    private Task TryReleaseAsync(Func<Task> release) => RunRelease.TryAsync(workflow, services.Store.Engine, release);

    /// <summary>An edited workflow may complete without doing its work.</summary>
    private async Task CheckResultAsync()
    {
        var instance = Instance.ToInstance() with { Input = new Dictionary<string, object?>(workflow.InputData) };
        foreach (var handler in workflow.ServiceProvider.GetServices<IWorkflowCancellationHandler>())
            if (await handler.MissedAsync(instance, Warn, CancellationToken.None) is { } missed)
            {
                workflow.RootContext.AddExecutionLogEntry("Missed", $"The workflow completed, but {missed}.");
                workflow.FinishReason = FinishReason.Faulted;
            }

        void Warn(string warning) => workflow.RootContext.AddExecutionLogEntry("Warning", warning);
    }

    private async Task<bool> CommitAsync()
    {
        await _unwinder.SettleAsync();
        if (workflow.FinishReason == FinishReason.Cancelled)
            await RunRelease.CancelAsync(workflow, services.Store.Engine);
        DeferredPause.ApplyIfSafe(workflow);
        DeferredCancel.PassOn(workflow);
        if (workflow.FinishReason == FinishReason.Finished)
            await CheckResultAsync();
        if (workflow.FinishReason is FinishReason.Finished or FinishReason.Faulted)
            foreach (var handler in workflow.ServiceProvider.GetServices<IWorkflowCancellationHandler>())
                await TryReleaseAsync(() => handler.OnEndingAsync(Instance.ToInstance(), CancellationToken.None));
        if (workflow.FinishReason != FinishReason.None)
            InstanceEnding.Finish(workflow);
        else
            SuspendIfIdle();
        await Announcements.AddAsync(workflow);
        workflow.Seal();
        var checkpoint = workflow.Checkpoint;
        try
        {
            await services.CommitAsync(checkpoint, stopping);
        }
        catch (AlreadyRunningException)
        {
            // Another run started after this step had checked for one. The step runs again and finds it.
            await services.Store.ReleaseAsync(Instance);
            slot.Signal();
            return false;
        }

        workflow.BeginCheckpoint();
        return checkpoint.NewVersion is null ? !checkpoint.Release : await ReloadAsync();
    }

    private void SuspendIfIdle()
    {
        Instance.IncidentCount = workflow.Contexts.Values.Count(context => context.Status == ActivityStatus.Faulted);
        Instance.IsRunnable = StepOrder.Next(workflow) is not null || _unwinder.NextBody is not null;
        var hasWork = Instance is { IsRunnable: true, IsPaused: false };
        var isIdle = !hasWork && _items.All(IsHeldBack) && NextDue() is null && !slot.HasSignal;
        Instance.SubStatus = isIdle ? WorkflowSubStatus.Suspended : WorkflowSubStatus.Executing;
        workflow.Checkpoint.Release = isIdle || stopping.IsCancellationRequested;
        if (isIdle)
            workflow.Checkpoint.Events.Add(
                RunEvent.OfInstance(Instance, Instance.IsPaused ? "WorkflowPaused" : "WorkflowSuspended", workflow.Now));
    }

    private WorkItemRow? NextItem()
    {
        for (var i = _items.Count; i > 0; i--)
        {
            var item = _items.Dequeue();
            if (!IsHeldBack(item))
                return item;
            _items.Enqueue(item);
        }

        return null;
    }

    private bool IsHeldBack(WorkItemRow item) => Instance.IsPaused && item.Kind is (WorkItemKind.ResumeBookmark or WorkItemKind.ChildEnded);

    private Bookmark? NextDue()
    {
        var now = workflow.Now;
        return Instance.IsPaused ? null : workflow.BookmarkList.Where(bookmark => bookmark.DueAt <= now).MinBy(bookmark => bookmark.DueAt);
    }

    /// <summary>
    /// The next step, if it can share the current checkpoint. A script could end the host. A root run releases its locks before its last
    /// checkpoint, so the step that needed them must be stored by then. The check of a result reads stored warnings.
    /// </summary>
    private ActivityExecutionContext? NextRouting() =>
        Instance.Id != Instance.RootInstanceId && workflow is { FinishReason: FinishReason.None, Checkpoint.Resolved: [] }
        && workflow.Unwinding.Bodies.Count == 0
        && !workflow.Checkpoint.Journal.Exists(entry => entry.EventName == "Warning")
        && _items.Count == 0 && !slot.HasSignal && NextDue() is null && NextPending() is { Activity: IRoutes } next
        && !next.ActivityDescriptor.Inputs.Any(input => input.Of(next.Activity) is Input { Expression.IsScript: true }) ? next : null;

    private ActivityExecutionContext? NextPending() => Instance.IsPaused ? null : StepOrder.Next(workflow);
}
