using System.ComponentModel;
using System.Text.Json.Serialization;
using Masterplan.Activities.Claims;
using Masterplan.Activities.Gates;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Runbooks;

/// <summary>Stored runs refer to the ids of these steps, so they must stay.</summary>
[Browsable(false)]
[Activity("Masterplan", "Nodes", "Runs the body of 'For each node' for one node, between its safeguards.",
    DisplayName = "Node's turn")]
public sealed class NodeTurn : Activity, IComposite, ICatchesFaults, IUnplanned
{
    internal const string IsGoneKey = "IsGone";

    /// <summary>Elsa's Break sets it.</summary>
    private const string IsBreakingKey = "IsBreaking";

    private readonly AcquireDisruptionLock _lock = new()
    {
        Id = "Lock",
        Purpose = new("work on each node"),
        Deadline = new(TimeSpan.FromHours(12)),
    };

    private readonly DrainNode _drain = new()
    {
        Id = "Drain",
        Node = new(""),
        Deadline = new(TimeSpan.FromHours(1)),
    };

    private readonly BeginNodeTurn _begin = new() { Id = "Begin" };
    private readonly WaitForNodeReturn _return = new() { Id = "Return", Node = new("") };
    private readonly PassGate _gate = new() { Id = "Gate" };
    private readonly UncordonNode _uncordon = new() { Id = "Uncordon", Node = new(""), OnlyOwn = true };

    [JsonIgnore]
    public IEnumerable<IActivity> Steps => [_lock, _begin, _drain, _return, _gate, _uncordon];

    bool IComposite.Supplies(IActivity step, string input) => false;

    ValueTask IComposite.ScheduleAsync(ActivityExecutionContext context) => ExecuteAsync(context);

    bool ICatchesFaults.Catches(ActivityExecutionContext context, ActivityExecutionContext child)
    {
        var owner = context.ParentActivityExecutionContext!;
        var isBody = child.Activity == ((ForEachNode)owner.Activity).Body;
        return isBody && NodeLoop.Of(owner)!.MayFail.Contains(context.GetProperty<string>(Turn.NodeKey)!);
    }

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var owner = context.ParentActivityExecutionContext!;
        var loop = NodeLoop.Of(owner) ?? throw new StepInputException("Only 'For each node' runs this step.");
        context.SetProperty(Turn.NodeKey, loop.Starting[0]);
        (loop with { Starting = loop.Starting[1..] }).Store(owner);
        return ContinueAsync(context, loop.OnlyReads ? ((ForEachNode)owner.Activity).Body : _lock);
    }

    private static Variable CurrentNode(ActivityExecutionContext context)
    {
        var variable = new Variable("CurrentNode", context.GetProperty<string>(Turn.NodeKey), null);
#if ELSA
        (variable.Id, variable.StorageDriverType) = (context.Id, typeof(WorkflowInstanceStorageDriver));
#endif
        return variable;
    }

    private static ValueTask EndAsync(ActivityExecutionContext context)
    {
        var node = context.GetProperty<string>(Turn.NodeKey)!;
        var claim = new NodeClaim(context.WorkflowExecutionContext.Id, node);
        if (!ReadingTurn.Surrounds(context))
            claim.End(context.GetRequiredService<ClaimBook>(), Turn.ClusterOf(context)!);

        return context.CompleteActivityAsync();
    }

    private ValueTask OnStepCompletedAsync(ActivityCompletedContext completed)
    {
        var context = completed.TargetContext;
        var owner = context.ParentActivityExecutionContext!;
        var loop = NodeLoop.Of(owner)!;
        if (context.GetProperty<bool>(IsBreakingKey))
            (loop with { Batches = [] }).Store(owner);

        var body = ((ForEachNode)owner.Activity).Body;
        if (completed.ChildContext.Activity == body)
            NodeResult.Store(context, context.GetProperty<string>(Turn.NodeKey)!, completed.ChildContext.GetFailure());
        if (loop.OnlyReads)
            return EndAsync(context);

        IActivity?[] order = loop.Drains
            ? [_lock, _begin, _drain, body, _return, _gate, _uncordon]
            : [_lock, _begin, body, _return, _gate];
        var next = order.OfType<IActivity>()
            .SkipWhile(step => step != completed.ChildContext.Activity)
            .ElementAtOrDefault(1);
        return ContinueAsync(context, next);
    }

    private ValueTask ContinueAsync(ActivityExecutionContext context, IActivity? next)
    {
        if (next is null || context.GetProperty<bool>(IsGoneKey))
            return EndAsync(context);

        return context.ScheduleActivityAsync(next, OnStepCompletedAsync, variables: [CurrentNode(context)]);
    }
}
