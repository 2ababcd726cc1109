namespace Masterplan.Runtime.Definitions;

/// <summary>Finds literals that .NET reads in a way that few people expect, such as 30 for thirty days.</summary>
internal static partial class AmbiguousDurations
{
    public static IEnumerable<DefinitionFault> In(JsonNode? node) => node switch
    {
        JsonObject input when IsDuration(input) => Of(input),
        JsonObject fields => fields.SelectMany(field => In(field.Value)),
        JsonArray items => items.SelectMany(In),
        _ => [],
    };

    private static bool IsDuration(JsonObject input) =>
        References.Text(input["typeName"])?.Contains(nameof(TimeSpan), StringComparison.Ordinal) == true;

    private static IEnumerable<DefinitionFault> Of(JsonObject input)
    {
        if (input["expression"] is not JsonObject expression || References.Text(expression["type"]) != "Literal")
            yield break;
        if (References.Text(expression["value"]) is not { } text || !WithoutUnit().IsMatch(text))
            yield break;

        var path = expression["value"]!.GetPath().TrimStart('$', '.');
        yield return new(path, $"The duration '{text}' has no unit. Write it as 90s, 1h30m or 2d.");
    }

    [GeneratedRegex(@"\A\s*(?=.*[1-9])[0-9]+(:[0-9]+)?\s*\z")]
    private static partial Regex WithoutUnit();
}
