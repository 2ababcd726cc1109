using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>Replaces the references in a script with variables, whose content the shell does not parse.</summary>
internal static partial class ShellScript
{
    /// <param name="script">For a POSIX shell or bash.</param>
    /// <param name="valueOf">Looks up a reference.</param>
    /// <param name="export">Puts a value into the script's environment, and returns the variable's name.</param>
    /// <param name="paste">The text for a value in a place where the shell expands no variable.</param>
    public static string Expand(
        string script, Func<ValueReference, string> valueOf, Func<string, string> export, Func<string, string> paste)
    {
        var places = new ShellPlaces(script);
        return ValueReference.Replace(script, reference =>
        {
            var (value, place) = (valueOf(reference), places.At(reference.Start));
            if (place.IsEvaluated || IsNumber(reference))
                CodeArguments.DemandPlain(reference, value);
            if (place.Delimiter is { } delimiter)
                return paste(WithinDocument(reference, value, delimiter));

            var variable = "${" + export(value) + "}";
            return place.Quoting switch
            {
                Quoting.None => $"\"{variable}\"",
                Quoting.Apostrophes => $"'\"{variable}\"'",
                Quoting.Escapes => $"'\"{variable}\"$'",
                Quoting.Quotes when reference.Before.EndsWith('$') => $"\"\"{variable}",
                _ => variable,
            };
        });
    }

    /// <summary>bash evaluates such an operand, and runs the commands in a value like a[$(reboot)].</summary>
    private static bool IsNumber(ValueReference reference) =>
        BeforeNumber().IsMatch(reference.Before) || AfterNumber().IsMatch(reference.After);

    /// <summary>With the text around it, a part of the delimiter could become the whole.</summary>
    private static string WithinDocument(ValueReference reference, string value, string delimiter)
    {
        var lines = value.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.TrimEntries);
        if (!lines.Any(line => line.Length > 0 && delimiter.Contains(line, StringComparison.Ordinal)))
            return value;

        throw new StepInputException(
            $"The value of {reference} could end its here-document. Write <<{delimiter} without quotes.");
    }

    [GeneratedRegex("""(\s-(eq|ne|lt|le|gt|ge)\s+|\$(\{\w+)?\[|\$\{\w+(:\w*)?:)["']?\z""", RegexOptions.RightToLeft)]
    private static partial Regex BeforeNumber();

    [GeneratedRegex("""\A["']?(\s+-(eq|ne|lt|le|gt|ge)\s|\]=)""")]
    private static partial Regex AfterNumber();
}
