using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring;

public sealed partial class WorkflowExecutionContext
{
    /// <summary>The value of this property is the reason, for people. An empty one ends the hold.</summary>
    internal const string HoldKey = "CancelHold";

    /// <summary>The cancelled executions whose clean-ups have not ended.</summary>
    internal List<ActivityExecutionContext> Detached { get; } = [];

    internal Unwinding Unwinding { get; private set; } = new();

    internal bool IsAtSafePoint => string.IsNullOrEmpty(GetProperty<string>(HoldKey));

    internal void RestoreUnwinding(string json) => Unwinding = RuntimeJson.Deserialize<Unwinding>(json)!;

    internal void Store(Unwinding unwinding)
    {
        Unwinding = unwinding;
        Checkpoint.Parts[Unwinding.PartKey] = RuntimeJson.Serialize(unwinding);
    }

    internal bool HasCleanUpBelow(string execution) =>
        Detached.Exists(owner => owner.FindParent(parent => parent.Id == execution) is not null);

    /// <summary>Cancels all that is below an execution, and notes that its programs and reservations must end too.</summary>
    internal void Abandon(ActivityExecutionContext context)
    {
        var earlier = Checkpoint.CancelChildrenOf.Count;
        foreach (var child in context.OrderedChildren)
            Cancel(child);

        var steps = Checkpoint.CancelChildrenOf.Skip(earlier).Except(Unwinding.Bodies.SelectMany(body => body.Steps));
        Store(Unwinding with { Bodies = [.. Unwinding.Bodies, new(context.Id, context.NodeId, [.. steps])] });
    }

    /// <summary>Cancels an execution, its descendants and the runs that they wait for, innermost first. Clean-ups continue.</summary>
    internal void Cancel(ActivityExecutionContext context)
    {
        if (context.State.CleanUp == CleanUpPhase.Owed)
            ((ICleansUp)context.Activity).OnCancelled(context);
        if (context.State.CleanUp == CleanUpPhase.Running)
        {
            Detach(context);
            Detached.Add(context);
            return;
        }

        foreach (var child in context.OrderedChildren)
            Cancel(child);
        if (context.IsCompleted || !Contexts.ContainsKey(context.Id))
            return;

        // After a restore, the journal data has only the subject, and must not replace that of the stored record.
        var hasRecord = context.Status == ActivityStatus.Faulted || context.WasResumed || context.Bookmarks.Any();
        if (hasRecord && context is { Subject: not null, JournalData.Count: 1 })
            context.JournalData.Clear();

        var started = context.Status != ActivityStatus.Pending;
        Pending.Remove(context.State.Sequence);
        context.SetStatus(ActivityStatus.Canceled);
        context.CompletedAt = Now;
        if (started)
        {
            AddLogEntry(context, "Canceled", payload: context.Exception is null ? null : context.JournalData);
            Checkpoint.Executions[context.Id] = context;
            Checkpoint.CancelChildrenOf.Add(context.Id);
            Checkpoint.ResolveIncidentsOf.Add(context.Id);
        }

        Forget(context);
    }

    internal void Forget(ActivityExecutionContext context)
    {
        Stops.Remove(context);
        Detached.Remove(context);
        Pending.Remove(context.State.Sequence);
        RemoveBookmarks(bookmark => bookmark.ActivityInstanceId == context.Id);
        if (HasCleanUpBelow(context.Id))
        {
            context.State.IsStop = false;
            Detach(context);
            return;
        }

        Contexts.Remove(context.Id);
        Changed.Remove(context);
        context.ParentActivityExecutionContext?.Children.Remove(context);
        Checkpoint.DeletePart(PartKeys.Context(context.Id));
        foreach (var block in context.Blocks.Values)
            Checkpoint.DeletePart(block.Key);
        if (context.ParentActivityExecutionContext is { State.IsDetached: true, IsCompleted: true } scope)
            Forget(scope);
    }

    private static void Detach(ActivityExecutionContext context)
    {
        context.State.IsDetached = true;
        context.MarkChanged();
        context.ParentActivityExecutionContext!.Children.Remove(context);
    }
}

/// <summary>An activity whose clean-up outlives a cancel.</summary>
internal interface ICleansUp
{
    Activity? CleanUp { get; }

    /// <summary>Ends the body, and schedules the clean-up.</summary>
    void OnCancelled(ActivityExecutionContext context);
}
