using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Workflows;
using Masterplan.Simulator;
using Masterplan.Simulator.Aiming;
using Masterplan.Simulator.Events;

namespace Masterplan.Host.Commands;

/// <summary>
/// The output of <c>simulate</c>.
/// The lines of --json have the type event, note or violation, except for the last one.
/// </summary>
internal sealed class SimulationReport(ParseResult parsed, int days, Func<int, string> replay, bool isTerminal)
{
    private const int LongestStory = 40;
    private const string EraseLine = "\r\e[K";
    private readonly bool _isJson = parsed.GetValue(CommonOptions.Json);
    private readonly Meetings _meetings = new();
    private readonly List<int> _failed = [];

    /// <summary>A line may come from inside a simulated host, whose own output is dropped.</summary>
    private readonly ExecutionContext _command = ExecutionContext.Capture()!;

    private int _seeds;
    private int _events;
    private int _plans;

    public IReadOnlyCollection<WorkflowCount> Workflows { get; init; } = [];

    public bool HasPassed => _failed.Count == 0 && Workflows.All(count => count.Succeeded > 0);

    /// <summary>An aimed history is too short for a line of progress.</summary>
    public void AimedLine(StoryLine line)
    {
        if (_isJson)
            Line(line);
    }

    public void Aimed(Exercise exercise, Outcome outcome)
    {
        _events += outcome.Played.Count;
        if (_isJson)
            return;
        var counts = Workflows.IntersectBy(exercise.Workflows, count => count.Workflow);
        var isIdle = outcome.Violation is null && counts.Any(count => count.Succeeded == 0);
        var verdict = isIdle ? "a workflow had no successful run." : Verdict(outcome, shrinks: false);
        Console.WriteLine($"Aimed at {exercise.Name}, {Plural.Of(outcome.Played.Count, "event")}: {verdict}");
    }

    public void Line(StoryLine line) => ExecutionContext.Run(_command, _ => Show(line), null);

    public void ShowProgress(int seed, int day)
    {
        if (isTerminal && !_isJson)
            Console.Write($"{EraseLine}Seed {seed}: day {Math.Min(day, days)} of {days}…");
    }

    public void ClearProgress()
    {
        if (isTerminal && !_isJson)
            Console.Write(EraseLine);
    }

    public void Played(Outcome outcome, bool shrinks)
    {
        _seeds++;
        _events += outcome.Played.Count;
        _plans += outcome.ComparedPlans;
        _meetings.Add(outcome.Story);
        if (_isJson)
            return;
        var plan = new ClusterPlan(outcome.History.Spec);
        var nodes = $"{plan.Masters.Count}+{plan.Workers.Count} nodes";
        var events = Plural.Of(outcome.Played.Count, "event");
        Console.WriteLine($"Seed {outcome.History.Seed}: {nodes}, {events}: {Verdict(outcome, shrinks)}");
    }

    public void Violated(Outcome whole, Outcome shrunk)
    {
        var seed = whole.History.Seed;
        var violation = shrunk.Violation!;
        _failed.Add(seed);
        var day = shrunk.History.DayOf(violation.Time);
        var story = Shorten([.. shrunk.Story.Select(line => $"{line}")]);
        var json = new
        {
            type = "violation", seed, promise = violation.Promise.Id, text = violation.Promise.Text,
            violation.How, day, violation.Time, story, replay = replay(seed),
        };
        string[] lines =
        [
            "",
            $"Broken invariant: {violation.Promise.Text}",
            "",
            $"{Heading(whole, shrunk)} (times in UTC):",
            .. story.Select(line => $"  {line}"),
            $"  day {day,3} {violation.Time:HH:mm}  {violation.How}",
            "",
            $"Replay it with: {json.replay}",
            "",
        ];
        parsed.Print([json], () => Array.ForEach(lines, Console.WriteLine));
    }

    /// <summary>Returns the exit code.</summary>
    public int Interrupted(int seed)
    {
        Console.Error.WriteLine($"masterplan: interrupted in seed {seed}. Play it again with `{replay(seed)}`.");
        return ExitCodes.Interrupted;
    }

