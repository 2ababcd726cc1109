using Masterplan.Host.Simulation;
using Masterplan.Host.Simulation.Events;

namespace Masterplan.Host.Commands;

/// <summary>The output of <c>simulate</c>. The lines of --json have the type event, note or violation, except for the last one.</summary>
internal sealed class SimulationReport(ParseResult parsed, int days, Func<int, string> replay)
{
    private const int LongestStory = 40;
    private readonly bool _isJson = parsed.GetValue(CommonOptions.Json);
    private readonly Meetings _meetings = new();
    private readonly List<int> _failed = [];

    /// <summary>A line may come from inside a simulated host, whose own output is dropped.</summary>
    private readonly ExecutionContext _command = ExecutionContext.Capture()!;

    private int _seeds;
    private int _events;

    public void Line(StoryLine line)
    {
        if (_isJson)
            ExecutionContext.Run(_command, _ => parsed.Print(JsonOf(line), ""), null);
    }

    public void Played(Outcome outcome)
    {
        (_seeds, _events) = (_seeds + 1, _events + outcome.Played.Count);
        _meetings.Add(outcome.Story);
        if (_isJson)
            return;
        var (history, plan) = (outcome.History, new ClusterPlan(outcome.History.Spec));
        var verdict = outcome.Violation is { } violation ? $"a promise is broken on day {history.DayOf(violation.Time)}. Shrinking…"
            : "all promises hold.";
        Console.WriteLine(
            $"Seed {history.Seed}: {plan.Masters.Count}+{plan.Workers.Count} nodes, {Plural.Of(outcome.Played.Count, "event")}: {verdict}");
    }

    public void Violated(Outcome whole, Outcome shrunk)
    {
        var (seed, violation) = (whole.History.Seed, shrunk.Violation!);
        _failed.Add(seed);
        var story = Shorten([.. shrunk.Story.Select(line => $"{line}")]);
        var json = new
        {
            type = "violation", seed, promise = violation.Promise.Id, text = violation.Promise.Text, violation.How,
            day = shrunk.History.DayOf(violation.Time), violation.Time, story, replay = replay(seed),
        };
        string[] lines =
        [
            "", $"Broken promise: {violation.Promise.Text}", "",
            $"The story, shrunk to {shrunk.Played.Count} of {Plural.Of(whole.Played.Count, "event")} (times in UTC):",
            .. story.Select(line => $"  {line}"), $"  day {json.day,3} {violation.Time:HH:mm}  {violation.How}", "",
            $"Replay it with: {json.replay}", "",
        ];
        parsed.Print([json], () => Array.ForEach(lines, Console.WriteLine));
    }

    /// <summary>Returns the exit code.</summary>
    public int End()
    {
        var pairs = _meetings.ByOperation();
        var json = new
        {
            seeds = _seeds, days, events = _events, violations = _failed.Count, failedSeeds = _failed,
            pairsMet = _meetings.Met, pairsPossible = Meetings.Possible, pairs,
        };
        parsed.Print([json], () =>
        {
            Console.WriteLine();
            Output.PrintTable(["OPERATION", "KINDS MET", "MEETINGS"], pairs.Where(pair => pair.Value.Count > 0)
                .Select(pair => new[] { pair.Key, $"{pair.Value.Count} of {EventKind.All.Count}", $"{pair.Value.Values.Sum()}" }));
            Console.WriteLine($"{_meetings.Met} of {Meetings.Possible} pairs of operation and event have met. --json lists them.");
            Console.WriteLine($"{Plural.Of(_seeds, "seed")} of {Plural.Of(days, "day")}, {Plural.Of(_events, "event")}, "
                + $"{Plural.Of(_failed.Count, "violation")}.");
        });
        return _failed.Count == 0 ? ExitCodes.Success : ExitCodes.Unexpected;
    }

    private static object JsonOf(StoryLine line) =>
        new { type = line.IsEvent ? "event" : "note", line.Seed, line.Day, line.Time, line.Kind, line.Text, line.During };

    private static List<string> Shorten(List<string> story) => story.Count <= LongestStory ? story
        : [.. story.Take(LongestStory / 2), $"… {story.Count - LongestStory} more lines …", .. story.TakeLast(LongestStory / 2)];
}
