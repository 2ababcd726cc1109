using Masterplan.Activities.Clusters.Records;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator;

/// <summary>Counts which kinds of event have struck during the runs of which operations.</summary>
internal sealed class Meetings
{
    private readonly Dictionary<(string Operation, string Event), int> _counts = [];

    /// <summary>
    /// The pairs that cannot meet: only a waiting upgrade asks for an approval, and these operations end it.
    /// A refused command counts as a meeting, so all other pairs can.
    /// </summary>
    private static IEnumerable<(string Operation, string Event)> RuledOut =>
        from operation in (string[])[WorkflowIds.Rollback, WorkflowIds.Teardown]
        from decision in (string[])["approve", "reject"]
        select (operation, decision);

    /// <summary>A pair that has met is possible, whatever the rule says.</summary>
    public int Possible =>
        (RunWatch.Watched.Count * EventKind.All.Count) - RuledOut.Except(_counts.Keys).Count();

    public int Met => _counts.Count;

    public void Add(IEnumerable<StoryLine> story)
    {
        var pairs =
            from line in story
            where line.IsEvent && EventKind.All.Any(kind => kind.Name == line.Kind)
            from operation in line.During.Intersect(RunWatch.Watched)
            select (operation, line.Kind);
        foreach (var pair in pairs)
            _counts[pair] = _counts.GetValueOrDefault(pair) + 1;
    }

    /// <summary>Every operation, with the kinds of event that have met it and how often.</summary>
    public Dictionary<string, Dictionary<string, int>> ByOperation() =>
        RunWatch.Watched.Order(StringComparer.Ordinal).ToDictionary(operation => operation, EventsOf);

    private Dictionary<string, int> EventsOf(string operation) => _counts
        .Where(count => count.Key.Operation == operation)
        .OrderBy(count => count.Key.Event, StringComparer.Ordinal)
        .ToDictionary(count => count.Key.Event, count => count.Value);
}
