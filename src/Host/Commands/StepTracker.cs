using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Host.Commands;

internal sealed class StepTracker(Func<string, string> nodeOf, string run, TimeProvider clock, DateTimeOffset? hostNow = null)
{
    private readonly TimeSpan _hostAhead = hostNow - clock.GetUtcNow() ?? TimeSpan.Zero;
    private readonly Lock _lock = new();
    private readonly Dictionary<string, StepState> _steps = new(StringComparer.Ordinal);

    public string Run { get; } = run;

    /// <summary>On the clock of the host, which dates the events. It may be shifted, or run on another machine.</summary>
    public DateTimeOffset Now => clock.GetUtcNow() + _hostAhead;

    public IReadOnlyList<(string Node, IReadOnlyList<StepState> Steps)> ByNode
    {
        get
        {
            lock (_lock)
                return [.. Nodes(_steps.Values).Select(node => (node.Key, (IReadOnlyList<StepState>)[.. node]))];
        }
    }

    /// <summary>The current step of each node that works. Nodes with errors come first.</summary>
    public IReadOnlyList<StepState> Active
    {
        get
        {
            lock (_lock)
                return [.. Nodes(_steps.Values.Where(step => step.EndedAt is null))
                    .OrderByDescending(node => node.Any(step => step.IsError)).Select(node => node.Last())];
        }
    }

    /// <summary>The steps that have succeeded after failed attempts.</summary>
    public IReadOnlyList<RetriedStep> Retried
    {
        get
        {
            lock (_lock)
            {
                var steps = _steps.Values.Where(step => step is { Status: "done", LastError: not null }).OrderBy(step => step.StartedAt);
                return [.. steps.Select(step => new RetriedStep(step.Step, step.Node, step.Attempts, step.LastError!))];
            }
        }
    }

    public int Done
    {
        get
        {
            lock (_lock)
                return _steps.Values.Count(step => step is { Status: "done", IsSkipped: false });
        }
    }

    /// <summary>Returns the step that an event changed, or null when there is nothing to show.</summary>
    public StepState? Take(RunEvent happened)
    {
        if (happened.RootInstanceId != Run || happened.ActivityInstanceId is not { } id || !RunStep.IsStep(happened.ActivityType ?? ""))
            return null;
        var key = $"{happened.InstanceId} {id}";
        lock (_lock)
        {
            if (!_steps.TryGetValue(key, out var step))
                _steps[key] = step = new()
                {
                    Node = Read(happened, Turn.NodeKey.Name) ?? nodeOf(happened.InstanceId),
                    Step = happened.DisplayName ?? happened.ActivityId ?? "",
                    StartedAt = happened.Timestamp,
                };
            if (Read(happened, Turn.NodeKey.Name) is null && Read(happened, Turn.ClusterKey.Name) is { } cluster)
                step.Node = RunStep.PlaceOf(cluster, nodeOf(happened.InstanceId));
            return Apply(step, happened) ? step : null;
        }
    }

    private static IEnumerable<IGrouping<string, StepState>> Nodes(IEnumerable<StepState> steps) =>
        steps.OrderBy(step => step.StartedAt).GroupBy(step => step.Node).OrderBy(node => node.Key.Length)
            .ThenBy(node => node.Key, StringComparer.Ordinal);

    private static bool Apply(StepState step, RunEvent happened)
    {
        var before = (step.Status, step.Message);
        step.Attempts = Read(happened, "Attempt") is { Length: > 0 } attempt && int.TryParse(attempt, out var number) ? number
            : step.Attempts;
        // The end of a step repeats the data of its last wait.
        step.NextIn = happened.EventName == "Completed" ? "" : Read(happened, "NextIn") ?? "";
        switch (happened.EventName)
        {
            case "Completed":
                (step.Status, step.Message, step.EndedAt) = ("done", "", happened.Timestamp);
                step.BadOutcome = Read(happened, StepVerdict.JournalKey);
                step.IsSkipped = Read(happened, DurableActivity.SkippedKey) is not null;
                break;
            case "Faulted":
                (step.Status, step.Message, step.IsError, step.EndedAt) = ("failed", happened.Message ?? step.Message, true,
                    happened.Timestamp);
                break;
            case "Canceled":
                (step.Status, step.EndedAt) = ("cancelled", happened.Timestamp);
                step.BadOutcome = Read(happened, StepVerdict.JournalKey);
                break;
            case "Started":
                (step.Status, step.EndedAt) = ("running", null);
                return true;
            case "Warning":
                return false;
            case "Resumed" or "Suspended":
                step.EndedAt = null;
                return false;
            default:
                step.Status = "waiting";
                step.IsError = Read(happened, "Error") is { Length: > 0 };
                step.LastError = Read(happened, "Error") ?? step.LastError;
                step.NeedsCommand = Read(happened, Progress.NeedsCommandKey) is not null;
                step.Message = Read(happened, "Error") ?? Read(happened, "Waiting") ?? step.Message;
                break;
        }

        return before != (step.Status, step.Message) || happened.EventName == "Attempt failed";
    }

    private static string? Read(RunEvent happened, string key) => happened.Data?.GetValueOrDefault(key)?.ToString();
}

internal sealed class StepState
{
    public required string Node { get; set; }

    public required string Step { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public int Attempts { get; set; } = 1;

    public string Status { get; set; } = "running";

    public string Message { get; set; } = "";

    public bool IsError { get; set; }

    public string? LastError { get; set; }

    public bool NeedsCommand { get; set; }

    public bool IsSkipped { get; set; }

    public string? BadOutcome { get; set; }

    public string NextIn { get; set; } = "";

    public DateTimeOffset? EndedAt { get; set; }

    public string Elapsed(DateTimeOffset now) => $"{Math.Max(0, ((EndedAt ?? now) - StartedAt).TotalSeconds):0.0} s";
}
