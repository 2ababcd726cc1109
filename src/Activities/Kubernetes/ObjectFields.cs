namespace Masterplan.Activities.Kubernetes;

/// <summary>Reads objects that no API server has validated, so any field may have any type.</summary>
internal static class ObjectFields
{
    /// <summary>In a path such as containers|initContainers.ports, a list yields each of its items.</summary>
    public static IEnumerable<JsonNode> Fields(this JsonNode? root, string path)
    {
        IEnumerable<JsonNode?> found = [root];
        foreach (var step in path.Split('.'))
        {
            found = found
                .OfType<JsonObject>()
                .SelectMany(parent => step.Split('|').Select(name => parent[name]))
                .SelectMany(value => value as JsonArray ?? Enumerable.Repeat(value, 1));
        }

        return found.OfType<JsonNode>();
    }

    public static JsonNode? Field(this JsonNode? root, string path) => root.Fields(path).FirstOrDefault();

    public static IEnumerable<string> Strings(this JsonNode? root, string path) =>
        root.Fields(path).Select(value => value.ToString()).Where(text => text.Length > 0);

    /// <summary>Empty if the field is missing.</summary>
    public static string String(this JsonNode? root, string path) => root.Strings(path).FirstOrDefault("");

    public static int? Integer(this JsonNode? root, string path) =>
        int.TryParse(root.String(path), CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>Objects without fields have no manager, so add-ons label theirs.</summary>
    public static bool IsAppliedByUs(this JsonObject? live) =>
        (live?["metadata"]?["managedFields"] as JsonArray ?? [])
            .Any(entry =>
                entry?["manager"]?.ToString() == KubernetesApi.FieldManager
                && entry["operation"]?.ToString() == "Apply");

    public static string Described(string kind, JsonObject item)
    {
        var metadata = item["metadata"]!;
        var space = (string?)metadata["namespace"];
        var owner = (string?)metadata["annotations"]?["meta.helm.sh/release-name"]
            ?? (string?)metadata["labels"]?["app.kubernetes.io/managed-by"];

        var prefix = space is null ? "" : $"{space}/";
        var described = $"{kind[..^1]} '{prefix}{metadata["name"]}'";
        return owner is null ? described : $"{described} (of {owner})";
    }
}
