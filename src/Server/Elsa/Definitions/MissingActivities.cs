using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>Studio cannot show activities of unknown types. A placeholder keeps their JSON until Studio saves.</summary>
internal static class MissingActivities
{
    private const string TypeName = "Elsa.NotFoundActivity";
    private const string Original = "originalActivityJson";

    public static JsonObject Hide(JsonObject activity)
    {
        var type = (string?)activity["type"];
        return new JsonObject
        {
            ["id"] = activity["id"]?.DeepClone(),
            ["nodeId"] = activity["nodeId"]?.DeepClone(),
            ["type"] = TypeName,
            ["version"] = 1,
            ["missingTypeName"] = type,
            ["missingTypeVersion"] = activity["version"]?.DeepClone(),
            [Original] = activity.ToJsonString(ElsaJson.Options),
            ["customProperties"] = new JsonObject { ["canStartWorkflow"] = false, ["runAsynchronously"] = false },
            ["metadata"] = Metadata(activity, type),
        };
    }

    public static JsonObject Restore(JsonObject activity)
    {
        if (References.Text(activity["type"]) != TypeName || References.Text(activity[Original]) is not { } json
            || References.Parse(json) is not { } original)
            return activity;
        if (activity["metadata"]?["designer"] is { } designer)
        {
            if (original["metadata"] is not JsonObject)
                original["metadata"] = new JsonObject();
            original["metadata"]!["designer"] = designer.DeepClone();
        }

        return original;
    }

    public static JsonNode Descriptor() => JsonNode.Parse($$"""
        {
          "typeName": "{{TypeName}}", "clrType": "{{TypeName}}", "namespace": "Elsa", "name": "NotFoundActivity", "version": 1,
          "category": "System", "displayName": "Not Found Activity", "kind": "Action", "runAsynchronously": false,
          "description": "Replaces an activity whose type this server does not have.", "inputs": [], "outputs": [], "ports": [],
          "customProperties": {}, "constructionProperties": {}, "isContainer": false, "isBrowsable": false, "isStart": false,
          "isTerminal": false
        }
        """)!;

    public static bool IsMissing(JsonObject activity, IActivityRegistry registry) =>
        References.Text(activity["type"]) is { } type && type != TypeName && registry.Find(type) is null;

    private static JsonObject Metadata(JsonObject activity, string? type)
    {
        var metadata = activity["metadata"] is JsonObject own ? (JsonObject)own.DeepClone() : [];
        metadata["displayText"] = $"Not found: {type}";
        return metadata;
    }
}
