using System.CommandLine.Parsing;
using Masterplan.Host.Commands.Help;

namespace Masterplan.Host.Commands;

/// <summary>Names the command or option that a misspelt word probably means.</summary>
internal static class Suggestions
{
    /// <summary>The lines that answer a call with errors.</summary>
    public static IReadOnlyList<string> Refusal(ParseResult parsed)
    {
        var path = CommandExamples.PathOf(parsed.CommandResult.Command);
        var hint = path.Length == 0 ? "`masterplan --help` lists the commands." : $"`masterplan help {path}` shows options and examples.";
        if (UnknownCommand(parsed) is { } unknown)
            return [$"masterplan: {unknown}", hint];
        return [.. parsed.Errors.Select(error => $"masterplan: {error.Message}"), .. For(parsed), hint];
    }

    /// <summary>The words after an unknown command are no faults of their own.</summary>
    public static string? UnknownCommand(ParseResult parsed)
    {
        var known = parsed.CommandResult.Command.Subcommands.Where(command => !command.Hidden).Select(command => command.Name).ToList();
        if (known.Count == 0 || parsed.UnmatchedTokens is not [var word, ..] || word.StartsWith('-'))
            return null;
        return $"'{word}' is not a command." + (NearestName.Find(word, known) is { } nearest ? $" Did you mean '{nearest}'?" : "");
    }

    private static IEnumerable<string> For(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var inherited = parsed.RootCommandResult.Command.Options.Where(option => option.Recursive);
        var options = command.Options.Union(inherited).Where(option => !option.Hidden).Select(option => option.Name);

        // An unknown option before the cluster's name is taken for that name.
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        var unknownOptions = arguments.Select(token => token.Value).Concat(parsed.UnmatchedTokens).Where(word => word.StartsWith('-'));
        return unknownOptions.Select(word => Line(word.Split('=')[0], options)).OfType<string>();
    }

    private static string? Line(string word, IEnumerable<string> names) =>
        NearestName.Find(word, names) is { } nearest ? $"Did you mean '{nearest}' instead of '{word}'?" : null;
}
