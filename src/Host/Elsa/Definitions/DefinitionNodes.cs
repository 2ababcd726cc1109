using Masterplan.Runtime.Definitions;

namespace Masterplan.Host.Elsa.Definitions;

internal static class DefinitionNodes
{
    public const string WorkflowType = "Elsa.Workflow";
    private static readonly string[] NoActivities = ["metadata", "customProperties", "connections", "variables"];

    /// <summary>An activity has an id and a type; an expression has only a type, a variable an id and a type name.</summary>
    public static bool IsActivity(JsonNode? node) =>
        node is JsonObject json && References.Text(json["id"]) is not null && References.Text(json["type"]) is not null;

    public static List<(string Port, JsonObject Activity, Action<JsonObject> Replace)> Children(JsonObject activity) =>
        [.. activity.Where(member => !NoActivities.Contains(member.Key)).ToList()
            .SelectMany(member => Below(member.Key, member.Value, replacement => activity[member.Key] = replacement))];

    /// <summary>The activity and all activities below it.</summary>
    public static IEnumerable<JsonObject> All(JsonNode? root)
    {
        if (root is not JsonObject activity)
            return [];
        return Children(activity).SelectMany(child => All(child.Activity)).Prepend(activity);
    }

    /// <summary>As the designer shows it.</summary>
    public static string NameOf(JsonObject activity) => StepNames.Of(activity);

    public static bool IsTrigger(JsonObject activity) => TriggerFlag.IsSet(activity);

    /// <summary>Null if the input is unset or computed.</summary>
    public static string? Literal(JsonNode? input)
    {
        var expression = (input as JsonObject)?["expression"] as JsonObject;
        return References.Text(expression?["type"]) == "Literal" ? expression!["value"]?.ToString() : null;
    }

    private static IEnumerable<(string Port, JsonObject Activity, Action<JsonObject> Replace)> Below(
        string port, JsonNode? node, Action<JsonObject> replace)
    {
        if (IsActivity(node))
            return [(port, (JsonObject)node!, replace)];
        return node switch
        {
            // The value of an input is data, even if it has an id and a type.
            JsonObject input when input["expression"] is JsonObject => [],
            JsonArray list => Enumerable.Range(0, list.Count)
                .SelectMany(index => Below(port, list[index], replacement => list[index] = replacement)),
            JsonObject json => json.ToList().SelectMany(member => Below(port, member.Value, replacement => json[member.Key] = replacement)),
            _ => [],
        };
    }
}

/// <summary>Adds members that Studio requires: the node id, flags, and the lists of containers.</summary>
internal static class ActivityCompletion
{
    public const string Workflow = "Workflow1";
    private static readonly string[] Maps = ["metadata", "customProperties"];
    private static readonly Dictionary<string, string[]> Lists = new(StringComparer.Ordinal)
    {
        ["Elsa.Flowchart"] = ["activities", "connections", "variables"],
        ["Elsa.Sequence"] = ["activities", "variables"],
    };

    public static JsonObject Complete(JsonObject activity, IActivityRegistry registry, string parent = Workflow)
    {
        var nodeId = $"{parent}:{References.Text(activity["id"])}";
        activity["nodeId"] = nodeId;
        if (References.Number(activity["version"]) is null)
            activity["version"] = registry.Find(References.Text(activity["type"]) ?? "")?.Version ?? 1;
        foreach (var map in Maps.Where(map => activity[map] is not JsonObject))
            activity[map] = new JsonObject();
        TriggerFlag.Normalize(activity);
        activity["customProperties"]!["runAsynchronously"] = References.IsTrue(activity["customProperties"]!["runAsynchronously"]);
        if (Lists.TryGetValue(References.Text(activity["type"]) ?? "", out var lists))
            foreach (var list in lists.Where(list => activity[list] is not JsonArray))
                activity[list] = new JsonArray();
        foreach (var (_, child, _) in DefinitionNodes.Children(activity))
            Complete(child, registry, nodeId);
        return activity;
    }
}
