using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

/// <summary>Gives the commands in a message the name and the options with which this process was called.</summary>
internal sealed partial class CommandHints(CalledName name, Lazy<ParseResult> call) : Hints
{
    private const string Data = "--data";
    private const string Server = "--server";
    private const string Cloud = "--cloud";

    /// <summary>Hints name these commands for somebody on the server's machine.</summary>
    private static readonly string[] OnTheServer = ["serve", "rehearsal", "keys"];

    public override string Rewrite(string text) => MayBeIn(text) ? Hint().Replace(text, Rewrite) : text;

    private string Rewrite(Match hint)
    {
        var arguments = hint.Groups["arguments"].Value;
        var words = arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (CommandOf(words) is not { } command)
            return hint.Groups["prose"].Success ? hint.Value : $"{name}{arguments}";
        var options = Carried(command, words[0]).Where(option => !words.Contains(option.Name))
            .Select(option => $" {option.Name} {CalledName.Quote(option.Value)}");

        // The words after -- belong to the command on a node.
        var own = arguments.Split(" -- ")[0];
        return $"{name}{own}{string.Concat(options)}{arguments[own.Length..]}";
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

    private Command? CommandOf(string[] words)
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

    /// <summary>A command ends at a backtick, a parenthesis, a pipe, a second space or the punctuation of its sentence.</summary>
    [GeneratedRegex("""
        ( (?<=^|[\s`(]) \./ | (?<=`) | (?<=[:|]\ |[$<]\() (?<prose>) )
        masterplan (?<arguments> (\ [^\s`()|]* [^\s`()|.,;])+ )
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Hint();
}
