using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Ssh;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>
/// Puts values into the command of a container. The kubelet replaces $(NAME) and $$ in it once,
/// and a shell may then read the result.
/// </summary>
internal sealed partial class ContainerCommand(Func<ValueReference, string> valueOf, Func<string, string> paste)
{
    /// <summary>Puts a value into the container's environment, and returns its name. Without it, a script sets its own variables.</summary>
    public Func<string, string>? Export { get; init; }

    /// <summary>Entries such as NAME=${input:Name}, as they were written.</summary>
    public IReadOnlyList<string> Environment { get; init; } = [];

    public static string Escape(string value) => Dollar().Replace(value, _ => "$$");

    public List<string> Expand(List<string> words) =>
        [.. words.Select((word, index) => Expand(word, CodeArguments.KindAfter(words.Take(index))))];

    public string Expand(string word, CodeKind kind)
    {
        if (kind != CodeKind.None)
            word = KubeletVariable().Replace(word, use => WrittenValueOf(use.Groups[1].Value) ?? use.Value);
        if (kind == CodeKind.Shell && ValueReference.Alone(word) is null)
            return ExpandScript(word);

        return ValueReference.Replace(word, reference =>
        {
            var value = valueOf(reference);
            if (kind != CodeKind.None)
                CodeArguments.DemandPlain(reference, value);

            // A dollar sign before the value must not escape it.
            var text = paste(value);
            var dollars = reference.Before.Length - reference.Before.TrimEnd('$').Length;
            return int.IsOddInteger(dollars) && text is ['$' or '(', ..] ? $"${text}" : text;
        });
    }

    private string? WrittenValueOf(string name)
    {
        var entry = Environment.LastOrDefault(one => one.StartsWith($"{name}=", StringComparison.Ordinal));
        return entry is not null && ValueReference.In(entry).Any() ? entry[(name.Length + 1)..] : null;
    }

    private string ExpandScript(string script)
    {
        if (Export is not null)
            return ShellScript.Expand(script, valueOf, Export, paste);

        // An ordinary value keeps the manifest's bytes, because other bytes would restart existing pods.
        if (ValueReference.In(script).Select(valueOf).All(ConfigText.IsWord))
            return ValueReference.Replace(script, valueOf);

        var variables = new Dictionary<string, string>();
        var expanded = ShellScript.Expand(script, valueOf, value => StepValues.Export(variables, value), paste);
        var exports = variables.Select(one => $"export {one.Key}={Shell.Quote(one.Value)}; ");
        return paste(string.Concat(exports)) + expanded;
    }

    [GeneratedRegex(@"\$(?=[$(]|\z)")]
    private static partial Regex Dollar();

    [GeneratedRegex(@"\$\$|\$\((\w+)\)")]
    private static partial Regex KubeletVariable();
}
