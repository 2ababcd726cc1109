using System.Diagnostics;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Store.Engines;

namespace Masterplan.Runtime.Execution;

/// <summary>Calls an activity, and turns its fault into an incident. It stores nothing: all changes go into the next checkpoint.</summary>
internal sealed class ActivityInvoker(WorkflowExecutionContext workflow, StoreEngine engine, RuntimeOptions options, RunEventHub events)
{
    /// <summary>Replaces the execution of every activity in a preview, which neither subscribers nor telemetry see.</summary>
    public ExecuteActivityDelegate? StandIn { get; init; }

    /// <summary>Cancelled when the host begins to stop.</summary>
    public CancellationToken Stopping { get; init; }

    public async Task ExecuteAsync(ActivityExecutionContext context)
    {
        workflow.Pending.Remove(context.State.Sequence);
        context.State.StartedAt ??= workflow.Now;
        context.State.ExecutionCount++;
        context.SetStatus(ActivityStatus.Running);
        LogStart(context);
        await InvokeAsync(context, "execute", async () =>
        {
            var owner = context.ParentActivityExecutionContext;
            owner?.Activity.OnChildStarting(owner, context);
            if (RunStarter.Of(workflow) is not null)
                context.GetService<IRunRights>()?.AdmitStep(context);
            InputEvaluation.DeclareVariables(context);
            InputEvaluation.Evaluate(context);
            await (StandIn ?? context.Activity.InvokeAsync)(context);
        });
    }

    public async Task ResumeAsync(Bookmark bookmark, IDictionary<string, object?>? input)
    {
        if (bookmark.AutoBurn)
            workflow.RemoveBookmarks(candidate => candidate == bookmark);
        if (!workflow.Contexts.TryGetValue(bookmark.ActivityInstanceId, out var context) || context.Status != ActivityStatus.Running)
            return;

        workflow.ResumeInput = input;
        context.WasResumed = true;
        context.AddExecutionLogEntry("Resumed");
        await InvokeAsync(context, "resume", async () =>
        {
            InputEvaluation.Evaluate(context);
            if (bookmark.CallbackMethodName is not null)
                await ActivityMethods.Bind<ExecuteActivityDelegate>(context.Activity, bookmark.CallbackMethodName)(context);
            else if (bookmark.AutoComplete)
                await context.CompleteActivityAsync();
        });
        workflow.ResumeInput = null;
    }

    public Task SuspendAfterHostDeathsAsync(ActivityExecutionContext context) =>
        RefuseAsync(context, new FaultException("HostDied", "Runtime", "Host",
            "The host died three times while it executed this step, the last time with no other step running. Check the host's log and "
                + "memory, then retry or skip the step."));

    /// <summary>Gives a step an incident without executing it.</summary>
    public async Task RefuseAsync(ActivityExecutionContext context, Exception cause)
    {
        workflow.Pending.Remove(context.State.Sequence);
        context.Fault(cause);
        await SettleAsync(context);
        await CompleteOwnersAsync();
    }

    public async Task SkipAsync(ActivityExecutionContext context)
    {
        context.AddExecutionLogEntry("Skipped");
        context.Exception = null;
        if (context.ActivityNode.Handling is null)
            await context.CompleteActivityAsync();
        else
            await context.CompleteActivityWithOutcomesAsync(StepVerdict.Done);
        await CompleteOwnersAsync();
    }

    private async Task InvokeAsync(ActivityExecutionContext context, string what, Func<Task> action)
    {
        var span = StandIn is null ? RunTelemetry.Begin(context, what) : null;
        var began = Stopwatch.GetTimestamp();
        using var interruption = StepInterruption.Begin(context, Stopping);
        try
        {
            await action();
        }
        catch (OperationCanceledException) when (interruption?.StruckLimit is not null)
        {
            span?.Dispose();
            await ResumeAsync(interruption.StruckLimit, input: null);
            return;
        }
        catch (Exception e) when (WillRunAgain(e))
        {
            span?.Dispose();
            throw;
        }
        catch (Exception e)
        {
            context.Fault(e);
        }

        await SettleAsync(context);
        if (StandIn is null)
            RunTelemetry.End(span, context, Stopwatch.GetElapsedTime(began));
        await CompleteOwnersAsync();
    }

    /// <summary>On cancellation or an unavailable database, the activity stays at its last checkpoint and runs again later.</summary>
    private bool WillRunAgain(Exception error)
    {
        if (error is OperationCanceledException)
            return workflow.CancellationToken.IsCancellationRequested;

        return engine.IsAwayFor(error);
    }

    /// <summary>Records a step that has not completed: it has failed, or it waits.</summary>
    private async ValueTask SettleAsync(ActivityExecutionContext context)
    {
        if (context.Status == ActivityStatus.Faulted)
        {
            await SettleFaultAsync(context);
        }
        else if (context.Status == ActivityStatus.Running && context.Bookmarks.Any())
        {
            context.AddExecutionLogEntry("Suspended");
            workflow.Checkpoint.Executions[context.Id] = context;
        }
        else if (context.Status == ActivityStatus.Running && context.Children.Count == 0)
        {
            context.Fault(new InvalidOperationException(
                $"Activity '{context.Activity.Id}' ({context.Activity.Type}) neither completed nor waits for anything, so the run could "
                    + "never continue. Its code must complete it, create a bookmark or schedule a child."));
            RecordFault(context);
        }
    }

