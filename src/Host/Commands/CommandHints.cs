using System.CommandLine.Parsing;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

/// <summary>Gives a proposed command the name and the options with which this process was called.</summary>
internal sealed class CommandHints(CalledName name, Lazy<ParseResult> call) : Hints
{
    private const string Data = "--data";
    private const string Server = "--server";
    private const string Cloud = "--cloud";

    /// <summary>Hints name these commands for somebody on the server's machine.</summary>
    private static readonly string[] OnTheServer = ["serve", "rehearsal", "keys"];

    /// <summary>JSON and the texts of a server are read on other machines, so they get neither this path nor these options.</summary>
    public override string LineOf(Hint hint)
    {
        if (call.Value.CommandResult.Command.Name == "serve" || call.Value.GetResult(CommonOptions.Json) is { Implicit: false })
            return hint.Line;

        // The words after -- belong to the command on a node.
        var own = hint.Arguments.TakeWhile(word => word != "--").ToList();
        var carried = CommandOf(own) is { } command ? Carried(command, own[0]) : [];
        var options = carried.Where(option => !own.Contains(option.Name)).SelectMany(option => new[] { option.Name, option.Value });
        return Hint.Join([.. name.Words, .. own, .. options, .. hint.Arguments.Skip(own.Count)]);
    }

    /// <summary>The options of this call without which the pasted command would work on other clusters.</summary>
    private IEnumerable<(string Name, string Value)> Carried(Command command, string verb)
    {
        if (Given(Server) is { } server)
        {
            if (Takes(command, Server) && !OnTheServer.Contains(verb))
                yield return (Server, server);
            yield break;
        }

        if (Given(Data) is { } data)
            yield return (Data, Path.GetFullPath(data));
        if (Given(Cloud) is { } cloud && Takes(command, Cloud))
            yield return (Cloud, cloud);
    }

    private Command? CommandOf(List<string> words)
    {
        Command? found = null;
        foreach (var word in words)
        {
            var parent = found ?? call.Value.RootCommandResult.Command;
            if (parent.Subcommands.FirstOrDefault(command => command.Name == word) is not { } next)
                break;
            found = next;
        }

        return found;
    }

    private string? Given(string option)
    {
        for (SymbolResult? level = call.Value.CommandResult; level is CommandResult command; level = level.Parent)
        {
            var result = command.Children.OfType<OptionResult>().FirstOrDefault(child => child.Option.Name == option);
            if (result?.Tokens is [{ Value.Length: > 0 } token])
                return token.Value;
        }

        return null;
    }

    private static bool Takes(Command command, string option) => command.Options.Any(known => known.Name == option);
}
