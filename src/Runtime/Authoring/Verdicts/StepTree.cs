namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>Finds the steps and expressions in the JSON of a definition, which is the same on our runtime and on Elsa.</summary>
public static class StepTree
{
    private static readonly string[] NoContent = ["metadata", "customProperties", "connections", "variables"];

    /// <summary>A step has an id and a type. An expression has only a type, and a variable an id and a type name.</summary>
    public static bool IsStep(JsonNode? node) => IsString(Member(node, "id")) && IsString(Member(node, "type"));

    /// <summary>The step and all steps below it.</summary>
    public static IEnumerable<JsonObject> All(JsonNode? root) =>
        root is JsonObject step ? Children(step).SelectMany(All).Prepend(step) : [];

    /// <summary>The list is a copy, so callers may replace its steps.</summary>
    public static List<JsonObject> Children(JsonObject step) =>
        [.. Parts(step).Select(part => part.Node).Where(IsStep)];

    public static JsonNode? Member(JsonNode? node, string name) => (node as JsonObject)?[name];

    /// <summary>Elsa may write a list as an object with <c>$values</c>.</summary>
    public static IEnumerable<JsonObject> Items(JsonNode? list) =>
        ((Member(list, "$values") ?? list) as JsonArray ?? []).OfType<JsonObject>();

    /// <summary>The step's own expressions and its children, each with the name of the member that holds it.</summary>
    public static List<(string Member, JsonObject Node)> Parts(JsonObject step)
    {
        var parts = new List<(string, JsonObject)>();
        foreach (var (name, value) in step)
        {
            if (!NoContent.Contains(name))
                Collect(name, value);
        }

        return parts;

        void Collect(string member, JsonNode? node)
        {
            if (node is JsonObject part && (IsStep(part) || IsExpression(part)))
            {
                parts.Add((member, part));
                return;
            }

            var inner = (node as JsonObject)?.Select(field => field.Value) ?? node as JsonArray;
            foreach (var item in inner ?? [])
                Collect(member, item);
        }
    }

    /// <summary>Its value is data, even if that has an id and a type.</summary>
    private static bool IsExpression(JsonObject node) => node.ContainsKey("type") && node.ContainsKey("value");

    private static bool IsString(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String;
}
