using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities;

/// <summary>The progress of a flowchart as releases up to 0.4.0 store it.</summary>
internal sealed record FlowCounters(
    Dictionary<string, int> ActivitiesVisitCount,
    Dictionary<string, int> ConnectionVisitCount,
    Dictionary<string, bool> ConnectionLastVisitFollowed)
{
    public const string Key = "FlowScope";

    /// <summary>
    /// The counts do not identify rounds, because each round of a loop has counted its exits.
    /// But the last visit of a connection is that of the current round if no active step leads to it.
    /// </summary>
    public FlowState ToState(Flowchart flowchart, ActivityExecutionContext context, FlowGraph graph, string current)
    {
        var state = new FlowState();
        var tokens = context.Children.Select(child => child.Activity.Id).Append(current).Select(step => new FlowToken(step, [])).ToList();
        foreach (var region in graph.Joins.Values)
        {
            var ahead = tokens.SelectMany(token => state.WaysAhead(token, region, graph)).ToList();
            if (!region.Inbound.Exists(ahead.Contains))
                continue;
            var arrived = region.Inbound.Except(ahead).Where(WasTaken).ToList();
            var passed = region.Steps.Except(ahead.Select(connection => connection.Source));
            var mode = MergeModes.Of(flowchart.Find(region.Join), context);
            var hasOneRound = !graph.Walk([region.Origin], _ => true).Exists(region.BeginsRound);
            var hasWinner = mode is MergeMode.Race or MergeMode.Cascade && hasOneRound && region.Inbound.Exists(WasTaken);
            state.Joins.Add(new()
            {
                Token = new(region.Join, []),
                Mode = mode,
                Arrived = [.. arrived.Select(connection => connection.ToString())],
                IsClosed = hasWinner || (mode != MergeMode.Merge && arrived.Exists(WasUsed)),
                IsBypassed = passed.Any(step => flowchart.Bypasses([.. graph.Outbound(step).Where(WasTaken)], region, graph)),
            });
        }

        return state;
    }

    private bool WasTaken(Connection connection) => ConnectionLastVisitFollowed.GetValueOrDefault(connection.ToString());

    private bool WasUsed(Connection connection) =>
        ConnectionVisitCount.GetValueOrDefault(connection.ToString()) <= ActivitiesVisitCount.GetValueOrDefault(connection.Target);
}
