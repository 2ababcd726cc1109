using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Execution;

/// <summary>
/// The loop of one run: take a step, write a checkpoint, and repeat until the run has to wait.
/// Activities execute one at a time. After a crash, the run continues from its last checkpoint.
/// </summary>
internal sealed class InstanceExecution(
    WorkflowExecutionContext workflow,
    ActivityInvoker invoker,
    IEnumerable<WorkItemRow> workItems,
    ExecutionServices services,
    RunSlot slot,
    CancellationToken stopping)
{
    /// <summary>A cycle of decisions must reach a checkpoint, where it can be cancelled.</summary>
    private const int MostDecisionsPerCheckpoint = 8;

    private readonly RunUnwinder _unwinder = new(workflow, invoker, services.Store);
    private Queue<WorkItemRow> _items = new(workItems);

    /// <summary>This host executes the run for as long as it keeps the lease.</summary>
    private enum Lease
    {
        Kept,
        Released,
    }

    private InstanceRow Instance => workflow.Instance;

    private WorkItemHandler WorkItems => field ??= new(workflow, invoker, _unwinder, services);

    public async Task RunAsync()
    {
        var lease = Lease.Kept;
        while (lease == Lease.Kept)
            lease = await AdvanceAsync();
    }

    private async Task<Lease> AdvanceAsync()
    {
        if (slot.TakeSignal())
            await ReadWorkItemsAsync();
        if (workflow.CancellationToken.IsCancellationRequested && DeferredCancel.IsWaiting(workflow))
            return await ReloadAsync();

        await SuspendedChildren.MarkCallersAsync(workflow, services.Store);
        if (stopping.IsCancellationRequested)
            return await ReleaseAsync();

        try
        {
            if (!await TryTakeStepAsync())
                return await RestAsync();

            await TakeDecisionsAsync();
        }
        catch (OperationCanceledException) when (workflow.CancellationToken.IsCancellationRequested)
        {
            return await InterruptAsync();
        }

        return await WriteCheckpointAsync();
    }

    /// <summary>False if the run has nothing to do now.</summary>
    private async Task<bool> TryTakeStepAsync()
    {
        var item = NextItem();
        if (item is not null)
        {
            await WorkItems.ApplyAsync(item);
            return true;
        }

        var abandoned = _unwinder.NextBody;
        if (abandoned is not null)
        {
            await _unwinder.EndAsync(abandoned);
            return true;
        }

        // A due bookmark is the end of a delay, such as the wait before a retry.
        var due = NextDue();
        var step = due is null ? NextPending() : workflow.Contexts.GetValueOrDefault(due.ActivityInstanceId ?? "");
        if (step is not null && Instance.Interruptions > 2)
            await invoker.SuspendAfterHostDeathsAsync(step);
        else if (due is not null)
            await invoker.ResumeAsync(due, input: null);
        else if (step is not null)
            await ExecuteAsync(step);
        else
            return false;

        return true;
    }

    /// <summary>Decisions only choose the next step, so they share the checkpoint of the step before them.</summary>
    private async Task TakeDecisionsAsync()
    {
        for (var taken = 0; taken < MostDecisionsPerCheckpoint && CanShareCheckpoint(); taken++)
        {
            var next = NextPending();
            if (next is null || !IsPlainDecision(next))
                return;

            await ExecuteAsync(next);
        }
    }

    private async Task ExecuteAsync(ActivityExecutionContext step)
    {
        var exceededLimit = await services.Limits.CountAsync(step);
        if (exceededLimit is null)
            await invoker.ExecuteAsync(step);
        else
            await invoker.RefuseAsync(step, exceededLimit);
    }

    /// <summary>Stores the step's end, its outputs, the variables, the journal and the next work in one transaction.</summary>
    private async Task<Lease> WriteCheckpointAsync()
    {
        await SettleRunAsync();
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
            return Lease.Released;
        }

        workflow.BeginCheckpoint();
        if (checkpoint.NewVersion is not null)
            return await ReloadAsync();

        return checkpoint.Release ? Lease.Released : Lease.Kept;
    }

    /// <summary>Decides whether the checkpoint ends the run, suspends it, or lets it continue.</summary>
    private async Task SettleRunAsync()
    {
        await _unwinder.SettleAsync();
        if (workflow.FinishReason == FinishReason.Cancelled)
            await RunRelease.CancelAsync(workflow, services.Store.Engine);

        DeferredPause.ApplyIfSafe(workflow);
        DeferredCancel.PassOn(workflow);
        if (workflow.FinishReason == FinishReason.Finished)
            await CheckResultAsync();
        if (workflow.FinishReason is FinishReason.Finished or FinishReason.Faulted)
            await ReleaseHoldingsAsync();

        if (workflow.FinishReason == FinishReason.None)
            SuspendIfIdle();
        else
            InstanceEnding.Finish(workflow);
    }

    /// <summary>An edited workflow may complete without doing its work.</summary>
    private async Task CheckResultAsync()
    {
        var instance = Instance.ToInstance() with { Input = new Dictionary<string, object?>(workflow.InputData) };
        foreach (var handler in workflow.ServiceProvider.GetServices<IWorkflowCancellationHandler>())
        {
            var missed = await handler.MissedAsync(instance, Warn, CancellationToken.None);
            if (missed is null)
                continue;

            workflow.RootContext.AddExecutionLogEntry("Missed", $"The workflow completed, but {missed}.");
            workflow.FinishReason = FinishReason.Faulted;
        }

        void Warn(string warning) => workflow.RootContext.AddExecutionLogEntry("Warning", warning);
    }

    private async Task ReleaseHoldingsAsync()
    {
        var engine = services.Store.Engine;
        foreach (var handler in workflow.ServiceProvider.GetServices<IWorkflowCancellationHandler>())
            await RunRelease.TryAsync(workflow, engine, () => handler.OnEndingAsync(Instance.ToInstance(), CancellationToken.None));
    }

    private void SuspendIfIdle()
    {
        Instance.IncidentCount = workflow.Contexts.Values.Count(context => context.Status == ActivityStatus.Faulted);
        Instance.IsRunnable = StepOrder.Next(workflow) is not null || _unwinder.NextBody is not null;

        var hasWork = Instance.IsRunnable && !Instance.IsPaused;
        var isIdle = !hasWork && _items.All(IsHeldBack) && NextDue() is null && !slot.HasSignal;
        workflow.Checkpoint.Release = isIdle || stopping.IsCancellationRequested;
        if (!isIdle)
        {
            Instance.SubStatus = WorkflowSubStatus.Executing;
            return;
        }

        Instance.SubStatus = WorkflowSubStatus.Suspended;
        var eventName = Instance.IsPaused ? "WorkflowPaused" : "WorkflowSuspended";
        workflow.Checkpoint.Events.Add(RunEvent.OfInstance(Instance, eventName, workflow.Now));
    }

    /// <summary>
    /// The stored status may still say that the run is working: it is new and waits in its queue,
    /// or a signal without work came during its last step. A checkpoint corrects that.
    /// </summary>
    private async Task<Lease> RestAsync()
    {
        var looksBusy = Instance.SubStatus is WorkflowSubStatus.Executing or WorkflowSubStatus.Pending;
        if (looksBusy && !stopping.IsCancellationRequested)
            return await WriteCheckpointAsync();

        return await ReleaseAsync();
    }

    /// <summary>An activity stopped because the run was cancelled or the host stops. In the second case, it runs again later.</summary>
    private async Task<Lease> InterruptAsync()
    {
        await ReadWorkItemsAsync();
        var cancel = _items.FirstOrDefault(item => item.Kind == WorkItemKind.Cancel);
        var mayBeInCleanUp = stopping.IsCancellationRequested && workflow.Graph.HasCleanUp;
        if (cancel is null || mayBeInCleanUp || DeferredCancel.Applies(workflow, cancel))
            return await ReloadAsync();

        await WorkItems.ApplyAsync(cancel);
        return await WriteCheckpointAsync();
    }

    /// <summary>The run continues from its last checkpoint, with a token that is not cancelled.</summary>
    private async Task<Lease> ReloadAsync()
    {
        await services.Store.ReleaseAsync(Instance);
        if (!stopping.IsCancellationRequested)
            slot.Signal();

        return Lease.Released;
    }

    private async Task<Lease> ReleaseAsync()
    {
        await services.Store.ReleaseAsync(Instance);
        return Lease.Released;
    }

    private async Task ReadWorkItemsAsync() => _items = new(await services.Store.WorkItemsAsync(Instance.Id));

    private WorkItemRow? NextItem()
    {
        for (var left = _items.Count; left > 0; left--)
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
        if (Instance.IsPaused)
            return null;

        var now = workflow.Now;
        return workflow.BookmarkList.Where(bookmark => bookmark.DueAt <= now).MinBy(bookmark => bookmark.DueAt);
    }

    private ActivityExecutionContext? NextPending() => Instance.IsPaused ? null : StepOrder.Next(workflow);

    private bool CanShareCheckpoint()
    {
        // A root run releases its locks before its last checkpoint, so the step that needed them must be stored by then.
        if (Instance.Id == Instance.RootInstanceId)
            return false;

        var isEnding = workflow.FinishReason != FinishReason.None || workflow.Unwinding.Bodies.Count > 0;
        if (isEnding || workflow.Checkpoint.Resolved.Count > 0)
            return false;

        // The check of a run's result reads the stored warnings.
        if (workflow.Checkpoint.Journal.Exists(entry => entry.EventName == "Warning"))
            return false;

        return _items.Count == 0 && !slot.HasSignal && NextDue() is null;
    }

    /// <summary>A script could crash the host, and the step before it would then run again.</summary>
    private static bool IsPlainDecision(ActivityExecutionContext step) =>
        step.Activity is IRoutes
        && !step.ActivityDescriptor.Inputs.Any(input => input.Of(step.Activity) is Input { Expression.IsScript: true });
}
