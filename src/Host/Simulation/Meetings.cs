using Masterplan.Host.Simulation.Events;

namespace Masterplan.Host.Simulation;

/// <summary>Counts which kinds of event have struck during the runs of which operations.</summary>
internal sealed class Meetings
{
    private readonly Dictionary<(string Operation, string Event), int> _counts = [];

    public static int Possible => RunWatch.Watched.Count * EventKind.All.Count;

    public int Met => _counts.Count;

    public void Add(IEnumerable<StoryLine> story)
    {
        var pairs =
            from line in story
            where line.IsEvent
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
