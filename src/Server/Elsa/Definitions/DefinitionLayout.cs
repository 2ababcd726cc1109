using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>Removes all that Studio changes when a step is moved, and nothing else, so that no edit passes as a move.</summary>
internal static class DefinitionLayout
{
    private static readonly string[] Bookkeeping =
        ["id", "version", "createdAt", "isLatest", "isPublished", "isReadonly", "isSystem", "toolVersion"];

    private static readonly string[] Declarations = ["variables", "inputs", "outputs"];

    public static JsonObject RemoveFrom(JsonObject model)
    {
        foreach (var member in Bookkeeping)
            model.Remove(member);
        foreach (var part in Declarations.SelectMany(list => Items(model[list])).Append(model["options"] as JsonObject).Append(model))
            RemoveNulls(part);
        if (model["root"] is JsonObject root)
            RemoveFromStep(root);
        return model;
    }

    private static void RemoveFromStep(JsonObject step)
    {
        RemoveNulls(step);
        (step["metadata"] as JsonObject)?.Remove("designer");
        foreach (var child in StepTree.Children(step))
            RemoveFromStep(child);
        if (References.Text(step["type"]) != "Elsa.Flowchart")
            return;

        foreach (var connection in Items(step["connections"]))
            connection.Remove("vertices");

        // Studio moves a step that was touched to the end.
        step["activities"] = Sorted(step["activities"], activity => $"{activity["id"]}");
        step["connections"] = Sorted(step["connections"], connection => $"{connection["source"]} {connection["target"]}");
    }

    private static void RemoveNulls(JsonObject? part)
    {
        foreach (var (name, _) in (part ?? []).Where(member => member.Value is null).ToList())
            part!.Remove(name);
    }

    private static JsonArray Sorted(JsonNode? list, Func<JsonObject, string> key) =>
        [.. Items(list).OrderBy(key, StringComparer.Ordinal).Select(item => item.DeepClone())];

    private static IEnumerable<JsonObject> Items(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonObject>();
}
