using System.Collections;
using System.Collections.Concurrent;
using System.ComponentModel;
using System.Reflection;

namespace Masterplan.Activities.Clusters.Specs;

internal static class ClusterSpecSchema
{
    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> MembersByType = new();

    private static readonly JsonSerializerOptions Pretty =
        new() { WriteIndented = true, Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Generate()
    {
        var schema = new JsonObject
        {
            ["$schema"] = "http://json-schema.org/draft-07/schema#",
            ["title"] = "Cluster spec",
            ["description"] = "A cluster as a person writes it down. Every member has a default, so an empty file is a whole cluster.",
        };
        foreach (var (name, value) in Describe(new ClusterSpec()).ToList())
            schema[name] = value?.DeepClone();
        // In some validators, $ also matches before a line end.
        schema["patternProperties"] = new JsonObject { [@"^(x-|\$schema(?![\s\S]))"] = new JsonObject() };
        return schema.ToJsonString(Pretty) + "\n";
    }

    internal static string DescriptionOf(PropertyInfo member) =>
        member.GetCustomAttribute<DescriptionAttribute>()?.Description
            ?? throw new InvalidOperationException($"{member.DeclaringType!.Name}.{member.Name} has no description.");

    /// <summary>Those of a base type come first.</summary>
    internal static IEnumerable<PropertyInfo> Members(Type type) => MembersByType.GetOrAdd(
        type, owner => [.. owner.GetProperties().OrderBy(member => member.DeclaringType == owner)]);

    /// <summary>True for a section with fields of its own, and false for a value, a list or a free tree.</summary>
    internal static bool IsSpec(Type type) =>
        type.Assembly == typeof(ClusterSpec).Assembly && type != typeof(SpecTree) && !type.IsAssignableTo(typeof(IEnumerable));

    private static JsonObject Describe(object defaults)
    {
        var properties = new JsonObject();
        foreach (var member in Members(defaults.GetType()))
            properties[SpecBinder.CamelCase(member)] = Describe(member, member.GetValue(defaults)!);
        return new() { ["type"] = "object", ["additionalProperties"] = false, ["properties"] = properties };
    }

    private static JsonObject Describe(PropertyInfo member, object value)
    {
        var schema = new JsonObject { ["description"] = DescriptionOf(member) };
        var shape = IsSpec(member.PropertyType) ? Describe(value) : Simple(member, value);
        foreach (var (name, part) in shape.ToList())
            schema[name] = part?.DeepClone();
        return schema;
    }

    private static JsonObject Simple(PropertyInfo member, object value) => value switch
    {
        int number => new() { ["type"] = "integer", ["default"] = number },
        bool flag => new() { ["type"] = "boolean", ["default"] = flag },
        string text => new() { ["type"] = "string", ["default"] = text },
        IReadOnlyList<string> items => new()
        {
            ["type"] = "array", ["items"] = Text(), ["default"] = new JsonArray([.. items.Select(item => JsonValue.Create(item))]),
        },
        IReadOnlyList<int> =>
            new() { ["type"] = "array", ["items"] = new JsonObject { ["type"] = "integer" }, ["default"] = new JsonArray() },
        IReadOnlyList<WorkerPoolSpec> =>
            new() { ["type"] = "array", ["items"] = Describe(new WorkerPoolSpec()), ["default"] = new JsonArray() },
        IReadOnlyList<SpecItem> items => new()
        {
            ["type"] = "array",
            ["items"] = Describe(Activator.CreateInstance(SpecItem.TypeIn(member.PropertyType)!)!),
            ["default"] = new JsonArray([.. items.Select(WithoutDefaults)]),
        },
        SpecTree => new() { ["type"] = "object", ["default"] = new JsonObject() },
        IDictionary when member.IsDefined(typeof(SettingAttribute)) => new()
        {
            ["type"] = "object",
            ["additionalProperties"] = new JsonObject { ["type"] = new JsonArray("string", "number", "boolean", "array") },
            ["default"] = new JsonObject(),
        },
        IDictionary => new() { ["type"] = "object", ["additionalProperties"] = Text(), ["default"] = new JsonObject() },
        _ => throw new InvalidOperationException($"A spec cannot hold a {value.GetType().Name}."),
    };

    private static JsonObject WithoutDefaults(SpecItem item)
    {
        var members = JsonSerializer.SerializeToNode<object>(item, JsonSerializerOptions.Web)!.AsObject();
        var defaults = JsonSerializer.SerializeToNode(Activator.CreateInstance(item.GetType()), JsonSerializerOptions.Web)!;
        foreach (var (name, _) in members.Where(member => JsonNode.DeepEquals(member.Value, defaults[member.Key])).ToList())
            members.Remove(name);
        return members;
    }

    private static JsonObject Text() => new() { ["type"] = "string" };
}
