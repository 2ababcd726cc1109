using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;

namespace Masterplan.Host.Commands;

internal static class WorkflowFileCommands
{
    private const string Subject = "The folder";

    private static readonly Argument<string> Folder = new("folder")
    {
        HelpName = "folder", Description = "The folder with the workflows' JSON files.",
    };

    private static readonly Option<bool> All =
        CommonOptions.Of<bool>("--all", null, "Also write the shipped workflows that have no edit.");

    private static readonly Option<bool> IsDry =
        CommonOptions.Of<bool>("--dry-run", null, "Show what would be published. Changes nothing.");

    private static readonly Option<bool> Overwrite = CommonOptions.Of<bool>(
        "--overwrite", null, "Also replace newer edits from Studio. They stay in the history.");

    private static readonly Option<bool> PruneFiles =
        CommonOptions.Of<bool>("--prune", null, "Delete the files whose workflows are not published.");

    private static readonly Option<bool> PruneWorkflows =
        CommonOptions.Of<bool>("--prune", null, "Delete your published workflows that have no file, with their versions.");

    public static Command Export() => new Command("export", "Write your published workflows to a folder.")
    {
        Folder, All, PruneFiles, CommonOptions.Server,
    }.Asking(ExportAsync);

    public static Command Check() => new Command("check", "Find the faults in a folder of workflows.")
    {
        Folder, CommonOptions.Server,
    }.Asking(CheckAsync);

    public static Command Apply() => new Command("apply", "Publish a folder of workflows: all, or none.")
    {
        Folder, IsDry, Overwrite, PruneWorkflows, CommonOptions.Server,
    }.Changing(ApplyAsync);

    private static async Task ExportAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var folder = new DirectoryInfo(parsed.GetValue(Folder)!);
        var existing = WorkflowFolder.Existing(folder, Subject);
        Writing(folder.Create);

        var workflows = await host.PostAsync<List<ExportedWorkflow>>("api/workflows/export", new { }, token);
        var lines = new List<WorkflowFileLine>();
        var names = new FileNames(existing.Values.Select(file => file.Name));
        foreach (var (id, json, isShipped, hasDraft, title) in workflows)
        {
            var stem = ReadableName.Of(id, title);
            if (hasDraft)
                Warn($"The draft of '{stem}' is not exported. Publish it first.");
            var old = existing.GetValueOrDefault(id);
            if (json is null || (isShipped && old is null && !parsed.GetValue(All)))
                continue;

            var name = old?.Name ?? names.Take(stem);
            var differs = old?.Json.Replace("\r\n", "\n") != json;
            lines.Add(new(id, name, WorkflowFileLine.ChangeOf(old is null, differs), []));
        }

        var texts = workflows.ToDictionary(one => one.Workflow, one => one.Json);
        foreach (var line in lines.Where(one => one.Change != WorkflowFileLine.Unchanged))
            Writing(() => File.WriteAllText(Path.Combine(folder.FullName, line.File), texts[line.Workflow]));
        foreach (var (id, file) in existing.Where(one => texts.GetValueOrDefault(one.Key) is null))
        {
            if (!parsed.GetValue(PruneFiles))
            {
                Warn($"{file.Name}: The workflow '{id}' is not published. Apply the file, or delete it with --prune.");
                continue;
            }

            Writing(() => WorkflowFolder.Delete(folder, file.Name));
            lines.Add(new(id, file.Name, WorkflowFileLine.Deleted, []));
        }

        Print(parsed, lines, "Wrote");
    }

    private static async Task CheckAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var lines = await SendAsync(host, new(Read(parsed), DryRun: true, Overwrite: true), token);
        parsed.Print(lines, () =>
        {
            lines.ForEach(PrintStops);
            Console.WriteLine($"No faults in {Plural.Of(lines.Count, "file")}.");
        });
    }

    private static async Task ApplyAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var request = new ApplyFilesRequest(Read(parsed), parsed.GetValue(IsDry), parsed.GetValue(Overwrite))
        {
            Prune = parsed.GetValue(PruneWorkflows),
            ListOthers = true,
        };
        var lines = await SendAsync(host, request, token);

        // Scripts take each line of the result for a file or a change.
        foreach (var other in lines.FindAll(line => line.Change == WorkflowFileLine.WithoutFile))
        {
            Warn($"The workflow '{other.Workflow}' has no file here, and stays published. Export it, or delete it with --prune.");
            lines.Remove(other);
        }

        Print(parsed, lines, request.DryRun ? "Would publish" : "Published");
    }

    private static IReadOnlyList<WorkflowFile> Read(ParseResult parsed) =>
        WorkflowFolder.Read(new(parsed.GetValue(Folder)!), Subject);

    private static async Task<List<WorkflowFileLine>> SendAsync(
        HostClient host, ApplyFilesRequest request, CancellationToken token)
    {
        var lines = await host.PostAsync<List<WorkflowFileLine>>("api/workflows/apply", request, token);
        foreach (var line in lines)
        {
            foreach (var warning in line.Warnings)
                Warn($"{line.File}: {warning}");
        }

        return lines;
    }

    private static void Print(ParseResult parsed, List<WorkflowFileLine> lines, string verb) =>
        parsed.Print(lines, () =>
        {
            var changed = lines.FindAll(line => line.Change != WorkflowFileLine.Unchanged);
            var rows = changed.Select(line => new[] { line.Workflow, line.File, line.Change });
            if (changed.Count > 0)
                Output.PrintTable(["WORKFLOW", "FILE", "CHANGE"], rows);
            changed.ForEach(PrintStops);
            var unchanged = lines.Count - changed.Count;
            var deleted = changed.Count(line => line.Change == WorkflowFileLine.Deleted);
            var deletions = deleted > 0 ? $"; {deleted} deleted" : "";
            Console.WriteLine($"{verb} {Plural.Of(changed.Count - deleted, "workflow")}; {unchanged} unchanged{deletions}.");
        });

    private static void PrintStops(WorkflowFileLine line)
    {
        foreach (var stop in line.Stops)
            Console.WriteLine(Printable.Line($"{line.File}: {stop}"));
    }

    private static void Warn(string text) => Console.Error.WriteLine($"masterplan: {Printable.Line(text)}");

    private static void Writing(Action write)
    {
        try
        {
            write();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException(Subject, "", $"It cannot be written: {exception.Message}");
        }
    }
}
