using System.Runtime.CompilerServices;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring.State;
using Spectre.Console;

namespace Masterplan.Host.Commands;

internal sealed class LiveView(StepTracker steps, TimeSpan? expected, bool isVerbose = false) : ProgressView
{
    private const int MostNodesAtEnd = 12;
    private static readonly TimeSpan Refresh = TimeSpan.FromMilliseconds(200);
    private readonly DateTimeOffset _began = steps.Now;

    public override void Begin(bool resumed, string? cloud) => AnsiConsole.MarkupLineInterpolated(
        $"[bold]run {Printable.Line(steps.Run)}[/] {(resumed ? "continues" : "started")}{CloudName.Suffix(cloud)}");

    public override Task ShowAsync(
        IAsyncEnumerable<RunEvent> events) => AnsiConsole.Live(Picture()).AutoClear(true).StartAsync(async live =>
    {
        await using var timer = new Timer(_ => live.UpdateTarget(Picture()), null, Refresh, Refresh);
        await foreach (var happened in events)
            steps.Take(happened);
    });

    public override void End(RunSummary summary)
    {
        var nodes = steps.ByNode;
        foreach (var (node, its) in nodes.Take(MostNodesAtEnd))
            AnsiConsole.MarkupLineInterpolated($"{Mark(its, summary)} {Printable.Line(node)}  [grey]{Words(its)}[/]");
        if (nodes.Count > MostNodesAtEnd)
            AnsiConsole.MarkupLineInterpolated($"[grey]… and {Plural.Of(nodes.Count - MostNodesAtEnd, "more node")}[/]");
        foreach (var incident in summary.Incidents)
            WriteLabelled($"[red]incident at '{incident.DisplayName}'[/]", incident.Message);
        foreach (var retry in RetriedStep.Describe(steps.Retried))
            WriteLabelled($"[grey]retried[/]", retry);
        foreach (var warning in summary.Warnings)
            WriteLabelled($"[yellow]warning[/]", warning);
        var status = Markup.Escape(Printable.Line(summary.Status));
        var colour = summary.Status == "succeeded" ? "green" : "yellow";
        var cloud = Markup.Escape(Printable.Line(CloudName.Suffix(summary.Cloud)));
        AnsiConsole.MarkupLine($"[{colour}]run {status}[/]{Effort(summary)}{cloud}");
        if (summary.WebhookNote.Length > 0)
            Console.WriteLine(summary.WebhookNote);
        Console.WriteLine(summary.Next);
    }

    /// <summary>The message bypasses Spectre, which would put line breaks into a command that is to be pasted.</summary>
    public static void WriteLabelled(FormattableString label, string message)
    {
        var values = label.GetArguments().Select(object? (value) => Printable.Line($"{value}"));
        AnsiConsole.MarkupInterpolated(FormattableStringFactory.Create(label.Format, [.. values]));
        Console.WriteLine(Console.IsOutputRedirected ? $": {message}" : $":\n{message}");
    }

    /// <summary>As many nodes as the terminal has room for.</summary>
    private Rows Picture()
    {
        var (active, room) = (steps.Active, Math.Max(3, AnsiConsole.Profile.Height - 4));
        var width = active.Select(step => step.Node.Length).DefaultIfEmpty(0).Max();
        var lines = new List<Text>();
        foreach (var step in active)
        {
            var attempts = step.IsError ? $", attempt {step.Attempts}" : "";
            List<Text> own = [Line($"  {step.Node.PadRight(width)}  {step.Step}  {step.Elapsed(steps.Now)}{attempts}",
                step.IsError ? Color.Yellow : Color.Default)];
            if (step.Message.Length > 0)
                own.AddRange(Wrapped(Printable.Line(step.Message.ReplaceLineEndings(" ")), width + 4)
                    .Select(line => Line(line, Color.Grey)));
            if (lines.Count + own.Count > room)
                break;
            lines.AddRange(own);
        }

        return new Rows(lines.Append(Line(Progress(steps.ByNode.Count, active.Count), Color.Grey)));
    }

    private string Progress(int nodes, int active)
    {
        var took = steps.Now - _began;
        var left = expected is { } usual && usual > took ? $", about {Math.Ceiling((usual - took).TotalSeconds):0} s left" : "";
        return $"  {Plural.Of(steps.Done, "step")} done, {active} of {Plural.Of(nodes, "node")} active, {took.TotalSeconds:0} s{left}";
    }

    private static IEnumerable<string> Wrapped(string text, int indent)
    {
        var (width, line) = (Math.Max(20, AnsiConsole.Profile.Width - indent - 1), "");
        foreach (var word in text.Split(' '))
        {
            if (line.Length > 0 && line.Length + word.Length >= width)
            {
                yield return new string(' ', indent) + line;
                line = "";
            }

            line += line.Length == 0 ? word : $" {word}";
        }

        yield return new string(' ', indent) + line;
    }

    /// <summary>A run can fail although all its steps are done.</summary>
    private static string Mark(IReadOnlyList<StepState> steps, RunSummary summary)
    {
        if (steps.Any(step => step.Status == "failed"))
            return "✗";
        return summary.Status != "failed" && steps.All(step => step.Status == "done") ? "✓" : "–";
    }

    private string Words(IReadOnlyList<StepState> its)
    {
        var skipped = its.Count(step => step.IsSkipped);
        var took = its.Max(step => step.EndedAt ?? steps.Now) - its.Min(step => step.StartedAt);
        var counts = Plural.Of(its.Count - skipped, "step");
        if (skipped > 0 && isVerbose)
            counts += $", {skipped} skipped";

        return $"{counts}, {took.TotalSeconds:0.0} s";
    }

    private static Text Line(string text, Color colour) => new(Printable.Line(text), colour);
}
