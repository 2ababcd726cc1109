using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands.Help;

/// <summary>Answers <c>--help</c> with the overview, or with a command's options and examples.</summary>
internal sealed class HelpPages : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public static void AddTo(RootCommand root)
    {
        root.Options.OfType<HelpOption>().Single().Action = new HelpPages();

        var topic = new Argument<string[]>("command") { Description = "A command, and perhaps its subcommand." };
        var help = CommonOptions.Create("help", "List the commands, or show the options and examples of one.", topic);
        help.SetAction(parsed =>
        {
            var asked = root.Parse(parsed.GetValue(topic) ?? []);
            return Suggestions.UnknownCommand(asked) is { } error
                ? throw new CommandException(error, ExitCodes.BadInput)
                : new HelpPages().Invoke(asked);
        });
        root.Subcommands.Add(help);

        var version = new Command("version", "Print the version of Masterplan.");
        version.SetAction(parsed =>
        {
            using var text = new StringWriter();
            root.Parse("--version").Invoke(new() { Output = text });
            parsed.Print(new { version = $"{text}".Trim() }, $"{text}".Trim());
        });
        root.Subcommands.Add(version);
    }

    public override int Invoke(ParseResult parseResult)
    {
        var (output, command) = (parseResult.InvocationConfiguration.Output, parseResult.CommandResult.Command);
        var program = CalledName.Current.ToString();
        if (command is RootCommand)
        {
            output.Write($"{CommandOverview.Text(command, program)}\n");
            return ExitCodes.Success;
        }

        new HelpAction().Invoke(parseResult);
        output.WriteLine("Examples:");
        foreach (var example in CommandExamples.Of(command))
            output.WriteLine($"  {program} {example}");
        return ExitCodes.Success;
    }
}
