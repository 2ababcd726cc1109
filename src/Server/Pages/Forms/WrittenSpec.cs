using Masterplan.Server.Elsa.Requests;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Masterplan.Server.Pages.Forms;

/// <summary>A spec's YAML as a tree that spec.js can change and write again. It may have faults, since forms return with them. Each key
/// and scalar is a string with its YAML source, so that <c>3</c> and <c>"3"</c> stay different.</summary>
internal static class WrittenSpec
{
    private const int Deepest = 10;

    /// <summary>Null unless the text is one mapping without aliases, tags and repeated keys.</summary>
    public static JsonObject? Read(string yaml)
    {
        try
        {
            var parser = new Parser(new StringReader(yaml));
            parser.Consume<StreamStart>();
            if (!parser.TryConsume<DocumentStart>(out _))
                return [];
            var root = Node(parser, depth: 0);
            parser.Consume<DocumentEnd>();
            parser.Consume<StreamEnd>();
            return root as JsonObject;
        }
        catch (Exception exception) when (exception is YamlException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>A spec may also spell <c>diskGib</c> as <c>disk_gib</c> or <c>disk-gib</c>.</summary>
    public static JsonNode? Field(JsonNode? section, string name) =>
        (section as JsonObject)?.FirstOrDefault(field => Letters(field.Key).Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>As people type it into a field.</summary>
    public static string Show(JsonNode? node) => node switch
    {
        JsonArray items => string.Join(", ", items.Select(Show)),
        JsonObject map => string.Join(", ", map.Select(pair => $"{Unquoted(pair.Key)}={Show(pair.Value)}")),
        _ => Unquoted($"{node}"),
    };

    private static JsonNode Node(Parser parser, int depth)
    {
        if (depth > Deepest || parser.Accept<NodeEvent>(out var next) && !next.Tag.IsEmpty)
            throw new YamlException("The YAML is too deep, or has a tag.");
        if (parser.TryConsume<Scalar>(out var scalar))
            return Source(scalar);
        if (parser.TryConsume<SequenceStart>(out _))
        {
            var items = new JsonArray();
            while (!parser.TryConsume<SequenceEnd>(out _))
                items.Add(Node(parser, depth + 1));
            return items;
        }

        parser.Consume<MappingStart>();
        var map = new JsonObject();
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            if (!map.TryAdd(Key(parser.Consume<Scalar>()), Node(parser, depth + 1)))
                throw new YamlException("The YAML repeats a key.");
        }

        return map;
    }

    /// <summary>A spec that came as JSON has quotes around every key.</summary>
    private static string Key(Scalar key)
    {
        var isName = key.Value.Length > 0 && key.Value.All(char.IsAsciiLetter);
        return isName && !key.Value.Equals("null", StringComparison.OrdinalIgnoreCase) ? key.Value : Source(key);
    }

    private static string Source(Scalar scalar)
    {
        var isPlain = scalar.Style == ScalarStyle.Plain && !scalar.Value.Contains('\n');
        return isPlain ? scalar.Value : JsonSerializer.Serialize(scalar.Value, ElsaJson.Options);
    }

    private static string Unquoted(string source) => source.StartsWith('"') ? JsonSerializer.Deserialize<string>(source)! : source;

    private static string Letters(string key) => string.Concat(key.Where(char.IsAsciiLetterOrDigit));
}
