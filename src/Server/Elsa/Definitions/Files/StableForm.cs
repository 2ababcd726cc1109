using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Server.Elsa.Definitions.Files;

/// <summary>
/// Writes a definition so that its text changes only with its content. It leaves out everything that belongs
/// to one database, and everything that Studio adds when it saves. Each input of a step takes one line.
/// </summary>
internal sealed class StableForm(IActivityRegistry registry)
{
    private static readonly string[] OfVersion =
        ["$schema", "id", "version", "createdAt", "isLatest", "isPublished", "toolVersion", "links"];

    private static readonly string[] OfEmbeddedVersion =
    [
        "version", "workflowDefinitionVersionId", "latestAvailablePublishedVersion",
        "latestAvailablePublishedVersionId", "root",
    ];

    private static readonly string[] First = ["$schema", "definitionId", "id", "name", "type", "description"];

    /// <summary>A step ends with its version, so that a new input adds no comma to another line.</summary>
    private static readonly string[] Last = ["metadata", "activities", "connections", "root", "version"];

    /// <summary>Removes version ids. Publishing then embeds the published version of each child.</summary>
    public static void Detach(JsonObject document)
    {
        Array.ForEach(OfVersion, name => document.Remove(name));
        foreach (var step in DefinitionNodes.All(document["root"]).Where(IsEmbedded).ToList())
            Array.ForEach(OfEmbeddedVersion, name => step.Remove(name));
    }

    public string Of(JsonObject definition)
    {
        var document = Reduce(definition);
        Detach(document);
        document["$schema"] = DefinitionDocumentEndpoints.Schema;
        return Block(document, "") + "\n";
    }

    /// <summary>The same content for this database: embedded workflows keep their versions.</summary>
    public JsonObject Reduce(JsonObject definition)
    {
        var document = (JsonObject)definition.DeepClone();
        foreach (var step in DefinitionNodes.All(document["root"]).ToList())
            ReduceStep(step);
        Array.ForEach(OfVersion, name => document.Remove(name));

        foreach (var argument in Items(document["inputs"]).Concat(Items(document["outputs"])))
            ReduceArgument(argument);
        Items(document["variables"]).ForEach(ReduceVariable);
        RemoveAll(document["options"], IsBlank);
        RemoveAll(document, IsBlank);
        return document;
    }

    private static bool IsEmbedded(JsonObject step) =>
        References.Text(step["workflowDefinitionId"]) is not null;

    private void ReduceStep(JsonObject step)
    {
        step.Remove("nodeId");
        step["version"] ??= 1;
        if (registry.Find($"{step["type"]}")?.WorkflowDefinitionId is { } embedded)
            step["workflowDefinitionId"] ??= embedded;

        var defaults = new JsonObject { ["type"] = step["type"]?.DeepClone() };
        InputDefaults.Fill(defaults, registry);
        defaults.Remove("type");
        foreach (var (name, value) in step.ToList())
        {
            if (value is JsonObject input && input.ContainsKey("expression"))
                input.Remove("memoryReference");
            if (IsDefault(value, defaults[name]) && !IsAlwaysWritten(step, name))
                step.Remove(name);
        }

        step["authorize"] ??= defaults["authorize"]?.DeepClone();
        ((step["metadata"] as JsonObject)?["designer"] as JsonObject)?.Remove("size");
        RemoveAll(step["metadata"], IsBlank);
        TriggerFlag.Normalize(step);
        RemoveBlank(step["customProperties"], "canStartWorkflow", "runAsynchronously", "notFoundConnections");
        Items(step["variables"]).ForEach(ReduceVariable);
        RemoveBlank(step, "metadata", "customProperties", "variables");
        if (References.Text(step["type"]) == "Elsa.Flowchart")
            SortChart(step);
    }

    /// <summary>An Elsa server opens an endpoint without the field, and publishing may refuse a join without its mode.</summary>
    private static bool IsAlwaysWritten(JsonObject step, string input) =>
        input == "authorize" || (input == "mode" && References.Text(step["type"]) == JoinChecks.JoinType);

    private static bool IsDefault(JsonNode? value, JsonNode? standard)
    {
        if (DefinitionNodes.Literal(standard) is { } literal)
            return DefinitionNodes.Literal(value) == literal;
        return JsonNode.DeepEquals(value, standard);
    }

