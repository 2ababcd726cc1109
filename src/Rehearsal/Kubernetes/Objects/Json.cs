using k8s.Models;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Rehearsal.Kubernetes.Objects;

internal static class Json
{
    /// <summary>A node without options asks all its parents for theirs.</summary>
    private static JsonNodeOptions Options => new();

    public static JsonNode? At(this JsonNode? node, params ReadOnlySpan<string> path)
    {
        foreach (var step in path)
            node = (node as JsonObject)?[step];
        return node;
    }

    public static string? Text(this JsonNode? node, params ReadOnlySpan<string> path) =>
        node.At(path) is JsonValue value ? value.TryGetValue<string>(out var text) ? text : value.ToJsonString() : null;

    public static long? Number(this JsonNode? node, params ReadOnlySpan<string> path) =>
        node.At(path) is JsonValue value ? value.TryGetValue<long>(out var n) ? n
            : value.TryGetValue<int>(out var i) ? i : value.TryGetValue<double>(out var d) ? (long)d : null : null;

    /// <summary>Reads a size of whole GiB, in any unit. Other sizes count as none.</summary>
    public static int Gib(this JsonNode? node, params ReadOnlySpan<string> path)
    {
        var size = node.Amount(path) / (1 << 30);
        return decimal.IsInteger(size) && size is > 0 and <= int.MaxValue ? (int)size : 0;
    }

    /// <summary>A quantity such as 500Mi. Zero if it is missing or malformed.</summary>
    public static decimal Amount(this JsonNode? node, params ReadOnlySpan<string> path)
    {
        try
        {
            return new ResourceQuantity(node.Text(path) ?? "0").ToDecimal();
        }
        catch (Exception malformed) when (malformed is FormatException or ArgumentException or OverflowException)
        {
            return 0;
        }
    }

    public static bool Flag(this JsonNode? node, params ReadOnlySpan<string> path) =>
        node.At(path) is JsonValue value && value.TryGetValue<bool>(out var flag) && flag;

    public static IEnumerable<JsonObject> Items(this JsonNode? node, params ReadOnlySpan<string> path) =>
        (node.At(path) as JsonArray)?.OfType<JsonObject>() ?? [];

    public static IEnumerable<string> Texts(this JsonNode? node, params ReadOnlySpan<string> path) =>
        (node.At(path) as JsonArray)?.OfType<JsonValue>().Select(v => v.TryGetValue<string>(out var t) ? t : v.ToJsonString()) ?? [];

    public static IEnumerable<KeyValuePair<string, string>> Map(this JsonNode? node, params ReadOnlySpan<string> path) =>
        (node.At(path) as JsonObject)?.Select(p => new KeyValuePair<string, string>(p.Key, p.Value.Text() ?? "")) ?? [];

    public static JsonObject Make(this JsonObject node, params ReadOnlySpan<string> path)
    {
        foreach (var step in path)
        {
            if (node[step] is not JsonObject next)
                node[step] = next = [];
            node = next;
        }

        return node;
    }

    public static string Name(this JsonObject node) => node.Text("metadata", "name") ?? "";

    public static string Namespace(this JsonObject node) => node.Text("metadata", "namespace") ?? "";

    public static string Uid(this JsonObject node) => node.Text("metadata", "uid") ?? "";

    public static string? NodeName(this JsonNode? pod) => pod.Text("spec", "nodeName");

    public static IEnumerable<JsonObject> Owners(this JsonNode? node) => node.Items("metadata", "ownerReferences");

    /// <summary>Deleted, but held by a finalizer or a grace period.</summary>
    public static bool IsEnding(this JsonNode? node) => node.At("metadata", "deletionTimestamp") is not null;

    public static bool IsMirror(this JsonNode? pod) => pod.At("metadata", "annotations", "kubernetes.io/config.mirror") is not null;

    public static JsonObject Clone(this JsonObject node) => (JsonObject)node.DeepClone();

    public static string Stamp(DateTimeOffset at) => at.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ");

    /// <summary>Leaves members without a value out, as Kubernetes and Exoscale do.</summary>
    public static JsonObject Of(params IEnumerable<(string Name, JsonNode? Value)> members) =>
        new(members.Where(m => m.Value is not null).Select(m => KeyValuePair.Create(m.Name, m.Value)));

    public static JsonArray Array<T>(IEnumerable<T> items)
        where T : JsonNode => new([.. items]);

    public static JsonArray? ArrayOrNothing<T>(IEnumerable<T> items)
        where T : JsonNode => Array(items) is { Count: > 0 } array ? array : null;

    public static JsonArray Texts(IEnumerable<string> items) => new([.. items.Select(i => (JsonNode)i)]);

    /// <summary>JsonNode.Parse is lazy, which is not safe for parallel readers, and decodes a text each time it is read.</summary>
    public static JsonNode? ParseFully(byte[] json)
    {
        using var document = JsonDocument.Parse(json);
        return ParseFully(document.RootElement);
    }

    private static JsonNode? ParseFully(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => new JsonObject(
            element.EnumerateObject().Select(member => KeyValuePair.Create(member.Name, ParseFully(member.Value))), Options),
        JsonValueKind.Array => new JsonArray(Options, [.. element.EnumerateArray().Select(ParseFully)]),
        JsonValueKind.String => JsonValue.Create(element.GetString(), Options),
        _ => JsonValue.Create(element.Clone(), Options),
    };
}

internal static class Yaml
{
    public static JsonNode? Parse(string text) => YamlObjects.Parse(text) is [var first, ..] ? first : null;
}
