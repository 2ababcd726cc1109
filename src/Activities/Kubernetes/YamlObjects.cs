using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Kubernetes;

internal static class YamlObjects
{
    /// <summary>For Masterplan's own manifests. <see cref="ManifestText"/> also checks those of users.</summary>
    public static IReadOnlyList<JsonObject> Parse(string yaml)
    {
        var documents = new KubernetesYaml(yaml, allowsDuplicateKeys: false, AliasBudget.OfFile()).Documents();
        return [.. documents.Select(document => document.Root).OfType<JsonObject>()];
    }
}

/// <summary>Fields that only the live object has belong to the server or to others.</summary>
internal static class ObjectDrift
{
    public static bool IsAsDesired(JsonNode? desired, JsonNode? live) => (desired, live) switch
    {
        (null, null) => true,
        (null, _) or (_, null) => IsEmpty(desired) && IsEmpty(live),
        (JsonObject w, JsonObject l) => w.All(member => IsAsDesired(member.Value, l[member.Key])),
        (JsonArray w, JsonArray l) => w.Count == l.Count && w.Zip(l).All(pair => IsAsDesired(pair.First, pair.Second)),
        (JsonValue w, JsonValue l) => JsonNode.DeepEquals(w, l) || w.ToString() == l.ToString(),
        _ => false,
    };

    /// <summary>The paths of the fields that are not as desired, without their values.</summary>
    internal static IEnumerable<string> Differences(JsonNode? desired, JsonNode? live, string path = "") => (desired, live) switch
    {
        (JsonObject w, JsonObject l) => w.SelectMany(member => Differences(member.Value, l[member.Key], $"{path}.{member.Key}")),
        (JsonArray w, JsonArray l) when w.Count == l.Count => w.SelectMany((item, at) => Differences(item, l[at], $"{path}[{at}]")),
        _ => IsAsDesired(desired, live) ? [] : [path.TrimStart('.')],
    };

    /// <summary>The server omits empty fields.</summary>
    private static bool IsEmpty(JsonNode? node) => node switch
    {
        null => true,
        JsonObject members => members.Count == 0,
        JsonArray items => items.Count == 0,
        _ => node.ToString().Length == 0,
    };
}
