using System.CommandLine.Completions;
using System.CommandLine.Parsing;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Processes;
using Masterplan.Runtime.Json;
using Spectre.Console;

namespace Masterplan.Host.Commands;

internal static class CommonOptions
{
    public const string ServerSetting = "MASTERPLAN_SERVER";

    public static Option<string?> Data { get; } = Of<string?>("--data", "DIR",
        "The data folder (default: MASTERPLAN_DATA, else masterplan below the user's data home).", isRecursive: true);

    public static Option<bool> Json { get; } = Of<bool>("--json", null, "Print one JSON object a line.", isRecursive: true);

    public static Option<double?> Speed { get; } =
        Of<double?>("--speed", "N", "Simulated cloud: simulated seconds a second (default 60).");

    public static Option<string?> Faults { get; } =
        Of<string?>("--faults", "NAMES", "Simulated cloud: faults to inject, comma-separated; 'none' ends all.");

    public static Option<int?> Seed { get; } = Of<int?>("--seed", "N", "Simulated cloud: the random seed of the faults (default 1).");

    public static Option<string?> Cloud { get; } = Of<string?>("--cloud", "CLOUD",
        "Where to work: 'rehearsal' or 'exoscale' (default: exoscale where its credentials are set).",
        only: [CloudChoice.Rehearsal, "exoscale"]);

    public static Option<string?> Account { get; } = Of<string?>("--account", "NAME",
        "Work on Exoscale with this account of the exo command line (exoscale.toml).", isRecursive: true);

    public static Option<bool> Yes { get; } = Of<bool>("--yes", null, "Accept all losses, and start without asking.");

    public static Option<bool> Verbose { get; } =
        Of<bool>("--verbose", null, "Show every line of the plan, and steps that had nothing to do.");

    public static Option<string?> Webhook { get; } =
        Of<string?>("--webhook", "URL", "Notify this http or https address when the run ends or needs attention.");

    public static Option<string?> Server { get; } = Of<string?>("--server", "URL",
        "Use this server instead of the data folder (default: MASTERPLAN_SERVER). MASTERPLAN_API_KEY holds one of its API keys.");

    public static Argument<string> Cluster { get; } = new("name")
    {
        HelpName = "name", Description = "The cluster's name.",
        CompletionSources = { context => CompletionCommand.Clusters(context.ParseResult).Select(name => new CompletionItem(name)) },
    };

    public static Argument<string> Node { get; } = new("node")
    {
        HelpName = "node", Description = "The node's name, as demo-master-1 or master-1.",
    };

    public static Command WithRehearsal(this Command command)
    {
        command.Options.Add(Server);
        command.Options.Add(Cloud);
        command.Options.Add(Speed);
        command.Options.Add(Faults);
        command.Options.Add(Seed);
        return command;
    }

    /// <summary>The help calls the value by its name.</summary>
    public static Option<T> Of<T>(string name, string? value, string description, Func<ArgumentResult, T>? standard = null,
        bool isRequired = false, bool isRecursive = false, params string[] only)
    {
        var option = new Option<T>(name)
        {
            HelpName = value, Description = description, DefaultValueFactory = standard, Required = isRequired, Recursive = isRecursive,
        };
        if (only.Length > 0)
            option.AcceptOnlyFromAmong(only);
        return option;
    }

    public static Option<int> Days(string description, int standard)
    {
        var option = Of("--days", "N", description, _ => standard);
        option.CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (DurationText.Count(text, TimeSpan.FromDays(1)) is { } days)
                return days;

            result.AddError($"--days: '{text}' is not a whole number of days. Write it as 14, 14d or 2w.");
            return standard;
        };
        return option;
    }

    public static Command Create(string name, string description, params IEnumerable<Symbol> more)
    {
        var command = new Command(name, description);
        foreach (var argument in more.OfType<Argument>())
            command.Arguments.Add(argument);
        foreach (var option in more.OfType<Option>())
            command.Options.Add(option);
        return command;
    }

    public static Command Running(this Command command, Func<ParseResult, CancellationToken, Task<int>> act)
    {
        command.SetAction(act);
        return command;
    }

    /// <summary>Opens the host for one answer.</summary>
    public static Command Asking(this Command command, Func<HostClient, ParseResult, CancellationToken, Task> act,
        bool writesFolder = false, CloudNeed cloud = CloudNeed.None) =>
        command.Running(async (parsed, cancellationToken) =>
        {
            await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, cloud, cancellationToken, writesFolder);
            await act(host, parsed, cancellationToken);
            return ExitCodes.Success;
        });

    /// <summary>For a change that the buckets get at once. Its generation is marked in the cloud.</summary>
    public static Command Changing(this Command command, Func<HostClient, ParseResult, CancellationToken, Task> act) =>
        command.Asking(act, cloud: CloudNeed.IfThere);

    /// <summary>Null for the data folder. --data overrides the setting, and commands without --server ignore it.</summary>
    public static string? ServerAddress(this ParseResult parsed)
    {
        if (parsed.GetValue(Server) is { } given)
            return given;

        var takesSetting = parsed.CommandResult.Command.Options.Contains(Server) && parsed.GetValue(Data) is null;
        return takesSetting ? Settings.ReadTrimmed(ServerSetting) : null;
    }

    public static DataFolder Folder(this ParseResult parsed)
    {
        Platform.RequireLinux(takesServer: parsed.CommandResult.Command.Options.Contains(Server));
        return new(DataFolder.Choose(parsed.GetValue(Data)));
    }

    public static string ClusterPath(this ParseResult parsed, string below) =>
        $"api/clusters/{Uri.EscapeDataString(parsed.GetValue(Cluster)!)}{below}";

    public static string NodePath(this ParseResult parsed, string below) =>
        parsed.ClusterPath($"/nodes/{Uri.EscapeDataString(parsed.GetValue(Node)!)}{below}");

    public static RehearsalStart Rehearsal(this ParseResult parsed) => new()
    {
        Speed = parsed.GetValue(Speed),
        Seed = parsed.GetValue(Seed),
        Faults = parsed.GetValue(Faults) switch
        {
            null => null,
            "none" or "" => [],
            var names => KnownFaults(names),
        },
    };

    private static string[] KnownFaults(string text)
    {
        var names = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        try
        {
            _ = new FaultPlan(names, 0);
            return names;
        }
        catch (ArgumentException unknown)
        {
            throw new CommandException(unknown.Message, ExitCodes.BadInput);
        }
    }
}

internal static class Output
{
    public static void Print(this ParseResult parsed, object json, string text) =>
        Console.WriteLine(parsed.GetValue(CommonOptions.Json) ? JsonSerializer.Serialize(json, JsonSerializerOptions.Web) : text);

    /// <summary>Prints an object a line for --json.</summary>
    public static void Print<T>(this ParseResult parsed, IReadOnlyList<T> items, Action print)
    {
        if (!parsed.GetValue(CommonOptions.Json))
            print();
        else
            foreach (var item in items)
                Console.WriteLine(JsonSerializer.Serialize(item, JsonSerializerOptions.Web));
    }

    public static void PrintTable(string[] columns, IEnumerable<string[]> rows)
    {
        var table = new TextTable(columns, [.. rows.Select(row => Array.ConvertAll(row, cell => Printable.Line(cell)))]);
        var lines = table.Lines();
        if (Console.IsOutputRedirected || lines.Max(line => line.Length) <= AnsiConsole.Profile.Width)
            lines.ForEach(Console.WriteLine);
        else
            AnsiConsole.Write(table.Wrapped());
    }
}
