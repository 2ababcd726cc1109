using System.CommandLine.Parsing;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Host.Commands.Help;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

/// <summary>Names the command or option that a misspelt word probably means.</summary>
internal static class Suggestions
{
    /// <summary>The words of other tools. By its spelling, 'delete' would suggest 'undelete'.</summary>
    private static readonly Dictionary<string, string> Synonyms = new(StringComparer.Ordinal)
    {
        ["create"] = "bootstrap",
        ["delete"] = "teardown",
        ["destroy"] = "teardown",
        ["get"] = "status",
        ["list"] = "status",
        ["ls"] = "status",
    };

    /// <summary>The lines that answer a call with errors.</summary>
    public static IReadOnlyList<string> Refusal(ParseResult parsed)
    {
        var path = CommandExamples.PathOf(parsed.CommandResult.Command);
        var hint = path.Length == 0
            ? $"{Hints.Code("--help")} lists the commands."
            : $"{Hints.Code(["help", .. path.Split(' ')])} shows options and examples.";
        if (UnknownCommand(parsed) is { } unknown)
            return [$"masterplan: {unknown}", hint];

        var unknownOptions = UnknownOptions(parsed).ToList();
        var errors = parsed.Errors.Where(error => unknownOptions.Count == 0 || !FollowsFromUnknownOption(error));
        var faults = unknownOptions.Concat(errors.Select(error => error.Message));
        return [.. faults.Select(fault => $"masterplan: {fault}"), hint];
    }

    /// <summary>The words after an unknown command are no faults of their own.</summary>
    public static string? UnknownCommand(ParseResult parsed)
    {
        var known = parsed.CommandResult.Command.Subcommands.Where(command => !command.Hidden).Select(command => command.Name).ToList();
        if (known.Count == 0 || parsed.UnmatchedTokens is not [var word, ..] || word.StartsWith('-'))
            return null;

        var isAtRoot = parsed.CommandResult.Command == parsed.RootCommandResult.Command;
        var meant = isAtRoot && Synonyms.TryGetValue(word, out var synonym) ? synonym : NearestName.Find(word, known);
        return meant is null ? $"'{word}' is not a command." : $"'{word}' is not a command. Did you mean '{meant}'?";
    }

    /// <summary>Its value is left over, and the option that was meant may be missing.</summary>
    private static bool FollowsFromUnknownOption(ParseError error) =>
        error.SymbolResult is CommandResult or OptionResult { IdentifierToken: null };

    private static IEnumerable<string> UnknownOptions(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var inherited = parsed.RootCommandResult.Command.Options.Where(option => option.Recursive);
        var options = command.Options.Union(inherited).Where(option => !option.Hidden).Select(option => option.Name);

        // An unknown option before the cluster's name is taken for that name.
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        var verbatim = parsed.Tokens
            .SkipWhile(token => token.Type != TokenType.DoubleDash)
            .Select(token => token.Value);
        var unknownOptions = arguments
            .Select(token => token.Value)
            .Except(verbatim)
            .Concat(parsed.UnmatchedTokens)
            .Where(word => word is ['-', _, ..]);
        return unknownOptions.Select(word => Line(word.Split('=')[0], options));
    }

    private static string Line(string word, IEnumerable<string> names) => NearestName.Find(word, names) is { } nearest
        ? $"'{word}' is not an option. Did you mean '{nearest}'?"
        : $"'{word}' is not an option.";
}
