using System.CommandLine.Parsing;

namespace Masterplan.Host.Commands;

/// <summary>Names the command or option that a misspelt word probably means.</summary>
internal static class Suggestions
{
    public static IEnumerable<string> For(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var commands = command.Subcommands.Where(known => !known.Hidden).Select(known => known.Name);
        var inherited = parsed.RootCommandResult.Command.Options.Where(option => option.Recursive);
        var options = command.Options.Union(inherited).Where(option => !option.Hidden).Select(option => option.Name);

        // An unknown option before the cluster's name is taken for that name.
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        var unknownOptions = arguments.Select(token => token.Value).Concat(parsed.UnmatchedTokens).Where(word => word.StartsWith('-'));
        var ofCommand = parsed.UnmatchedTokens.Take(1).Where(word => !word.StartsWith('-')).Select(word => Line(word, commands));
        return ofCommand.Concat(unknownOptions.Select(word => Line(word.Split('=')[0], options))).OfType<string>();
    }

    private static string? Line(string word, IEnumerable<string> names) =>
        NearestName.Find(word, names) is { } nearest ? $"Did you mean '{nearest}' instead of '{word}'?" : null;
}
