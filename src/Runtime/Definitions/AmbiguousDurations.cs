using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Definitions;

/// <summary>Finds literals that .NET reads in a way that few people expect, such as 30 for thirty days.</summary>
internal static partial class AmbiguousDurations
{
    public static IEnumerable<DefinitionFault> In(WorkflowDrawing drawing) =>
        from expression in drawing.Expressions
        where expression.Type == "Literal" && IsDuration(expression.Node.Parent)
        let value = expression.Node["value"]!
        where WithoutUnit().IsMatch(References.Text(value) ?? "")
        select new DefinitionFault(ActivityPath.Of(value), $"The duration '{value}' has no unit. Write it as 90s, 1h30m or 2d.");

    private static bool IsDuration(JsonNode? input) =>
        References.Text(StepTree.Member(input, "typeName"))?.Contains(nameof(TimeSpan), StringComparison.Ordinal) == true;

    [GeneratedRegex(@"\A\s*(?=.*[1-9])[0-9]+(:[0-9]+)?\s*\z")]
    private static partial Regex WithoutUnit();
}
