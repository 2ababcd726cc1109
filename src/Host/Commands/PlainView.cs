using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Host.Commands;

/// <summary>For logs. It prints a line when a step ends, an attempt fails, or a wait has become long.</summary>
internal sealed class PlainView(StepTracker steps, bool isVerbose = false) : ProgressView
{
    private const int LongCause = 200;

    private static readonly TimeSpan LongWait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>The last message that was printed for each unfinished step.</summary>
    private readonly Dictionary<StepState, (string Message, DateTimeOffset At)> _reported = [];
    private readonly Lock _lock = new();

    public override void Begin(bool resumed, string? cloud) =>
        Console.WriteLine($"run {steps.Run} {(resumed ? "continues" : "started")}{CloudName.Suffix(cloud)}");

    public override async Task ShowAsync(IAsyncEnumerable<RunEvent> events)
    {
        var clock = Surroundings.Current.Clock;
        await using var timer = clock.CreateTimer(_ => Print(LongWaits()), null, Period, Period);
        await foreach (var happened in events)
            Print(Take(happened));
    }

    public override void End(RunSummary summary)
    {
        foreach (var incident in summary.Incidents)
            Console.WriteLine($"incident at '{incident.DisplayName}': {incident.Message}");
        foreach (var retry in RetriedStep.Describe(steps.Retried))
            Console.WriteLine($"retried: {retry}");
        foreach (var warning in summary.Warnings)
            Console.WriteLine($"warning: {warning}");
        Console.WriteLine($"run {summary.Run} {summary.Status}{Effort(summary)}{CloudName.Suffix(summary.Cloud)}");
        if (summary.WebhookNote.Length > 0)
            Console.WriteLine(summary.WebhookNote);
        Console.WriteLine(summary.Next);
    }

    /// <summary>Returns the lines to print for an event. The same failure is repeated once a minute.</summary>
    public IReadOnlyList<string> Take(RunEvent happened)
    {
        if (steps.Take(happened) is not { } step)
            return [];
        if (step.EndedAt is not null)
            return step.IsSkipped && !isVerbose ? [] : [Line(step)];
        if (happened.EventName != "Attempt failed")
            return [];

        lock (_lock)
        {
            if (_reported.TryGetValue(step, out var last) && last.Message == step.Message && steps.Now - last.At < LongWait)
                return [];
            _reported[step] = (step.Message, steps.Now);
            return [Line(step)];
        }
    }

    /// <summary>Returns a line for each step that has waited long for something new, at most one a minute.</summary>
    public IReadOnlyList<string> LongWaits()
    {
        lock (_lock)
        {
            var lines = new List<string>();
            foreach (var step in steps.Active.Where(step => step is { Status: "waiting", IsError: false }))
            {
                var (message, at) = _reported.GetValueOrDefault(step, ("", step.StartedAt));
                if (step.Message == message || (steps.Now - at < LongWait && !step.NeedsCommand))
                    continue;
                _reported[step] = (step.Message, steps.Now);
                lines.Add(Line(step));
            }

            return lines;
        }
    }

    private static void Print(IReadOnlyList<string> lines)
    {
        foreach (var line in lines)
            Console.WriteLine(line);
    }

    /// <summary>The incident at the end of the output has the whole cause of a failure, so a long one is cut here.</summary>
    private static string MessageOf(StepState step)
    {
        var firstEnd = step.Message.IndexOf(". ", StringComparison.Ordinal);
        var isCut = step is { IsError: true, EndedAt: not null, Message.Length: > LongCause } && firstEnd > 0;
        return isCut ? $"{step.Message[..firstEnd]}. …" : step.Message;
    }

    private string Line(StepState step)
    {
        if (step.IsSkipped)
            return $"{step.Node}  {step.Step}  skipped";
        if (step.BadOutcome is { } outcome)
            return $"{step.Node}  {step.Step}  {outcome.ToLowerInvariant()}";

        var attempts = step.IsError && step.Attempts > 1 ? $", attempt {step.Attempts}" : "";
        var next = step.NextIn.Length > 0 ? $", next in {step.NextIn}" : "";
        var message = step.Message.Length > 0 ? $": {MessageOf(step)}" : "";
        var status = step is { IsError: true, EndedAt: null } ? "retrying" : step.Status;
        return $"{step.Node}  {step.Step}  {status} ({step.Elapsed(steps.Now)}{attempts}{next}){message}";
    }
}
