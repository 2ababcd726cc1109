using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions.Expressions;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Definitions;

/// <summary>
/// Finds variables that scripts, templates and references use, but nothing declares.
/// Elsa gives them no value, which may be intended. So only a name that resembles a declared one prevents publishing.
/// </summary>
internal sealed class UnknownVariables
{
    /// <summary>Loops and dispatching steps declare these for their children.</summary>
    public static readonly string[] Implicit =
        ["CurrentValue", "CurrentIndex", "CurrentNode", "CurrentCluster", "Item", "ChildInstanceId"];

    private readonly HashSet<string?> _created;
    private readonly List<string> _inputs;

    public UnknownVariables(WorkflowDrawing drawing)
    {
        var uses = drawing.Expressions
            .SelectMany(expression => UsesIn(expression).Distinct(), (expression, use) => (expression, use))
            .ToList();
        _created = [.. uses.Where(one => one.use.Access == VariableAccess.Write).Select(one => one.use.Name)];
        _inputs = [.. NamesIn(drawing.Document["inputs"]), RuntimeJson.RequestInput];
        foreach (var (expression, use) in uses.Where(one => one.use.Name is not null))
            Check(expression, use.Name!, use.Access);
    }

    public List<DefinitionFault> Faults { get; } = [];

    public List<StepWarning> Warnings { get; } = [];

    private static IEnumerable<VariableUse> UsesIn(DrawnExpression expression)
    {
        var (syntax, value) = (expression.Type, expression.Node["value"]);
        var text = References.Text(value) ?? Values.JsonOf(value);
        var isScriptStep = expression.Step.Type == "Elsa.RunJavaScript";
        if (syntax == "JavaScript" || (syntax == "Literal" && isScriptStep))
            return ScriptSyntax.VariablesOf(text);

        var names = syntax switch
        {
            "Liquid" => LiquidTemplate.VariablesOf(text),
            "Literal" or "Object" or "Json" => ValueReference.In(text).Where(one => one.Source == "variable").Select(one => one.Name),
            _ => [],
        };
        return names.Select(name => new VariableUse(name, VariableAccess.Read));
    }

    private static IEnumerable<string> NamesIn(JsonNode? list) =>
        (list as JsonArray ?? []).OfType<JsonObject>().Select(one => $"{one["name"]}");

    private static IEnumerable<string> DeclaredBy(DrawnStep step) => step.Expressions
        .Where(expression => expression.Input == "defaultItemInputKey")
        .Select(key => $"{key.Node["value"]}")
        .Concat(NamesIn(step.Node["variables"]));

    /// <summary>The names differ in case, in one letter, or in the order of two letters.</summary>
    private static bool Resemble(string used, string declared)
    {
        ReadOnlySpan<char> one = used.ToLowerInvariant(), other = declared.ToLowerInvariant();
        var common = one.CommonPrefixLength(other);
        one = one[common..];
        other = other[common..];
        while (!one.IsEmpty && other.EndsWith(one[^1]))
        {
            one = one[..^1];
            other = other[..^1];
        }

        var areSwapped = one is [var a, var b] && other is [var c, var d] && (a, b) == (d, c);
        return declared.Length > 2 && (areSwapped || Math.Max(one.Length, other.Length) <= 1);
    }

    private void Check(DrawnExpression expression, string name, VariableAccess access)
    {
        var step = expression.Step;
        var declared = step.Containers.Prepend(step).SelectMany(DeclaredBy).ToList();
        declared.AddRange(NamesIn(step.Drawing.Document["variables"]));
        var known = declared.Concat(Implicit).Concat(_created.OfType<string>());
        if (access == VariableAccess.Function)
            known = known.Concat(_inputs).Select(JavaScriptGlobals.Pascal);

        var similar = declared.Find(other => Resemble(name, other));
        var isRight = access == VariableAccess.Write ? similar is null || declared.Contains(name) : known.Contains(name);
        if (isRight)
            return;

        var remedy = similar is null ? "Declare it, or correct its name." : $"Did you mean '{similar}'?";
        var message = $"The step '{step.Name}' uses the variable '{name}', which is not declared in its scope. {remedy}";
        if (access == VariableAccess.Read && similar is not null && !_created.Contains(null))
            Faults.Add(new(ActivityPath.Of(expression.Node["value"]!), message));
        else
            Warnings.Add(new(step.Id, message));
    }
}
