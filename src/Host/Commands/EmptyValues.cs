using System.CommandLine.Parsing;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Host.Commands;

/// <summary>An unset shell variable must not count as an option that was left out, whose default may be "all".</summary>
internal static class EmptyValues
{
    /// <summary>These select nothing to change: free text, filters, a webhook, faults, and a remote command.</summary>
    private static readonly string[] Allowed = ["--reason", "--search", "--cluster", "--status", "--webhook", "--faults", "command"];

    public static void Refuse(CommandResult command)
    {
        foreach (var child in command.Children)
        {
            var isEmpty = child.Tokens.Any(token => string.IsNullOrWhiteSpace(token.Value));
            switch (child)
            {
                case CommandResult subcommand:
                    Refuse(subcommand);
                    break;
                case OptionResult { Option.Name: var name } when isEmpty && !Allowed.Contains(name):
                    throw new ConfigurationException($"The option {name}", "", "It is empty. Give it a value.");
                case ArgumentResult { Argument.Name: var name } when isEmpty && !Allowed.Contains(name):
                    throw new ConfigurationException($"The argument <{name}>", "", "It is empty. Give it a value.");
            }
        }
    }
}
