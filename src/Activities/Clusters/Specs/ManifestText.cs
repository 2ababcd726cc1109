using System.Text.RegularExpressions;
using System.Text.Unicode;
using Masterplan.Activities.Workflows.Steps;
using YamlDotNet.Core;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Reads and writes the Kubernetes objects of users.</summary>
internal static partial class ManifestText
{
    /// <summary>The field content of a spec.</summary>
    public static (List<JsonObject> Objects, List<string> Faults) ReadContent(string content, AliasBudget? aliases = null) =>
        Read(YamlPadding.Blank(content), aliases: aliases);

    /// <summary>A file without objects is a fault, because it would delete all that its predecessor had.</summary>
    public static (List<JsonObject> Objects, List<string> Faults) ReadFile(byte[] file)
    {
        var text = UserText.Read(file);
        if (text.Contains('\0'))
            return ([], ["The file has a zero byte, so it is no text in UTF-8. Its address may be that of an archive."]);

        var (objects, faults) = Read(text, allowsDuplicateKeys: true);
        if (objects.Count + faults.Count == 0)
            faults.Add("The file has no object. To delete a manifest's objects, remove its entry.");

        // Some published CRDs have the replacement character itself in a description.
        if (!Utf8.IsValid(file))
            faults.AddRange(objects.Select(item => UserText.FaultOf(item, text)).OfType<string>().Take(1));

        return (objects, faults);
    }

    /// <summary>The objects that can be read, and the faults of the others. A List stands for its items.</summary>
    public static (List<JsonObject> Objects, List<string> Faults) Read(
        string text, bool allowsDuplicateKeys = false, AliasBudget? aliases = null)
    {
        var (objects, faults) = (new List<JsonObject>(), new List<string>());
        try
        {
            var documents = JsonDocuments.Read(text)
                ?? new KubernetesYaml(text, allowsDuplicateKeys, aliases ?? AliasBudget.OfFile()).Documents();
            foreach (var (line, root) in documents)
            {
                foreach (var item in Flattened(root))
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

    /// <summary>The items of a typed list, such as a ConfigMapList, may lack their kind.</summary>
    private static IEnumerable<JsonNode?> Flattened(JsonNode? node)
    {
        const string Suffix = "List";
        if (node is not JsonObject list || !$"{list["kind"]}".EndsWith(Suffix, StringComparison.Ordinal))
            return [node];
        if (!list.TryGetPropertyValue("items", out var listed) || listed is not (null or JsonArray))
            return [node];

        var items = (listed as JsonArray ?? []).Select(item => item?.DeepClone()).ToList();
        foreach (var item in items.OfType<JsonObject>().Where(item => item["kind"] is null && item["apiVersion"] is null))
        {
            item["apiVersion"] = list["apiVersion"]?.DeepClone();
            item["kind"] = $"{list["kind"]}"[..^Suffix.Length];
        }

        return items.SelectMany(Flattened);
    }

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
