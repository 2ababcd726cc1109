using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities;

internal sealed class FlowVisitor(
    Flowchart flowchart, ActivityExecutionContext context, FlowScope scope, FlowGraph graph, Action<Activity, bool> schedule)
{
    public void Leave(string activity, IReadOnlyCollection<string> outcomes)
    {
        foreach (var connection in graph.Outbound(activity))
            Visit(connection, outcomes.Contains(connection.SourcePort));
    }

    private void Visit(Connection connection, bool followed)
    {
        var round = scope.Visit(connection, followed);
        var target = flowchart.Find(connection.Target);
        if (graph.IsBackward(connection))
        {
            if (followed)
                GoBack(connection, target);
            return;
        }

        var mode = Mode(target);
        if (mode == FlowJoinMode.WaitAny)
            Race(target, round, followed);
        else
            Join(target, mode);
    }

    private void GoBack(Connection connection, Activity target)
    {
        if (!graph.IsValidLoop(connection))
            throw new InvalidOperationException(
                $"The connection {connection} goes back to an activity that is not on every path from the start. Connect it to "
                    + "one that is.");
        schedule(target, true);
    }

    private void Join(Activity target, FlowJoinMode mode)
    {
        var inbound = graph.ForwardInbound(target.Id);
        if (inbound.Any(connection => scope.Visits(connection) <= scope.Visits(target.Id)))
            return;
        var runs = mode == FlowJoinMode.WaitAll ? inbound.All(scope.LastFollowed) : inbound.Any(scope.LastFollowed);
        scope.Visit(target.Id);
        if (runs)
            schedule(target, false);
        else
            Leave(target.Id, []);
    }

    // The first connection that is taken triggers the join. Later ones of the same round are ignored.
    private void Race(Activity target, int round, bool followed)
    {
        if (round <= scope.Visits(target.Id))
            return;
        if (followed)
        {
            scope.Visit(target.Id);
            if (MergeMode(target) != "cascade")
                CancelLosers(target.Id);
            schedule(target, false);
        }
        else if (graph.ForwardInbound(target.Id).All(connection => scope.Visits(connection) >= round))
        {
            scope.Visit(target.Id);
            Leave(target.Id, []);
        }
    }

    private void CancelLosers(string join)
    {
        var ancestors = graph.Ancestors(join);
        foreach (var loser in context.Children.Where(child => ancestors.Contains(child.Activity.Id) && !child.IsCompleted).ToList())
        {
            context.WorkflowExecutionContext.Cancel(loser);
            Leave(loser.Activity.Id, []);
        }
    }

    private FlowJoinMode Mode(Activity target) => (target, MergeMode(target)) switch
    {
        (FlowJoin join, _) => (FlowJoinMode)(context.Evaluate(join.Mode.Expression, typeof(FlowJoinMode)) ?? FlowJoinMode.WaitAny),
        (_, "merge" or "converge") => FlowJoinMode.WaitAll,
        (_, "race" or "cascade") => FlowJoinMode.WaitAny,
        _ => FlowJoinMode.WaitAllActive,
    };

    /// <summary>In Elsa's token-based flowcharts, every activity can be a join.</summary>
    private static string? MergeMode(Activity target) =>
        target.CustomProperties.TryGetValue("mergeMode", out var mode) ? mode.ToString()?.ToLowerInvariant() : null;
}

public enum FlowJoinMode
{
    /// <summary>Waits until every incoming connection was taken.</summary>
    WaitAll,

    /// <summary>Waits until every incoming connection was taken or skipped.</summary>
    WaitAllActive,

    /// <summary>Continues with the first connection that is taken, and cancels the activities on the other paths.</summary>
    WaitAny,
}

[Activity("Elsa", "Branching", "Merge multiple branches into a single branch of execution.", DisplayName = "Join (flow)")]
public sealed class FlowJoin : CodeActivity, IRoutes
{
    [Input(UIHint = InputUIHints.DropDown, DefaultValue = FlowJoinMode.WaitAny)]
    public Input<FlowJoinMode> Mode { get; set; } = new(FlowJoinMode.WaitAny);
}
