#if ELSA
using System.Text.RegularExpressions;
#endif

namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>An expression in an input of a step. It finds the names that are written out in its text.</summary>
public sealed partial class DrawnExpression(DrawnStep step, string input, JsonObject node)
{
    internal const string LastResultKey = "function:getLastResult";

    public DrawnStep Step => step;

    public string Input => input;

    public JsonObject Node => node;

    public string Type { get; } = $"{node["type"]}";

    public bool IsJavaScript => Type == "JavaScript" || input == "script";

    /// <summary>Without the comments of a script.</summary>
    internal string Text => field ??= IsJavaScript || Type == "CSharp"
        ? StringOrComment().Replace($"{node["value"]}", "${text}")
        : $"{node["value"]}";

    /// <summary>The calls of <c>getOutputFrom</c>. The output is null if the script computes its name.</summary>
    public IEnumerable<(string Step, string? Output)> OutputCalls =>
        from call in OutputCall().Matches(Text)
        let output = call.Groups["default"].Success ? "Result" : call.Groups["output"].Value
        select (call.Groups["step"].Value, output.Length > 0 ? output : null);

    /// <summary>Whether it reads this input of the workflow.</summary>
    public bool ReadsInput(string name) => Type == "Input"
        ? NamesOf(ChosenVariable()).Append(Text).Contains(name)
        : ReadsInput(Text, IsJavaScript || Type is "CSharp" or "Liquid", name);

    /// <summary>For a script, or for a text with references.</summary>
    internal static bool ReadsInput(string text, bool isScript, string name)
    {
        if (!isScript)
            return text.Contains($"${{input:{name}}}", StringComparison.Ordinal);

        return InputUse().Matches(text).Any(use => use.Groups["name"].Value.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    internal IEnumerable<string> AssignedVariables => NamesOf(Assignment());

    internal static string VariableKey(string name) => $"variable:{name}";

    internal static string FunctionKey(string name) => $"function:{name}";

    internal static string OutputKey(string step, string? output) => $"output:{step}:{output}";

    /// <summary>The keys of the variables, functions and outputs that the expression reads.</summary>
    internal IEnumerable<string> Reads()
    {
        if (Type == "Variable")
            return NamesOf(ChosenVariable()).Append(Text).Select(VariableKey);

        var variables = NamesOf(VariableUse()).Select(VariableKey);
        var functions = NamesOf(Getter()).Select(FunctionKey);
        var outputs = OutputCalls.Select(call => OutputKey(call.Step, call.Output));
        return variables.Concat(functions).Concat(outputs);
    }

    [GeneratedRegex("""(?<text>\\.|(?<quote>["'`])(\\.|[^\\])*?\k<quote>)|//[^\n]*|/\*.*?\*/""", RegexOptions.Singleline)]
    private static partial Regex StringOrComment();

    [GeneratedRegex(@"""(id|name)"":\s*""(?<name>[^""]*)""")]
    private static partial Regex ChosenVariable();

    [GeneratedRegex("""
        \bvariables\??\.(?<name>\w+(-\w+)+)
        | \bvariables\??\.(?<name>\w+)
        | \b(variables\[|getVariable\s*\()\s*(?<quote>["'`])(?<name>.*?)\k<quote>
        | \$\{variable:(?<name>[^}]*)\}
        | \{(?>[^\w{}]|(?<name>\w+))*\}\s*=\s*variables\b
        """, RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex VariableUse();

    [GeneratedRegex("""
        \b(input\[|getInput\s*\()\s*(?<quote>["'`])(?<name>.*?)\k<quote>
        | \binputs?\??\.(?<name>\w+)
        | \bget(?<name>\w+)\s*\(
        """, RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex InputUse();

    [GeneratedRegex(@"\b(?<name>get\w+)\s*\(", RegexOptions.IgnoreCase)]
    private static partial Regex Getter();

    [GeneratedRegex("""
        \bgetOutputFrom\s*\(\s*(?<quote>["'`])(?<step>((?!\k<quote>|\$\{).)*)\k<quote>\s*
        ((?<default>\)) | ,\s*["'`](?<output>\w+)["'`]\s*\) | ,)
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OutputCall();

    [GeneratedRegex("""
        \b(setVariable\s*\(|variables\[)\s*(?<quote>["'`])(?<name>.*?)\k<quote>\s*(,|\]\s*[|&?+]*=(?!=))
        | \bvariables\.(?<name>\w+)\s*([|&?+]*=(?!=)|\+\+|\.push\b)
        | \bset(?<name>\w+)\s*\(
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Assignment();

    private IEnumerable<string> NamesOf(Regex pattern) =>
        pattern.Matches(Text).SelectMany(match => match.Groups["name"].Captures).Select(name => name.Value);
}
