using System.CommandLine;
using Masterplan.Host.Commands;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;

namespace Masterplan.Host.Tests.Manual;

/// <summary>Operations declare whether they ask. Any other command asks if it has the option --yes.</summary>
internal static class ConfirmationReference
{
    private const string Yes = "`y`";
    private const string Name = "the cluster's name";

    private static readonly Dictionary<string, Prompt> Others = new(StringComparer.Ordinal)
    {
        ["run"] = new("before losses, which it lists", Yes),
        ["staged-upgrade"] = new("before losses, which it lists", Yes),
        ["selftest"] = new("always, with the price", Yes),
        ["forget"] = new("always, even without a terminal; `--json` needs `--yes`", Name),
        ["schedules run"] = new("always, with the plan", $"{Yes}, or {Name} if the workflow can reach a teardown"),
    };

    public static Markdown Generate()
    {
        var operations = Operation.All.Select(operation => (Command: operation.Command, Prompt: PromptOf(operation)));
        var others = PathsWithYes(RootCommandFactory.Create(), "")
            .Except(Operation.All.Select(operation => operation.Command))
            .Select(path => (Command: path, Prompt: (Prompt?)Others[path]));
        var rows =
            from one in operations.Concat(others)
            where one.Prompt is not null
            group one.Command by one.Prompt into commands
            select new[] { Markdown.Codes(commands), commands.Key.When, commands.Key.Answer };

        var page = new Markdown();
        page.Table(["command", "asks", "answer"], rows);
        return page;
    }

    private static Prompt? PromptOf(Operation operation) => operation switch
    {
        ApplyOperation => new("before losses; on Exoscale, before any change", Yes),
        { AsksWithPlan: true } => new("always, with the plan", Yes),
        { Consent: Consent.Plan } => new("before losses; on Exoscale, also before a new cluster or a change with warnings", Yes),
        { Consent: Consent.Losses } => new("before losses, which it lists", Yes),
        { Consent: Consent.LossesByName } => new("before losses, which it lists", Name),
        _ => null,
    };

    private static IEnumerable<string> PathsWithYes(Command command, string path)
    {
        var below = command.Subcommands.SelectMany(child => PathsWithYes(child, $"{path} {child.Name}".TrimStart()));
        return command.Options.Any(option => option.Name == "--yes") ? below.Prepend(path) : below;
    }

    private sealed record Prompt(string When, string Answer);
}
