using System.CommandLine;
using System.Reflection;
using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Commands;
using Masterplan.Operations.Setup;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Surface;

/// <summary>Commands, options, exit codes, settings and metrics.</summary>
internal static partial class CommandSurface
{
    public static IEnumerable<string> Lines() => [.. Of(RootCommandFactory.Create(), "masterplan"), .. ExitCodeLines(), .. Names()];

    /// <summary>An option that becomes required loses its line "is optional".</summary>
    private static IEnumerable<string> Of(Command command, string path)
    {
        yield return $"command {path}";
        foreach (var (index, argument) in command.Arguments.Index())
        {
            yield return $"command {path}: argument {index + 1}";
            if (argument.Arity.MinimumNumberOfValues == 0)
                yield return $"command {path}: argument {index + 1} is optional";
        }

        foreach (var option in command.Options)
        {
            foreach (var name in option.Aliases.Prepend(option.Name))
                yield return $"command {path}: {name}{(option.Arity.MinimumNumberOfValues > 0 ? " VALUE" : "")}";
            if (option.Arity.Equals(ArgumentArity.ZeroOrOne) && option.ValueType == typeof(string))
                yield return $"command {path}: {option.Name} VALUE";
            if (!option.Required)
                yield return $"command {path}: {option.Name} is optional";
        }

        foreach (var line in command.Subcommands.Where(child => !child.Hidden).SelectMany(child => Of(child, $"{path} {child.Name}")))
            yield return line;
    }

    private static IEnumerable<string> ExitCodeLines()
    {
        var named = typeof(ExitCodes).GetFields().Select(field => $"exit-code {field.GetValue(null)}: {field.Name}");
        var faults = typeof(MasterplanException).Assembly.GetTypes().Append(typeof(DataFolderException))
            .Where(type => type.IsSubclassOf(typeof(MasterplanException)) && !type.IsAbstract);
        return named.Concat(faults.Select(type => $"exit-code {ExitCodes.Of(Create(type))}: {type.Name}"));
    }

    private static Exception Create(Type fault)
    {
        var constructor = fault.GetConstructors().First(one => one.GetParameters().All(IsSimple));
        var arguments = constructor.GetParameters().Select(parameter => parameter.ParameterType == typeof(string) ? "" : null);
        return (Exception)constructor.Invoke([.. arguments]);

        static bool IsSimple(ParameterInfo parameter) => !parameter.ParameterType.IsInterface;
    }

    /// <summary>The code composes the names of some settings, so the docs count too.</summary>
    private static IEnumerable<string> Names()
    {
        var code = Directory.GetFiles(Repository.PathOf("src"), "*.cs", SearchOption.AllDirectories)
            .Where(path => !path.Contains("/obj/", StringComparison.Ordinal)).Select(File.ReadAllText).ToList();
        var docs = File.ReadAllText(Repository.PathOf("docs", "reference", "settings.md"));
        var settings = code.Append(docs).SelectMany(text => Setting().Matches(text)).Select(match => $"setting {match.Value}");
        return settings.Concat(code.SelectMany(text => Metric().Matches(text)).Select(match => $"metric {match.Groups[1].Value}"));
    }

    [GeneratedRegex(@"\b(MASTERPLAN|EXOSCALE|EXO)(_[A-Z]+)+\b(?<!_FILE)")]
    private static partial Regex Setting();

    [GeneratedRegex("""Create\w*(?:Gauge|Counter|Histogram)(?:<\w+>)?\(\s*"(masterplan\.[a-z._]+)""")]
    private static partial Regex Metric();
}