    /// <summary>Returns the exit code.</summary>
    public int End()
    {
        var json = new
        {
            seeds = _seeds, days, events = _events, violations = _failed.Count, failedSeeds = _failed,
            pairsMet = _meetings.Met, pairsPossible = _meetings.Possible, pairs = _meetings.ByOperation(),
            plansCompared = _plans, workflows = Workflows.Select(JsonOf), passed = HasPassed,
        };
        parsed.Print([json], PrintSummary);
        return HasPassed ? ExitCodes.Success : ExitCodes.Unexpected;
    }

    private void Show(StoryLine line)
    {
        if (_isJson)
            parsed.Print(JsonOf(line), "");
        ShowProgress(line.Seed, line.Day);
    }

    private void PrintSummary()
    {
        if (Workflows.Count > 0)
            PrintWorkflows();
        if (Workflows.Count > 0 && _seeds == 0)
            return;

        var rows = new List<string[]>();
        foreach (var (operation, kinds) in _meetings.ByOperation().Where(pair => pair.Value.Count > 0))
        {
            var meetings = kinds.Values.Sum();
            rows.Add([operation, $"{kinds.Count} of {EventKind.All.Count}", $"{meetings}"]);
        }

        Console.WriteLine();
        if (rows.Count > 0)
            Output.PrintTable(["OPERATION", "KINDS MET", "MEETINGS"], rows);
        Console.WriteLine(
            $"{_meetings.Met} of {_meetings.Possible} pairs of operation and event have met. --json lists them.");
        Console.WriteLine($"Plans that were compared with their runs: {_plans}.");
        var played = $"{Plural.Of(_seeds, "seed")} of {Plural.Of(days, "day")}";
        Console.WriteLine($"{played}, {Plural.Of(_events, "event")}, {Plural.Of(_failed.Count, "violation")}.");
    }

    private void PrintWorkflows()
    {
        var rows = Workflows.Select(count =>
            new[] { count.Workflow, $"{count.Ran}", $"{count.Succeeded}", $"{count.Struck.Count}" });
        Console.WriteLine();
        Output.PrintTable(["WORKFLOW", "RAN", "SUCCEEDED", "STEPS STRUCK"], [.. rows]);
        foreach (var count in Workflows.Where(count => count is { Succeeded: > 0, Unreached.Count: > 0 } && _failed.Count == 0))
            Console.WriteLine(Printable.Line($"Not reached in '{count.Workflow}': {string.Join(", ", Unreached(count))}."));

        // After a violation, the others have not had their turn.
        var unproven =
            Workflows.Where(count => count.Succeeded == 0 && (count.Ran > 0 || _failed.Count == 0));
        foreach (var count in unproven)
        {
            var lack = count.Ran == 0 ? "ran" : "succeeded";
            Console.WriteLine($"Workflow '{count.Workflow}' never {lack}, so it does not pass.");
        }
    }

    private static object JsonOf(WorkflowCount count) =>
        new { count.Workflow, count.Ran, count.Succeeded, stepsStruck = count.Struck.Count, unreached = Unreached(count) };

    private static List<string> Unreached(WorkflowCount count) => count.Unreached.ConvertAll(step => DefinitionNodes.NameOf(step));

    private static string Verdict(Outcome outcome, bool shrinks)
    {
        if (outcome.Violation is not { } violation)
            return "all invariants hold.";
        var verdict = $"an invariant is broken on day {outcome.History.DayOf(violation.Time)}.";
        return shrinks ? $"{verdict} Shrinking…" : verdict;
    }

    private static string Heading(Outcome whole, Outcome shrunk)
    {
        if (shrunk.Played.Count == whole.Played.Count)
            return "The story";
        return $"The story, shrunk to {shrunk.Played.Count} of {Plural.Of(whole.Played.Count, "event")}";
    }

    private static object JsonOf(StoryLine line) => new
    {
        type = line.IsEvent ? "event" : "note",
        line.Seed, line.Day, line.Time, line.Kind, line.Text, line.During,
    };

    private static List<string> Shorten(List<string> story)
    {
        if (story.Count <= LongestStory)
            return story;
        var gap = $"… {story.Count - LongestStory} more lines …";
        return [.. story.Take(LongestStory / 2), gap, .. story.TakeLast(LongestStory / 2)];
    }
}
