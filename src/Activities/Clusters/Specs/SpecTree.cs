using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>A mapping of any shape that another program reads, such as a chart's values. Its scalars keep their types.</summary>
[JsonConverter(typeof(Converter))]
internal sealed partial record SpecTree
{
    private readonly string _json;

    public SpecTree(JsonObject content) => _json = content.ToJsonString();

    public static SpecTree Empty { get; } = new([]);

    /// <summary>A new copy for each call.</summary>
    public JsonObject ToJson() => JsonNode.Parse(_json)!.AsObject();

    public override string ToString() => _json;

    /// <summary>A scalar without quotes that programs read in different ways is a fault.</summary>
    internal static SpecTree Read(SpecNode mapping, string path, Action<string, SpecNode, string> refuse) =>
        new(Convert(mapping, path, refuse)!.AsObject());

    private static JsonNode? Convert(SpecNode node, string path, Action<string, SpecNode, string> refuse) => node.Kind switch
    {
        SpecNodeKind.Mapping => new JsonObject(node.Merged(key => key).Select(entry =>
            KeyValuePair.Create(entry.Key.Text, Convert(entry.Value, $"{path}.{entry.Key.Text}", refuse)))),
        SpecNodeKind.List => new JsonArray([.. node.Items.Select((item, index) => Convert(item, $"{path}[{index}]", refuse))]),
        _ => Scalar(node, path, refuse),
    };

    private static JsonNode? Scalar(SpecNode node, string path, Action<string, SpecNode, string> refuse)
    {
        var text = node.Text;
        if (!node.IsBare)
            return text;
        if (node.IsNull)
            return null;
        if (text is "true" or "True" or "TRUE" or "false" or "False" or "FALSE")
            return bool.Parse(text);
        if (PlainNumber().IsMatch(text))
            return JsonNode.Parse(text);
        if (SpecSpellings.Boolean(text) is { } flag)
            refuse(path, node, $"'{text}' may be a Boolean or a string. Write {(flag ? "true" : "false")}, or put it in quotes.");
        else if (OtherNumber().IsMatch(text))
            refuse(path, node, $"'{text}' may be a number or a string. Write its shortest decimal form, or put it in quotes.");
        return text;
    }

    /// <summary>Every program reads these back as they are written. Longer ones would be rounded.</summary>
    [GeneratedRegex(@"\A(?=.{1,16}\z)(?!-0\z)-?(0|[1-9][0-9]*)(\.[0-9]*[1-9])?\z")]
    private static partial Regex PlainNumber();

    /// <summary>As in 1.10, 0644, 0x1F, 1e3 and 1_000.</summary>
    [GeneratedRegex(@"\A[-+]?(0[xXoObB][0-9A-Fa-f_]+|([0-9][0-9_]*\.?|[0-9_]*\.[0-9][0-9_]*)([eE][-+]?[0-9]+)?|\.(?i:inf|nan))\z")]
    private static partial Regex OtherNumber();

    private sealed class Converter : JsonConverter<SpecTree>
    {
        public override SpecTree Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonNode.Parse(ref reader)!.AsObject());

        public override void Write(Utf8JsonWriter writer, SpecTree value, JsonSerializerOptions options) => value.ToJson().WriteTo(writer);
    }
}
