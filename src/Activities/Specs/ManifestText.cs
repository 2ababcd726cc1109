using System.Text.RegularExpressions;
using YamlDotNet.Core;

namespace Masterplan.Activities.Specs;

/// <summary>Reads and writes the Kubernetes objects of users.</summary>
internal static partial class ManifestText
{
    /// <summary>The objects that can be read, and the faults of the others. A List stands for its items.</summary>
    public static (List<JsonObject> Objects, List<string> Faults) Read(string text, bool allowsDuplicateKeys = false)
    {
        var (objects, faults) = (new List<JsonObject>(), new List<string>());
        try
        {
            foreach (var (line, root) in new KubernetesYaml(text, allowsDuplicateKeys).Documents())
            {
                var isList = root is JsonObject list && $"{list["kind"]}".EndsWith("List", StringComparison.Ordinal)
                    && list["items"] is JsonArray;
                foreach (var item in isList ? root["items"]!.AsArray().Select(item => item?.DeepClone()) : [root])
                {
                    if (FaultOf(item) is { } fault)
                        faults.Add($"The object at line {line} of the manifest {fault}.");
                    else
                        objects.Add(item!.AsObject());
                }
            }
        }
        catch (YamlException exception)
        {
            faults.Add($"Line {exception.Start.Line} of the manifest is not valid YAML: {exception.Message}");
        }
        catch (Exception exception) when (exception is InvalidOperationException or ArgumentException or OverflowException)
        {
            // YamlDotNet reports some unclosed brackets and bad escapes like this, without a place.
            faults.Add("The manifest is not valid YAML. Check its brackets, quotes and escapes.");
        }

        return (objects, faults);
    }

    /// <summary>JSON that is YAML too. YAML has no surrogate pairs, which .NET's own writer uses for some characters.</summary>
    public static string Write(JsonNode? node) => node switch
    {
        JsonObject fields =>
            $"{{{string.Join(", ", fields.Select(field => $"{YamlText.DoubleQuoted(field.Key)}: {Write(field.Value)}"))}}}",
        JsonArray items => $"[{string.Join(", ", items.Select(Write))}]",
        JsonValue value when value.TryGetValue(out string? text) => YamlText.DoubleQuoted(text),
        _ => node?.ToJsonString() ?? "null",
    };

    public static string Title(JsonObject item) => Title($"{item["kind"]}", $"{item["metadata"]!["namespace"]}",
        $"{item["metadata"]!["name"]}");

    public static string Title(string kind, string space, string name) => space.Length > 0 ? $"{kind} {space}/{name}" : $"{kind} {name}";

    public static bool IsSecret(JsonObject item) => $"{item["apiVersion"]}" == "v1" && $"{item["kind"]}" == "Secret";

    private static string? FaultOf(JsonNode? node)
    {
        if (node is not JsonObject item)
            return "is no mapping";
        if (!Matches(item["apiVersion"], ApiVersion()))
            return "needs an apiVersion, as in apps/v1";
        if (!Matches(item["kind"], Kind()))
            return "needs a kind, as in Deployment";
        if (item["metadata"] is not JsonObject metadata || !Matches(metadata["name"], Name()))
            return "needs a valid metadata.name";
        if ($"{metadata["namespace"]}".Length > 0 && !Matches(metadata["namespace"], Name()))
            return "has no valid metadata.namespace";
        JsonNode?[] maps = [metadata["labels"], metadata["annotations"], .. IsSecret(item) ? [item["data"], item["stringData"]] : Nothing];
        return maps.All(map => map is null || (map is JsonObject fields && fields.All(field => IsText(field.Value))))
            ? null
            : "has a label, annotation or secret value that is no string. Put it in quotes";
    }

    private static JsonNode?[] Nothing => [];

    private static bool IsText(JsonNode? node) => node is null || node.GetValueKind() == JsonValueKind.String;

    private static bool Matches(JsonNode? node, Regex pattern) => IsText(node) && pattern.IsMatch($"{node}");

    [GeneratedRegex(@"\A([a-z0-9][a-z0-9.-]*/)?[a-z][a-z0-9-]*\z")]
    private static partial Regex ApiVersion();

    [GeneratedRegex(@"\A[A-Za-z][A-Za-z0-9-]*\z")]
    private static partial Regex Kind();

    /// <summary>One segment of a path. The API server has stricter rules for most kinds.</summary>
    [GeneratedRegex(@"\A(?!\.\.?\z)[^/%\p{Cc}]{1,253}\z")]
    private static partial Regex Name();
}
