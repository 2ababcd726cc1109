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
}
