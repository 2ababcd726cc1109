namespace Masterplan.Activities.Workflows.Steps;

/// <summary>The drain that a turn of this run owes its node, and the pods that may stay there.</summary>
internal sealed record OwedDrain(string Run, string Node, bool IsForGood, string Staying)
{
    /// <summary>
    /// The draining turns around a step, from the innermost, each with the activity that keeps its progress.
    /// The last one may be that of a calling workflow.
    /// </summary>
    public static IEnumerable<(OwedDrain Drain, ActivityExecutionContext Keeper)> Around(ActivityExecutionContext context, string run)
    {
        foreach (var turn in Turn.Around(context))
        {
            var isForGood = turn.Get(Turn.DrainsForGoodKey);
            if (isForGood || turn.Get(Turn.DrainsKey))
                yield return (new(run, turn.Get(Turn.NodeKey)!, isForGood, StayingOf(turn) ?? ""), turn);
        }

        if (context.TryGetWorkflowInput<string>(Turn.DrainInput, out var text) && Parse(text) is { } calling)
        {
            var root = RootOf(context);
            yield return (calling with { Staying = StayingOf(root) ?? calling.Staying }, root);
        }
    }

    /// <summary>The turn may have the name as it was typed, such as worker-1.</summary>
    public bool IsOf(string cluster, string node) => Node == node || $"{cluster}-{Node}" == node;

    public override string ToString() => string.Join('|', Run, Node, IsForGood, Staying);

    private static OwedDrain? Parse(string? text) => text?.Split('|') is [var run, var node, var forGood, var staying]
        ? new(run, node, forGood == bool.TrueString, staying)
        : null;

    private static string? StayingOf(ActivityExecutionContext keeper) => keeper.Get(Turn.StayingKey);

    private static ActivityExecutionContext RootOf(ActivityExecutionContext context) =>
        context.ParentActivityExecutionContext is { } parent ? RootOf(parent) : context;
}
