namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Inside a node's turn, steps work on that node and its cluster by default.</summary>
internal static class Turn
{
    /// <summary>Our runtime copies this property into the journal of every step below its owner.</summary>
    public static readonly StepProperty<string> NodeKey = new("ForNode");

    public static readonly StepProperty<string> ClusterKey = new("ForCluster");

    public static readonly StepProperty<string> ReasonKey = new("ForReason");

    /// <summary>The workflows that a turn calls, directly or not, get its node as this input.</summary>
    public const string CallerInput = "InTurnOf";

    /// <summary>They also get the <see cref="OwedDrain"/> of that turn.</summary>
    public const string DrainInput = "DrainOfTurn";

    /// <summary>The pods that the turn's last complete drain has left on purpose.</summary>
    public static readonly StepProperty<string> StayingKey = new("StayingPods");

    /// <summary>A turn that must hold the reboot lock has this property.</summary>
    public static readonly StepProperty<bool> RebootsKey = new("Reboots");

    /// <summary>A turn that must drain its node has one of these properties.</summary>
    public static readonly StepProperty<bool> DrainsKey = new("Drains");

    public static readonly StepProperty<bool> DrainsForGoodKey = new("DrainsForGood");

    public const string OfRunbook = "runbook";

    /// <summary>The turns of release 0.4.0 have no reason, and all belong to runbooks.</summary>
    public static string ReasonOf(ActivityExecutionContext context) => Find(context, ReasonKey) ?? OfRunbook;

    /// <summary>The node of the turn around this step, or around the call of its workflow.</summary>
    public static string? AroundOrCalling(ActivityExecutionContext context)
    {
        context.TryGetWorkflowInput<string>(CallerInput, out var calling);
        return NodeOf(context) ?? calling;
    }

    public static string? NodeOf(ActivityExecutionContext context) => Find(context, NodeKey);

    /// <summary>That of the innermost 'For each node' or 'For each cluster' around this step.</summary>
    public static string? ClusterOf(ActivityExecutionContext context)
    {
        if (context.ParentActivityExecutionContext is not { } owner)
            return null;

#if !ELSA
        if (NameLoop.NameFor(context) is { } cluster)
            return cluster;
#endif
        return owner.Get(ClusterKey) ?? ClusterOf(owner);
    }

    /// <summary>The turns around this step in its own workflow, from the innermost.</summary>
    public static IEnumerable<ActivityExecutionContext> Around(ActivityExecutionContext context)
    {
        for (var owner = context.ParentActivityExecutionContext; owner is not null; owner = owner.ParentActivityExecutionContext)
        {
            if (owner.Get(NodeKey) is not null)
                yield return owner;
        }
    }

    /// <summary>The turn may have the name as it was typed, such as worker-1.</summary>
    public static bool IsOf(ActivityExecutionContext turn, string cluster, string node) =>
        turn.Get(NodeKey) is var typed && (typed == node || $"{cluster}-{typed}" == node);

    private static string? Find(ActivityExecutionContext context, StepProperty<string> key)
    {
        if (context.ParentActivityExecutionContext is not { } owner)
            return null;

        return owner.Get(key) ?? Find(owner, key);
    }
}
