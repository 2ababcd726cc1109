using System.CommandLine.Completions;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Workflows;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Spectre.Console;

namespace Masterplan.Host.Commands;

internal static class WorkflowsCommand
{
    private static readonly Argument<string> Id = new("workflow")
    {
        HelpName = "workflow", Description = "The workflow's id, such as cluster-upgrade.",
        CompletionSources = { _ => Release.OfProgram().Workflows.Select(workflow => new CompletionItem(workflow.Id)) },
    };

    public static Command Create() => new Command("workflows", "List shipped workflows; keep yours in Git.")
    {
        new Command("diff", "Show how your version of a workflow differs from the shipped one.") { Id, CommonOptions.Server }
            .Asking(DiffAsync),
        new Command("merge", "Publish your version with the release's changes, unless they conflict.") { Id, CommonOptions.Server }
            .Changing(MergeAsync),
        new Command("take", "Publish the shipped version. Yours stays in the history.") { Id, CommonOptions.Server }
            .Changing((host, parsed, token) => ChooseAsync(host, parsed, "shipped", token)),
        new Command("keep", "Keep your version. The notice returns when a release changes the workflow again.") { Id, CommonOptions.Server }
            .Asking((host, parsed, token) => ChooseAsync(host, parsed, "keep", token)),
        TemplateCommands.List(),
        TemplateCommands.New(),
        WorkflowFileCommands.Export(),
        WorkflowFileCommands.Check(),
        WorkflowFileCommands.Apply(),
        CommonOptions.Server,
    }.Asking(ListAsync);

    public static Task<IReadOnlyList<string>> UpdatesAsync(HostClient host, CancellationToken cancellationToken) =>
        host.GetAsync<IReadOnlyList<string>>("api/workflows/updates", cancellationToken);

    public static void WriteUpdates(TextWriter writer, IReadOnlyList<string> workflows)
    {
        foreach (var workflow in workflows)
        {
            writer.WriteLine($"{WorkflowLine.Notice(workflow)} Compare and choose: {Hints.Line("workflows", "diff", workflow)}");
            writer.WriteLine($"To combine both, unless they conflict: {Hints.Line("workflows", "merge", workflow)}");
        }
    }

    private static string PathOf(ParseResult parsed, string below) => $"api/workflows/{Uri.EscapeDataString(parsed.GetValue(Id)!)}/{below}";

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var lines = await host.GetAsync<IReadOnlyList<WorkflowLine>>("api/workflows", cancellationToken);
        parsed.Print(lines, () =>
        {
            var shown = lines
                .Where(line => line.Edit != WorkflowEdit.None || Operation.Find(line.Workflow) is not null)
                .ToList();
            Output.PrintTable(["WORKFLOW", "YOUR EDIT", "NEW VERSION"],
                shown.Select(line => new[] { line.Workflow, line.Edit.ToString().ToLowerInvariant(), line.IsOffered ? "offered" : "" }));
            Console.WriteLine($"{lines.Count - shown.Count} phases and checks have no edit. --json lists them too.");
            WriteUpdates(Console.Out, [.. lines.Where(line => line.IsOffered).Select(line => line.Workflow)]);
        });
    }

    private static async Task DiffAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var difference = await host.GetAsync<WorkflowDifference>(PathOf(parsed, "difference"), cancellationToken);
        parsed.Print([difference], () => Write(difference));
    }

    private static async Task ChooseAsync(HostClient host, ParseResult parsed, string choice, CancellationToken cancellationToken)
    {
        await host.PostAsync(PathOf(parsed, choice), new { }, cancellationToken);
        var line = (await host.GetAsync<WorkflowDifference>(PathOf(parsed, "difference"), cancellationToken)).Workflow;
        parsed.Print(line, $"Workflow '{line.Workflow}': {line.Situation}");
    }

    private static async Task MergeAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        await host.PostAsync(PathOf(parsed, "merge"), new { }, cancellationToken);
        var line = (await host.GetAsync<WorkflowDifference>(PathOf(parsed, "difference"), cancellationToken)).Workflow;
        parsed.Print(line, $"Workflow '{line.Workflow}' has all changes of this release. {line.Situation}");
    }

    private static void Write(WorkflowDifference difference)
    {
        var line = difference.Workflow;
        Console.WriteLine($"Workflow '{line.Workflow}': {line.Situation}");
        if (line.Edit == WorkflowEdit.None)
            return;
        if (difference.Parts.Count == 0)
            Console.WriteLine(WorkflowDifference.NoParts);
        else
            Console.WriteLine($"Your version {difference.YourVersion} and the shipped one: - is before a change, and + is after it.");

        foreach (var part in difference.Parts)
            Write(part);
        Console.WriteLine();
        foreach (var conflict in difference.Conflicts)
            Console.WriteLine(Printable.Line($"Conflict: {conflict.Title}: {conflict.Reason}"));
        if (difference.HasConflictingEdits)
            Console.WriteLine(WorkflowDifference.AboutConflicts);
        if (difference.CanMerge)
            Console.WriteLine($"Nothing conflicts. To publish the merged version: {Hints.Line("workflows", "merge", line.Workflow)}");
        Console.WriteLine($"To use the shipped version: {Hints.Line("workflows", "take", line.Workflow)}");
        if (line.IsOffered)
            Console.WriteLine($"To keep yours: {Hints.Line("workflows", "keep", line.Workflow)}");
    }

    private static void Write(PartDifference part)
    {
        Console.WriteLine();
        var legend = part.ChangedBy is null or "both" ? " (- shipped, + yours)" : "";
        Console.WriteLine($"{Printable.Line(part.Title)}, {part.Remark}{legend}");
        foreach (var (setting, yours, shipped) in part.Settings)
        {
            var (before, after) = part.IsOfRelease ? (yours, shipped) : (shipped, yours);
            if (before is not null)
                WriteSide('-', $"{setting}: {before}");
            if (after is not null)
                WriteSide('+', $"{setting}: {after}");
        }
    }

    private static void WriteSide(char sign, string text)
    {
        foreach (var line in text.ReplaceLineEndings("\n").Split('\n'))
        {
            var shown = $"{sign} {Printable.Line(line.Replace('\t', ' '))}";
            if (Console.IsOutputRedirected)
                Console.Write($"{shown}\n");
            else
                AnsiConsole.Write(new Text($"{shown}\n", new Style(sign == '-' ? Color.Red : Color.Green)));
        }
    }
}
