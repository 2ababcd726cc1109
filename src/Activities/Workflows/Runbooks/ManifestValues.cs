using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>Expands the references in a parsed manifest, so that no value can change its structure.</summary>
internal sealed class ManifestValues(Func<ValueReference, JsonNode> valueOf)
{
    private static readonly string[] TextFields =
        ["metadata", "selector", "nodeSelector", "data", "stringData", "env", "command", "args"];

    private static readonly string[] CommandFields = ["command", "args"];
    private static readonly string[] Containers = ["containers", "initContainers", "ephemeralContainers"];

    /// <summary>A lone reference to a number or Boolean keeps its type, unless Kubernetes wants a string there.</summary>
    public JsonNode? Expand(JsonNode? node, bool isText = false) => node switch
    {
        JsonObject fields => ExpandFields(fields, isText),
        JsonArray items => new JsonArray([.. items.Select(item => Expand(item, isText))]),
        JsonValue value when value.TryGetValue(out string? text) => ExpandText(text, isText),
        _ => node?.DeepClone(),
    };

    /// <summary>The item of a list has the list's name.</summary>
    private static string NameOf(JsonNode? node) => node?.Parent switch
    {
        JsonObject => node.GetPropertyName(),
        JsonArray list => NameOf(list),
        _ => "",
    };

    /// <summary>The kubelet replaces $(NAME) in containers and their probes, but not in hooks.</summary>
    private static bool IsExpandedByKubelet(JsonNode? owner) =>
        Containers.Contains(NameOf(owner)) || NameOf(owner?.Parent).EndsWith("Probe", StringComparison.Ordinal);

    private static List<JsonNode?> WordsOf(JsonObject owner) =>
        [.. CommandFields.SelectMany(name => owner[name] as JsonArray ?? [])];

    private static List<JsonObject> VariablesOf(JsonObject owner) => [.. (owner["env"] as JsonArray ?? []).OfType<JsonObject>()];

    private static bool HasReference(JsonNode? node) => node is JsonValue && ValueReference.In($"{node}").Any();

    private string TextOf(ValueReference reference) => valueOf(reference).ToString();

    private JsonNode? ExpandText(string text, bool isText)
    {
        if (!isText && ValueReference.Alone(text) is { } alone && valueOf(alone) is JsonValue typed)
            return typed;

        return ValueReference.Replace(text, TextOf);
    }

    private JsonObject ExpandFields(JsonObject fields, bool isText)
    {
        var expanded = new JsonObject();
        foreach (var (name, value) in fields)
        {
            if (!expanded.TryAdd(ValueReference.Replace(name, TextOf), Expand(value, isText || TextFields.Contains(name))))
                throw new StepInputException($"With its values, the manifest has the field '{name}' twice.");
        }

        EncodeCommand(fields, expanded);
        return expanded;
    }

    private void EncodeCommand(JsonObject written, JsonObject expanded)
    {
        var command = new ContainerCommand(TextOf, IsExpandedByKubelet(written) ? ContainerCommand.Escape : value => value)
        {
            Environment = VariablesOf(written).ConvertAll(one => $"{one["name"]}={one["value"]}"),
        };

        var words = command.Expand(WordsOf(written).ConvertAll(word => $"{word}"));
        foreach (var (word, text) in WordsOf(expanded).Zip(words))
        {
            if (word?.GetValueKind() == JsonValueKind.String)
                word.ReplaceWith(text);
        }

        foreach (var (variable, result) in VariablesOf(written).Zip(VariablesOf(expanded)))
        {
            if (HasReference(variable["value"]))
                result["value"] = command.Expand($"{variable["value"]}", CodeKind.None);
        }
    }
}