    /// <summary>
    /// Studio moves a touched step to the end. Only two orders have a meaning, and are kept:
    /// the first of several possible starts, and the connections that leave one step.
    /// </summary>
    private static void SortChart(JsonObject chart)
    {
        var steps = chart["activities"] ??= new JsonArray();
        var lines = chart["connections"] ??= new JsonArray();
        if (steps is not JsonArray activities || lines is not JsonArray connections)
            return;

        var all = Items(activities);
        var targets = Items(connections).Select(line => End(line["target"])).ToHashSet();
        var start = all.Find(step => References.Text(step["type"]) == "Elsa.Start")
            ?? all.Find(DefinitionNodes.IsTrigger)
            ?? all.Find(step => !targets.Contains($"{step["id"]}"))
            ?? all.FirstOrDefault();
        Sort(activities, step => step == start ? "" : $"{step["id"]}");
        Sort(connections, line => End(line["source"]));
        Items(connections).ForEach(line => RemoveBlank(line, "vertices"));
    }

    private static string End(JsonNode? end) => $"{(end as JsonObject)?["activity"] ?? end}";

    private static void Sort(JsonArray list, Func<JsonObject, string> key)
    {
        var items = Items(list);
        list.Clear();
        foreach (var item in items.OrderBy(key, StringComparer.Ordinal))
            list.Add((JsonNode)item);
    }

    private static void ReduceArgument(JsonObject argument)
    {
        RemoveBlank(argument, "isArray", "description");
        if (JsonNode.DeepEquals(argument["displayName"], argument["name"]))
            argument.Remove("displayName");
        if (References.Text(argument["uiHint"]) == InputUIHints.SingleLine)
            argument.Remove("uiHint");
        if (References.Text(argument["category"]) == "Primitives")
            argument.Remove("category");
    }

    private static void ReduceVariable(JsonObject variable) => RemoveBlank(variable, "isArray");

    /// <summary>Also removes all nulls.</summary>
    private static void RemoveBlank(JsonNode? owner, params string[] names) =>
        RemoveAll(owner, one => one is null || (names.Contains(one.GetPropertyName()) && IsBlank(one)));

    private static void RemoveAll(JsonNode? owner, Func<JsonNode?, bool> isUnwanted)
    {
        var fields = owner as JsonObject ?? [];
        foreach (var (name, _) in fields.Where(one => isUnwanted(one.Value)).ToList())
            fields.Remove(name);
    }

    private static bool IsBlank(JsonNode? value) =>
        value is null or JsonArray { Count: 0 } or JsonObject { Count: 0 }
        || value.GetValueKind() == JsonValueKind.False
        || References.Text(value) is "";

    private static List<JsonObject> Items(JsonNode? list) =>
        [.. (list as JsonArray ?? []).OfType<JsonObject>()];

    private static string Block(JsonNode? node, string indent)
    {
        var inner = indent + "  ";
        if (node is JsonArray items && items.Any(item => item is JsonObject))
            return Lines('[', items.Select(item => Block(item, inner)), ']');
        if (node is JsonObject fields && (fields.Parent is null || HasSteps(fields)))
            return Lines('{', Sorted(fields).Select(one => Field(one.Key, one.Value)), '}');
        return Line(node);

        string Field(string name, JsonNode? value) => $"{Line(name)}: {Block(value, inner)}";

        string Lines(char open, IEnumerable<string> lines, char close) =>
            $"{open}\n{inner}" + string.Join($",\n{inner}", lines) + $"\n{indent}{close}";
    }

    private static bool HasSteps(JsonObject fields) =>
        StepTree.IsStep(fields) || fields.Any(one => StepTree.IsStep(one.Value));

    /// <summary>A value is the user's data, and keeps its order.</summary>
    private static string Line(JsonNode? node, bool isData = false)
    {
        if (isData || node is not JsonObject { Count: > 0 } fields)
            return node?.ToJsonString(RuntimeJson.Options) ?? "null";
        var pairs = Sorted(fields)
            .Select(one => Line(one.Key) + ": " + Line(one.Value, one.Key is "value" or "defaultValue"));
        return "{ " + string.Join(", ", pairs) + " }";
    }

    private static IEnumerable<KeyValuePair<string, JsonNode?>> Sorted(JsonObject fields) =>
        fields.OrderBy(one => Rank(one.Key)).ThenBy(one => one.Key, StringComparer.Ordinal);

    private static int Rank(string name) =>
        First.Contains(name) ? Array.IndexOf(First, name) - First.Length : Array.IndexOf(Last, name) + 1;
}
