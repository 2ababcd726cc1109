using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;
using YamlDotNet.Serialization;

namespace Masterplan.Activities.Clusters.Specs;

internal static class SpecWriter
{
    private static readonly ISerializer Serializer =
        new SerializerBuilder().WithQuotingNecessaryStrings(quoteYaml1_1Strings: true).WithIndentedSequences().DisableAliases().Build();

    /// <summary>Begins a text that no user has, so a fault in it cites no line.</summary>
    internal const string Generated = "# Written by `masterplan apply` for one of its steps.\n";

    /// <summary>Every field but the cluster's name, so that the text also serves for another cluster.</summary>
    public static string Write(ClusterSpec spec)
    {
        var fields = Fields(spec);
        fields.Remove("name");
        return Serializer.Serialize(fields);
    }

    private static OrderedDictionary<string, object> Fields(object section) => new(
        ClusterSpecSchema.Members(section.GetType()).OrderBy(member => member.Name != nameof(WorkerPoolSpec.Name))
            .Select(member => KeyValuePair.Create(SpecBinder.CamelCase(member), Plain(member.GetValue(section)!))),
        StringComparer.Ordinal);

    private static object Plain(object value) => value switch
    {
        IReadOnlyList<WorkerPoolSpec> pools => pools.Select(Fields).ToList(),
        IReadOnlyList<SpecItem> items => items.Select(Fields).ToList(),
        SpecTree tree => Yaml(tree.ToJson()),
        _ when ClusterSpecSchema.IsSpec(value.GetType()) => Fields(value),
        _ => value,
    };

    /// <summary>Every string gets quotes, so that none is read as another type.</summary>
    private static YamlNode Yaml(JsonNode? node) => node switch
    {
        JsonObject fields => new YamlMappingNode(fields.Select(field => KeyValuePair.Create(Yaml(field.Key), Yaml(field.Value)))),
        JsonArray items => new YamlSequenceNode(items.Select(Yaml)),
        JsonValue value when value.TryGetValue(out string? text) => new YamlScalarNode(text) { Style = ScalarStyle.DoubleQuoted },
        _ => new YamlScalarNode(node?.ToJsonString() ?? "null") { Style = ScalarStyle.Plain },
    };
}
