using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities;

/// <summary>Finds and describes the parts of a drawing that have no defined meaning.</summary>
internal sealed class FlowFaults(Flowchart flowchart)
{
    public IEnumerable<(string, string)> OfMergeModes() =>
        from step in flowchart.Activities
        where MergeModes.Declared(step) is null
        select (step.Id, $"The merge mode '{MergeModes.Written(step)}' is unknown. Use None, Stream, Merge, Converge, Race or Cascade.");

    public IEnumerable<(string, string)> OfLoops(FlowGraph graph)
    {
        foreach (var connection in graph.Backward.Where(connection => !graph.ClosesLoop(connection)))
            yield return (connection.Source, OfSecondEntry(connection));

        foreach (var loop in graph.Backward.GroupBy(connection => connection.Target).Where(loop => loop.Count() > 1))
            if (graph.Steps.LastOrDefault(step => ReturnsTwice(graph, step, loop)) is { } fork)
                yield return (fork, $"Several parallel branches of '{Name(fork)}' return to '{Name(loop.Key)}'. "
                    + "Each round would start several more. Join the branches, and return from the join.");
    }

    public string OfSecondEntry(Connection back) =>
        $"The connection from '{Name(back.Source)}' to '{Name(back.Target)}' closes a loop that can be entered at several steps. "
            + "Lead all ways into the loop to the same step.";

    public string OfStuckJoin(List<Connection> missing)
    {
        var branches = string.Join(", ", missing.Select(connection => $"'{Name(connection.Source)}' ({connection.SourcePort})"));
        return $"'{Name(missing[0].Target)}' waits for all its branches, but these can no longer arrive: {branches}. "
            + "Skip the step to continue after it, or cancel the run. "
            + "If a branch may be left out, use the mode Stream or Wait all active.";
    }

    private bool ReturnsTwice(FlowGraph graph, string step, IEnumerable<Connection> loop) => graph.Outbound(step).Any(first =>
    {
        bool IsTaken(Connection other) => IsAlwaysTaken(other) || (other.Source == step && other.SourcePort == first.SourcePort);

        var ways = graph.Walk([step], other => graph.IsForward(other) && IsTaken(other));
        var reached = ways.Select(way => way.Target).Append(step);
        return loop.Where(IsTaken).Select(back => back.Source).Intersect(reached).Count() > 1;
    });

    /// <summary>A step with other connected ports may choose one of them instead of Done.</summary>
    private bool IsAlwaysTaken(Connection connection) =>
        flowchart.Find(connection.Source) is FlowFork and IOffersOutcomes { OfferedOutcomes: not null }
            || flowchart.Connections.All(other => other.Source != connection.Source || other.SourcePort == "Done");

    private string Name(string id)
    {
        var step = flowchart.Find(id);
        return step.Metadata.GetValueOrDefault("displayText") as string ?? step.Name ?? id;
    }
}
