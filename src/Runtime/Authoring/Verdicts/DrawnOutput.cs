#if ELSA
using System.Text.RegularExpressions;
#endif

namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>An output of a step, and the later steps that read it.</summary>
internal sealed class DrawnOutput
{
    private const string Quote = "[\"'`]";

    private readonly DrawnStep _step;
    private readonly string _name;

    /// <summary>The id of a variable, or the name of a workflow's output.</summary>
    private readonly string? _target;

    public DrawnOutput(DrawnStep step, string name)
    {
        (_step, _name) = (step, name);
        _target = TargetOf(step.Argument(name));

        Variable = step.Containers
            .Select(container => container.Node["variables"])
            .Append(step.Node.Root["variables"])
            .SelectMany(DrawnStep.Items)
            .Where(variable => $"{variable["id"]}" == _target || $"{variable["name"]}" == _target)
            .Select(variable => $"{variable["name"]}")
            .FirstOrDefault();
    }

    /// <summary>The name of the variable that gets the output, if any.</summary>
    public string? Variable { get; }

    /// <summary>The workflow ends by handing the output to its caller.</summary>
    public bool IsReturned =>
        DrawnStep.Items(_step.Node.Root["outputs"]).Any(output => $"{output["name"]}" == _target)
        && _step.Later(endsAt: _ => false).All(later => later.Type == "Elsa.End");

    /// <summary>The names of the inputs that read the output, before another step overwrites it.</summary>
    public IEnumerable<string> Readings()
    {
        var direct = _step.Later(endsAt: _ => false)
            .SelectMany(later => later.Expressions)
            .Where(expression => ReadsOutput($"{expression.Value}"));
        var stored = _step.Later(endsAt: Overwrites)
            .SelectMany(later => later.Expressions)
            .Where(expression => ReadsVariable(expression.Type, expression.Value));

        return direct.Concat(stored).Select(expression => expression.Input);
    }

    private static string? TargetOf(JsonNode? output) =>
        DrawnStep.Member(DrawnStep.Member(output, "memoryReference"), "id")?.ToString();

    private static bool Has(string text, params string[] patterns) =>
        Regex.IsMatch(text, string.Join('|', patterns), RegexOptions.IgnoreCase);

    private bool Overwrites(DrawnStep other) => other.Node.Any(member =>
        TargetOf(member.Value) == _target && DrawnStep.Member(member.Value, "expression") is null);

    private bool ReadsVariable(string type, JsonNode value)
    {
        if (Variable is null)
            return false;

        var text = $"{value}";
        var name = Regex.Escape(Variable);
        if (type == "Variable")
            return Has(text, $"(^|\"(id|name)\":\\s*\")({name}|{Regex.Escape(_target!)})(\"|$)");

        return Has(
            text,
            $@"\bvariables\??\.{name}\b",
            $@"\b(variables\[|getVariable\s*\()\s*{Quote}{name}{Quote}",
            $@"\bget{name}\s*\(",
            $@"\b{name}\b[^{{}}]*}}\s*=\s*variables\b",
            $@"\$\{{variable:{name}}}");
    }

    private bool ReadsOutput(string text)
    {
        if (text.Contains("getLastResult", StringComparison.Ordinal) && _name == "Result")
            return true;
        if (!text.Contains("From", StringComparison.Ordinal))
            return false;

        var name = $"{_step.Node["name"] ?? _step.Id}";
        var step = $"{Quote}({Regex.Escape(_step.Id)}|{Regex.Escape(name)}){Quote}";
        var word = Regex.Escape(string.Concat(name.Split(' ', '_', '-')));
        var byDefault = _name == "Result" ? @"|\)" : "";
        return Has(
            text,
            $@"\bgetOutputFrom\s*\(\s*{step}\s*(,\s*{Quote}{_name}{Quote}{byDefault})",
            $@"\bget{_name}From{word}\b");
    }
}
