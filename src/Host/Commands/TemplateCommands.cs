using System.CommandLine.Completions;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Server.Elsa.Definitions;

namespace Masterplan.Host.Commands;

/// <summary>The templates are part of the program, so these commands need no data folder or server.</summary>
internal static class TemplateCommands
{
    private static readonly Argument<string> Template = new("template")
    {
        HelpName = "template", Description = "The template's id or name, such as deploy.",
        CompletionSources = { _ => Lines().Select(line => new CompletionItem(line.Template)) },
    };

    private static readonly Argument<string> Folder = new("folder")
    {
        HelpName = "folder", Description = "The folder with your workflows' files.",
    };

    public static Command List() => new Command("templates", "List the templates for workflows of your own.").Running(ListAsync);

    public static Command New() => new Command("new", "Write a template to a folder. Publishes nothing.")
    {
        Template, Folder,
    }.Running(WriteAsync);

    private static List<TemplateLine> Lines() =>
        [.. WorkflowTemplates.Read().Select(one => new TemplateLine($"{one["definitionId"]}", $"{one["name"]}", $"{one["description"]}"))];

    private static Task<int> ListAsync(ParseResult parsed, CancellationToken token)
    {
        var lines = Lines();
        parsed.Print(lines, () =>
        {
            Output.PrintTable(["TEMPLATE", "NAME"], lines.Select(line => new[] { line.Template, line.Name }));
            Console.WriteLine($"Write one to a folder with: {Hints.Line("workflows", "new", "TEMPLATE", "FOLDER")}");
        });
        return Task.FromResult(ExitCodes.Success);
    }

    private static async Task<int> WriteAsync(ParseResult parsed, CancellationToken token)
    {
        var folder = parsed.GetValue(Folder)!;
        var template = Find(parsed.GetValue(Template)!);
        var files = WorkflowTemplates.FilesOf(template.Template).ToDictionary(file => Path.Combine(folder, file.Name), file => file.Text);
        var taken = files.Keys
            .Where(Path.Exists)
            .Select(path => new ConfigurationFault(path, "It exists. Move it, or choose another folder."));
        if (taken.ToList() is [_, ..] faults)
            throw new ConfigurationException("The folder", faults);

        try
        {
            Directory.CreateDirectory(folder);
            foreach (var (path, text) in files)
                await File.WriteAllTextAsync(path, text, CancellationToken.None);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ConfigurationException("The folder", "", $"It cannot be written: {exception.Message}");
        }

        parsed.Print([new WrittenTemplate(template.Template, [.. files.Keys])], () =>
        {
            Console.WriteLine($"Wrote {string.Join(" and ", files.Keys)}.");
            Console.WriteLine($"Publish it with: {Hints.Line("workflows", "apply", $"{folder}")}");
        });
        return ExitCodes.Success;
    }

    private static TemplateLine Find(string name)
    {
        var lines = Lines();
        var known = string.Join(", ", lines.Select(line => line.Template));
        return lines.Find(line => line.Template == name || line.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            ?? throw new ConfigurationException($"The template '{name}'", "", $"It does not exist. Choose one of {known}.");
    }
}

internal sealed record TemplateLine(string Template, string Name, string Description);

internal sealed record WrittenTemplate(string Template, IReadOnlyList<string> Files);
