using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Operations.Workflows;

internal static class DefinitionNodes
{
    public const string WorkflowType = "Elsa.Workflow";

    /// <summary>The activity and all activities below it.</summary>
    public static IEnumerable<JsonObject> All(JsonNode? root) => StepTree.All(root);

    /// <summary>As the designer shows it.</summary>
    public static string NameOf(JsonObject activity) => StepNames.Of(activity);

    public static bool IsTrigger(JsonObject activity) => TriggerFlag.IsSet(activity);

    /// <summary>Null if the input is unset or computed, as by a reference to an input, a variable or an output.</summary>
    public static string? Literal(JsonNode? input)
    {
        var expression = (input as JsonObject)?["expression"] as JsonObject;
        var text = References.Text(expression?["type"]) == "Literal" ? expression!["value"]?.ToString() : null;
        return text is null || ValueReference.In(text).Any(reference => !reference.IsSecret) ? null : text;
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
        foreach (var child in StepTree.Children(activity))
            Complete(child, registry, nodeId);
        return activity;
    }
}
