using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Definitions;

/// <summary>Finds literals that .NET reads in a way that few people expect, such as 30 for thirty days.</summary>
internal static partial class AmbiguousDurations
{
    public static IEnumerable<DefinitionFault> In(WorkflowDrawing drawing, IReadOnlyDictionary<string, ActivityDescriptor> kinds) =>
        from expression in drawing.Expressions
        where expression.Type == "Literal" && (NamesDuration(expression.Node.Parent) || TakesDuration(expression.Node.Parent, kinds))
        let value = expression.Node["value"]!
        where WithoutUnit().IsMatch(References.Text(value) ?? "")
        select new DefinitionFault(ActivityPath.Of(value), $"The duration '{value}' has no unit. Write it as 90s, 1h30m or 2d.");

    private static bool NamesDuration(JsonNode? input) =>
        References.Text(StepTree.Member(input, "typeName"))?.Contains(nameof(TimeSpan), StringComparison.Ordinal) == true;

    /// <summary>Studio writes no type for an input that the step did not have before.</summary>
    private static bool TakesDuration(JsonNode? input, IReadOnlyDictionary<string, ActivityDescriptor> kinds) =>
        input?.Parent is JsonObject step
        && kinds.TryGetValue(References.Text(step["id"]) ?? "", out var kind)
        && kind.Inputs.FirstOrDefault(one => one.JsonName == input.GetPropertyName())?.Type is { } type
        && (Nullable.GetUnderlyingType(type) ?? type) == typeof(TimeSpan);

    [GeneratedRegex(@"\A\s*(?=.*[1-9])[0-9]+(:[0-9]+)?\s*\z")]
    private static partial Regex WithoutUnit();
}
