using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>A step, an input, a variable or the workflow itself, with its settings as text.</summary>
internal sealed record OutlinePart(string Title, OrderedDictionary<string, string> Settings);

/// <summary>
/// What a definition means, for comparing. It leaves out the layout, and the defaults that Studio writes into every step when it saves.
/// </summary>
internal sealed class WorkflowOutline
{
    private static readonly string[] Described = ["name", "description", "outcomes"];
    private static readonly string[] Declared = ["type", "typeName", "isArray", "value", "defaultValue", "description"];
    private static readonly string[] NoSettings = ["id", "nodeId", "name", "version", "metadata", "connections", "variables"];
    private static readonly string[] NoProperties = ["source", "notFoundConnections"];
    private readonly IActivityRegistry _registry;
    private readonly OutlineNames _names;

    public WorkflowOutline(JsonObject document, IActivityRegistry registry, OutlineNames names)
    {
        (_registry, _names) = (registry, names);
        var workflow = Add("Workflow");
        foreach (var member in Described)
            Set(workflow, member, Text(document[member]));
        SetAll(workflow, document["options"]);
        SetAll(workflow, document["customProperties"]);
        AddDeclared("Input", document["inputs"]);
        AddDeclared("Output", document["outputs"]);
        AddDeclared("Variable", document["variables"]);
        if (document["root"] is JsonObject root)
            AddStep(root, connections: null);
    }

    /// <summary>By a key that stays the same when a step is renamed.</summary>
    public OrderedDictionary<string, OutlinePart> Parts { get; } = [];

    private OutlinePart Add(string key, string? title = null) => Parts[key] = new(title ?? key, []);

    private void AddDeclared(string kind, JsonNode? list)
    {
        foreach (var item in (list as JsonArray ?? []).OfType<JsonObject>())
        {
            var part = Add($"{kind} '{item["name"]}'");
            foreach (var member in Declared)
                Set(part, member, Text(item[member]));
        }
    }

    private void AddStep(JsonObject step, JsonArray? connections)
    {
        var part = Add($"Step '{step["id"]}'", $"Step '{_names.OfStep(step)}'");
        var defaults = new JsonObject { ["type"] = step["type"]?.DeepClone() };
        InputDefaults.Fill(defaults, _registry);
        defaults.Remove("type");
        Set(part, "type", Text(step["type"]));
        Set(part, "label", step["connections"] is JsonArray ? "" : StepNames.Of(step, _registry));
        var isChart = step["connections"] is JsonArray;
        foreach (var (name, value) in step.Where(member => !NoSettings.Contains(member.Key)))
        {
            if (name == "customProperties")
                SetAll(part, value);
            else if (!(isChart && name == "activities") && Setting(value) != Setting(defaults[name]) && !IsOwnCluster(name, value))
                part.Settings[name] = Setting(value);
        }

        Set(part, "next", Next($"{step["id"]}", connections));
        AddDeclared("Variable", step["variables"]);
        foreach (var child in StepTree.Children(step))
            AddStep(child, step["connections"] as JsonArray);
    }

    /// <summary>The first release wrote into every step what is now the default.</summary>
    public bool IsOwnCluster(string name, JsonNode? value) => name == "cluster" && Setting(value) == "input Cluster";

    private string Next(string step, JsonArray? connections)
    {
        var targets =
            from connection in (connections ?? []).OfType<JsonObject>()
            where End(connection["source"]) == step
            let port = PortOf(connection)
            let target = _names.OfStep(End(connection["target"]))
            select port == "Done" ? target : $"{target} (on {port})";
        return string.Join(", ", targets.Order(StringComparer.Ordinal));
    }

    public static string PortOf(JsonObject connection) =>
        References.Text((connection["source"] as JsonObject)?["port"] ?? connection["sourcePort"]) ?? "Done";

    public static string End(JsonNode? end) => $"{(end as JsonObject)?["activity"] ?? end}";

    public string Setting(JsonNode? value) => value switch
    {
        JsonObject child when StepTree.IsStep(child) => $"step {_names.OfStep(child)}",
        JsonObject variable when variable.ContainsKey("typeName") && variable["name"] is { } name => $"{name}",
        JsonObject input when input.ContainsKey("expression") => Expression(input["expression"] as JsonObject),
        JsonObject output when output.ContainsKey("memoryReference") => Output(output["memoryReference"] as JsonObject),
        JsonObject members => string.Join(", ", members
            .OrderBy(member => member.Key, StringComparer.Ordinal)
            .Select(member => $"{member.Key}: {Setting(member.Value)}")),
        JsonArray items => string.Join("; ", items.Select(Setting)),
        _ => value?.ToString() ?? "",
    };

    private string Output(JsonObject? reference) => reference?["id"] is { } id ? $"to {_names.OfVariable(id.ToString())}" : "";

    private string Expression(JsonObject? expression)
    {
        var (type, value) = ($"{expression?["type"]}", expression?["value"]);
        if (value is null || References.Text(value) is "")
            return "";
        var named = References.Parse(value.ToString())?["name"] ?? value;
        return type switch
        {
            "Literal" => Setting(value),
            "Object" => value.ToString().Replace("\", \"", "\",\"", StringComparison.Ordinal),
            "Input" or "Variable" => $"{type.ToLowerInvariant()} {named}",
            _ => $"{type}: {value}",
        };
    }

    private string Text(JsonNode? value) => value?.GetValueKind() == JsonValueKind.False ? "" : Setting(value);

    private void SetAll(OutlinePart part, JsonNode? members)
    {
        foreach (var (name, value) in (members as JsonObject ?? []).Where(member => !NoProperties.Contains(member.Key)))
            Set(part, name, Text(value));
    }

    private static void Set(OutlinePart part, string name, string value)
    {
        if (value.Length > 0)
            part.Settings[name] = value;
    }
}
