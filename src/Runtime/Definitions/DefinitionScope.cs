using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions.Expressions;

namespace Masterplan.Runtime.Definitions;

internal sealed class DefinitionScope(ExpressionChecker expressions)
{
    private readonly List<DefinitionFault> _faults = [];
    private readonly Dictionary<string, string> _ids = [];
    private readonly Stack<IReadOnlyCollection<Variable>> _variables = new();

    public IReadOnlyList<DefinitionFault> Faults => _faults;

    public List<StepWarning> IgnoredInputs { get; } = [];

    public IEnumerable<Variable> Variables => _variables.SelectMany(scope => scope);

    public IReadOnlyList<ArgumentDefinition> Inputs { get; set; } = [];

    public IReadOnlyList<ArgumentDefinition> Outputs { get; set; } = [];

    /// <summary>The definitions being read, from the outermost to this one.</summary>
    public IReadOnlyList<string> Using { get; set; } = [];

    public bool UsedRecordOutputs { get; set; }

    public void Fault(string path, string message, string? missingActivity = null) =>
        _faults.Add(new DefinitionFault(path, message) { MissingActivity = missingActivity });

    public void Enter(IReadOnlyCollection<Variable> variables) => _variables.Push(variables);

    public void Leave() => _variables.Pop();

    public void TakeId(string id, string path)
    {
        if (!_ids.TryAdd(id, path))
            Fault($"{path}.id", $"The id '{id}' is already used by {_ids[id]}. Ids are unique within a definition.");
    }

    public Variable? FindVariable(string id) =>
        Variables.FirstOrDefault(variable => variable.Id == id) ?? Variables.FirstOrDefault(variable => variable.Name == id);

    /// <summary>Reads <c>{"id","name"}</c>, given as an object or as text.</summary>
    public Variable? ReadVariable(JsonNode? node, string path)
    {
        var reference = References.Read(node);
        var found = reference is null ? null : FindVariable(reference.Id ?? reference.Name ?? "") ?? FindVariable(reference.Name ?? "");
        if (found is null)
            Fault(path, reference is null ? "A variable is missing here."
                : $"No variable '{reference.Name ?? reference.Id}' is declared in this scope.");
        return found;
    }

    /// <summary>Reads <c>{"type","value"}</c>.</summary>
    public Expression? ReadExpression(JsonNode? node, Type type, string path)
    {
        if (node is not JsonObject json || References.Text(json["type"]) is not { Length: > 0 } syntax)
        {
            Fault(path, "An expression needs the members 'type' and 'value'.");
            return null;
        }

        var value = json["value"];
        switch (syntax)
        {
            case "Literal":
                return ExpressionChecker.Literal(value, type, $"{path}.value", this);
            case "Object" or "Json":
                return ExpressionChecker.Object(value, type, $"{path}.value", this);
            case "Variable":
                return ReadVariable(value, $"{path}.value") is { } variable ? new Expression("Variable", variable) : null;
            case "Input":
                return ReadInput(value, $"{path}.value");
            case "JavaScript":
                return expressions.JavaScript(value, $"{path}.value", this);
            case "CSharp":
                CSharpExpression.Check(References.Text(value) ?? "", $"{path}.value", this);
                return new Expression(syntax, References.Text(value) ?? "");
            case "Liquid":
                return ExpressionChecker.Liquid(value, $"{path}.value", this);
            default:
                Fault(
                    $"{path}.type",
                    $"The expression type '{syntax}' is unknown. Known: Literal, Object, Variable, Input, JavaScript, CSharp, Liquid.");
                return null;
        }
    }

    public void CheckJavaScript(string script, string path) => expressions.JavaScript(JsonValue.Create(script), path, this);

    private Expression? ReadInput(JsonNode? value, string path)
    {
        var name = References.Read(value)?.Name ?? References.Text(value);
        if (Inputs.Any(input => input.Name == name))
            return new Expression("Input", name);
        Fault(path, $"The workflow declares no input '{name}'.");
        return null;
    }
}

/// <summary>The result of updating a definition that embeds another. <c>Faults</c> is empty if it was updated.</summary>
public sealed record ConsumerUpdate(string DefinitionId, IReadOnlyList<DefinitionFault> Faults);

/// <summary>The path is one such as <c>root.activities[2].text.expression.type</c>.</summary>
public sealed record DefinitionFault(string Path, string Message)
{
    /// <summary>Set by publishing, if the path leads into a step.</summary>
    public FaultyStep? Step { get; init; }

    /// <summary>The type of a user's own activity that this host has not loaded.</summary>
    internal string? MissingActivity { get; init; }

    public override string ToString() => Step is null ? $"{Path}: {Message}" : $"step '{Step.Name}' at {Path}: {Message}";
}

internal sealed record Reference(string? Id, string? Name);

public static class References
{
    public static string? Text(JsonNode? node) => node is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;

    public static bool IsTrue(JsonNode? node) => node is JsonValue value && value.TryGetValue<bool>(out var flag) && flag;

    public static int? Number(JsonNode? node) => node is JsonValue value && value.TryGetValue<int>(out var number) ? number : null;

    internal static Reference? Read(JsonNode? node)
    {
        if (Text(node) is { } text)
            return text.TrimStart().StartsWith('{') ? Read(Parse(text)) : new Reference(text, text);
        return node is JsonObject json ? new Reference(Text(json["id"]), Text(json["name"])) : null;
    }

    public static JsonObject? Parse(string text)
    {
        try
        {
            // Names and strings are decoded when they are first read, so a repeated name or broken Unicode would throw later.
            var json = JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject;
            _ = json?.ToJsonString();
            return json;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