    /// <summary>A fault takes the failure path that the workflow has drawn for it. Without one, it becomes an incident.</summary>
    private async Task SettleFaultAsync(ActivityExecutionContext context)
    {
        var ending = FailurePaths.Find(context);
        if (ending is null)
        {
            RecordFault(context);
            await FailRun.ContinueCleanUpAsync(context);
            return;
        }

        await FailurePaths.TakeAsync(context, ending);
        if (ending.GetFailure() is not null)
            await ReportEndAsync(ending, ending.ParentActivityExecutionContext!);
    }

    public async Task CompleteOwnersAsync()
    {
        while (workflow.FinishReason == FinishReason.None && workflow.Ended.TryDequeue(out var ended))
            if (workflow.Contexts.ContainsKey(ended.Id))
                await EndAsync(ended);
    }

    private async Task EndAsync(ActivityExecutionContext ended)
    {
        foreach (var child in ended.OrderedChildren)
            workflow.Cancel(child);
        FailurePaths.ClearErrorAfterSuccess(ended);
        StepOutputs.End(ended);
        ended.AddExecutionLogEntry("Completed", null, null, ended.JournalData.Count > 0 ? ended.JournalData : null);
        FailurePaths.NoteBadOutcome(ended);
        workflow.Checkpoint.Executions[ended.Id] = ended;
        if (workflow.IsTrigger(ended.Activity))
            workflow.SetProperty(WorkflowExecutionContext.TriggerTakenKey, true);

        var owner = ended.ParentActivityExecutionContext;
        if (owner is null)
        {
            workflow.FinishReason = FinishReason.Finished;
            return;
        }

        workflow.Forget(ended);
        if (owner.Status == ActivityStatus.Running)
            await ReportEndAsync(ended, owner);
    }

    private async Task ReportEndAsync(ActivityExecutionContext ended, ActivityExecutionContext owner)
    {
        try
        {
            var callback = ended.State.CompletionCallback;
            if (callback is null)
                await owner.CompleteUnlessWaitingAsync();
            else
                await CallBackAsync(owner, callback, ended);
        }
        catch (Exception e) when (!WillRunAgain(e))
        {
            owner.Fault(e);
        }

        if (owner.Status == ActivityStatus.Faulted || (owner.Children.Count == 0 && !owner.Bookmarks.Any()))
            await SettleAsync(owner);
    }

    private static async Task CallBackAsync(ActivityExecutionContext owner, string callback, ActivityExecutionContext ended)
    {
        var readsInputsOnce = owner.Activity is IReadsInputsOnce;
        if (!readsInputsOnce && owner.Activity is not IComposite)
            InputEvaluation.Evaluate(owner);

        var onCompleted = ActivityMethods.Bind<ActivityCompletionCallback>(owner.Activity, callback);
        await onCompleted(new ActivityCompletedContext(owner, ended, ended.Result));
        if (readsInputsOnce && owner.IsCompleted)
            InputEvaluation.Evaluate(owner);
    }

    private void RecordFault(ActivityExecutionContext context)
    {
        var error = context.Exception!;
        workflow.RemoveBookmarks(bookmark => bookmark.ActivityInstanceId == context.Id);
        if (context.Activity is not IScope)
            foreach (var child in context.OrderedChildren)
                workflow.Cancel(child);
        context.AddExecutionLogEntry("Faulted", error.Message);
        workflow.Checkpoint.Executions[context.Id] = context;
        workflow.Checkpoint.NewIncidents.Add(IncidentOf(context, error));
        context.MarkAsStop();
        EndCause.NoteFault(context, error);
        if (error is RunLimitException || context.IsInCleanUp)
            return;

        var suspends = workflow.Graph.Nodes.Any(node => options.SuspendsWith(node.Descriptor.ClrType));
        if (workflow.Graph.Workflow.FaultsOnIncident ?? (options.FaultOnIncident && !suspends))
        {
            workflow.Checkpoint.Resolved.Add((context.Id, "Faulted"));
            workflow.FinishReason = FinishReason.Faulted;
        }
    }

    private Incident IncidentOf(ActivityExecutionContext context, Exception error) => new(
        IdentityGenerator.GenerateId(), workflow.Id, workflow.Instance.RootInstanceId, context.Id, context.Activity.Id, context.NodeId,
        context.Activity.Type, context.DisplayName, error.Message, error.GetType().FullName ?? error.GetType().Name, error.ToString(),
        workflow.Now)
    {
        Cause = options.CauseOf(context, error) ?? error.Data[nameof(Incident.Cause)] as string,
        Subject = error.Data[nameof(Incident.Subject)] as string,
    };

    /// <summary>Subscribers see a start at once, unless earlier events still wait for the checkpoint.</summary>
    private void LogStart(ActivityExecutionContext context)
    {
        context.AddExecutionLogEntry("Started");
        if (StandIn is not null || workflow.Checkpoint.Events.Count != 1)
            return;

        var started = workflow.Checkpoint.Events[0];
        workflow.Checkpoint.Events.Clear();
        events.Publish(started);
    }
}
