using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>Keeps a run from ending while it owes a clean-up, and ends what its abandoned bodies hold.</summary>
internal sealed class RunUnwinder(WorkflowExecutionContext workflow, ActivityInvoker invoker, RuntimeStore store)
{
    /// <summary>A body's reservations outlast its child runs and inner clean-ups, which may need them.</summary>
    public AbandonedBody? NextBody => State.Bodies.Count == 0
        ? null
        : State.Bodies.FirstOrDefault(body => body.Steps.Count > 0)
            ?? State.Bodies.FirstOrDefault(body => State.Children.Count == 0 && !workflow.HasCleanUpBelow(body.Id));

    private Unwinding State => workflow.Unwinding;

    private bool HasWorkLeft => State.Children.Count > 0 || State.Bodies.Count > 0
        || workflow.Contexts.Values.Any(context => context.State.CleanUp != CleanUpPhase.None);

    public async Task EndAsync(AbandonedBody body)
    {
        foreach (var handler in workflow.ServiceProvider.GetServices<IAbandonedBodyHandler>())
        {
            try
            {
                await (body.Steps.Count > 0 ? handler.StopAsync(body.Steps) : handler.ReleaseAsync(Describe(body)));
            }
            catch (Exception e) when (!store.Engine.IsAwayFor(e))
            {
                workflow.RootContext.AddExecutionLogEntry("Warning", $"A program, cordon or lock may be left: {e.Message}");
            }
        }

        var rest = State.Bodies.Except([body]);
        workflow.Store(State with { Bodies = body.Steps.Count > 0 ? [.. rest, body with { Steps = [] }] : [.. rest] });
    }

    public void NoteEnd(WorkItemRow childEnded)
    {
        if (State.Children.Count > 0)
            workflow.Store(State with { Children = [.. State.Children.Where(child => InstanceEnding.ItemOf(child) != childEnded.Id)] });
    }

    /// <summary>Call this before each checkpoint. It withholds the run's end, or lets a withheld one take effect.</summary>
    public async ValueTask SettleAsync()
    {
        if (workflow.Graph.HasCleanUp && !workflow.StoredParts.Contains(Unwinding.PartKey))
            workflow.Store(State);
        if (State.SkipsCleanUps)
            return;

        var isEnding = workflow.FinishReason != FinishReason.None;
        if (isEnding || workflow.Checkpoint.CancelChildrenOf.Count > 0)
            await NoteCancelledChildrenAsync(isEnding);
        if (isEnding && HasWorkLeft)
            await WithholdEndAsync();
        if (State.Ending != FinishReason.None && !HasWorkLeft)
            workflow.FinishReason = State.Ending;
    }

    private static bool IsCall(Activity activity) => activity is WorkflowDispatch or BulkDispatchWorkflows;

    private EndedBody Describe(AbandonedBody body) => new(workflow.RootContext, body.Id)
    {
        BusySubjects = [.. workflow.Contexts.Values.Where(one => !one.IsCompleted).Select(one => one.Subject).OfType<string>()],
        HasOtherCalls = workflow.Contexts.Values.Any(one => IsCall(one.Activity) && one.Status == ActivityStatus.Running)
            || workflow.Graph.Nodes.Any(node => IsCall(node.Activity) && !IsInBody(node, body)),
    };

    private static bool IsInBody(ActivityNode node, AbandonedBody body) =>
        node.NodeId.StartsWith($"{body.NodeId}:", StringComparison.Ordinal);

    /// <summary>The first reason to end stays, unless a person cancels the run, or a clean-up fails a run that would succeed.</summary>
    private async Task WithholdEndAsync()
    {
        var reason = workflow.FinishReason;
        if (State.Ending == FinishReason.None)
            CancelWork(reason);
        var failsLate = (State.Ending, reason) is (FinishReason.Finished, FinishReason.Faulted);
        if (State.Ending == FinishReason.None || reason == FinishReason.Cancelled || failsLate)
            workflow.Store(State with { Ending = reason });
        if (workflow.Instance.IsPaused)
            DeferredPause.Resume(workflow);

        // The run's own fault has ended it, and is no open incident.
        if (workflow.RootContext.Status == ActivityStatus.Faulted)
            workflow.RootContext.SetStatus(ActivityStatus.Running);
        while (workflow.FinishReason != FinishReason.None)
        {
            workflow.FinishReason = FinishReason.None;
            await invoker.CompleteOwnersAsync();
        }
    }

    private void CancelWork(FinishReason reason)
    {
        var root = workflow.RootContext;
        root.AddExecutionLogEntry(IAbandonedBodyHandler.EndingEvent, "The run ends after its clean-up.");
        TimeLimits.Clear(root);
        workflow.SetProperty(WorkflowExecutionContext.HoldKey, "");
        foreach (var step in workflow.Contexts.Values.Where(step => step is { Status: ActivityStatus.Faulted, IsInCleanUp: false }))
            step.JournalData[StepVerdict.JournalKey] = IMayFail.Port;

        if (reason == FinishReason.Cancelled)
            workflow.Abandon(root);
        else
            root.OrderedChildren.ForEach(workflow.Cancel);
    }

    /// <summary>A run waits for a cancelled child only if one of them has to clean up.</summary>
    private async Task NoteCancelledChildrenAsync(bool isEnding)
    {
        var calls = workflow.Checkpoint.Executions.Values
            .Where(step => step.Status == ActivityStatus.Canceled)
            .Concat(workflow.Contexts.Values.Where(step => isEnding && !step.IsInCleanUp))
            .Where(step => IsCall(step.Activity))
            .Select(step => (string?)step.Id)
            .ToHashSet();
        if (calls.Count == 0)
            return;

        await using var context = store.Read();
        var (id, root) = (workflow.Id, workflow.Instance.RootInstanceId);
        var others = await context.Instances
            .Where(row => row.RootInstanceId == root && row.Id != id && row.Status == WorkflowStatus.Running)
            .Select(row => new
            {
                row.Id,
                Caller = row.ParentActivityInstanceId,
                CleansUp = context.Parts.Any(part => part.InstanceId == row.Id && part.Key == Unwinding.PartKey),
            })
            .ToListAsync();
        var children = others.Where(run => calls.Contains(run.Caller)).Select(run => run.Id);
        if (HasWorkLeft || others.Exists(run => run.CleansUp))
            workflow.Store(State with { Children = [.. State.Children.Union(children)] });
    }
}

/// <summary>Ends what a body has begun outside the run. A crash can repeat each call.</summary>
public interface IAbandonedBodyHandler
{
    /// <summary>In the journal of a run that has to clean up before it ends.</summary>
    const string EndingEvent = "Ending";

    /// <summary>Gets the ids of the cancelled executions, before any clean-up.</summary>
    Task StopAsync(IReadOnlyList<string> executions) => Task.CompletedTask;

    /// <summary>Follows the clean-ups inside the body.</summary>
    Task ReleaseAsync(EndedBody body) => Task.CompletedTask;
}

/// <summary>The owner is the id of the execution whose body has ended.</summary>
public sealed record EndedBody(ActivityExecutionContext Root, string Owner)
{
    /// <summary>The nodes that the rest of the run still works on.</summary>
    public IReadOnlyList<string> BusySubjects { get; init; } = [];

    /// <summary>The rest of the run calls workflows, which may hold reservations in its name.</summary>
    public bool HasOtherCalls { get; init; }
}
