using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Reads YAML 1.1 as kubectl and Helm do: 0644 is octal, yes is a Boolean, and keys can be merged.</summary>
internal sealed partial class KubernetesYaml(string text, bool allowsDuplicateKeys, AliasBudget aliases)
{
    private const int MostLevels = 60;

    private readonly Parser _parser = new(new StringReader(text));
    private readonly Dictionary<AnchorName, (JsonNode? Node, long Values, long Characters, int Levels)> _anchors = [];
    private long _values;
    private long _characters;
    private int _deepest;

    /// <summary>Those with content, each with its first line. Throws <see cref="YamlException"/>.</summary>
    public IEnumerable<(long Line, JsonNode Root)> Documents()
    {
        _parser.Consume<StreamStart>();
        while (_parser.TryConsume<DocumentStart>(out _))
        {
            var line = _parser.Current!.Start.Line;
            if (Read(level: 1) is { } root)
                yield return (line, root);
            _parser.Consume<DocumentEnd>();
        }
    }

    private static YamlException Refusal(ParsingEvent place, string message) => new(place.Start, place.End, message);

    private static JsonNode? ValueOf(Scalar scalar) =>
        scalar.Style != ScalarStyle.Plain || scalar.Tag == "tag:yaml.org,2002:str" ? scalar.Value : scalar.Value switch
        {
            "" or "~" or "null" or "Null" or "NULL" => null,
            "true" or "True" or "TRUE" or "yes" or "Yes" or "YES" or "y" or "Y" or "on" or "On" or "ON" => true,
            "false" or "False" or "FALSE" or "no" or "No" or "NO" or "n" or "N" or "off" or "Off" or "OFF" => false,
            [not '_', ..] when Number(scalar.Value.Replace("_", "", StringComparison.Ordinal)) is { } number => number,
            _ => (JsonNode)scalar.Value,
        };

    private static JsonNode? Number(string word)
    {
        if (long.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole) && !OtherBase().IsMatch(word))
            return whole;
        if (OtherBase().Match(word) is { Success: true } match)
        {
            var radix = match.Groups["hex"].Success ? 16 : match.Groups["bit"].Success ? 2 : 8;
            return Convert.ToInt64(match.Groups["digits"].Value, radix) * (word[0] == '-' ? -1 : 1);
        }

        return Decimal().IsMatch(word) && double.Parse(word, CultureInfo.InvariantCulture) is var number && double.IsFinite(number)
            ? number : null;
    }

    private JsonNode? Read(int level)
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
            return Repeat(alias, level);
        var (first, values, characters, deepest) = (_parser.Consume<NodeEvent>(), _values, _characters, _deepest);
        if (level > MostLevels)
            throw Refusal(first, $"It is nested deeper than {MostLevels} levels.");
        _values++;
        _characters += (first as Scalar)?.Value.Length ?? 0;
        _deepest = level;
        var node = first switch
        {
            Scalar scalar => ValueOf(scalar),
            SequenceStart => ReadList(level),
            _ => ReadMapping(level),
        };
        if (!first.Anchor.IsEmpty)
            _anchors[first.Anchor] = (node, _values - values, _characters - characters, _deepest - level);
        _deepest = Math.Max(deepest, _deepest);
        return node;
    }

    private JsonNode? Repeat(AnchorAlias alias, int level)
    {
        if (!_anchors.TryGetValue(alias.Value, out var anchor))
            throw Refusal(alias, "An alias must come after its anchor. Put a string that begins with * in quotes.");
        if (!aliases.TrySpend(anchor.Values, anchor.Characters))
            throw Refusal(alias, aliases.Refusal);

        _values += anchor.Values;
        _characters += anchor.Characters;
        _deepest = Math.Max(_deepest, level + anchor.Levels);
        if (_deepest > MostLevels)
            throw Refusal(alias, $"Its aliases nest it deeper than {MostLevels} levels.");
        return anchor.Node?.DeepClone();
    }

    private JsonArray ReadList(int level)
    {
        var items = new JsonArray();
        while (!_parser.TryConsume<SequenceEnd>(out _))
            items.Add(Read(level + 1));
        return items;
    }

    private JsonObject ReadMapping(int level)
    {
        var (fields, merged) = (new JsonObject(), new List<JsonNode?>());
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            if (!_parser.TryConsume<Scalar>(out var key))
                throw Refusal(_parser.Current!, "A key must be a string. Templates such as {{ name }} are not expanded.");
            _characters += key.Value.Length;
            var value = Read(level + 1);
            if (key is { Value: "<<", Style: ScalarStyle.Plain })
                merged.AddRange(value is JsonArray sources ? [.. sources] : [value]);
            else if (fields.ContainsKey(key.Value) && !allowsDuplicateKeys)
                throw Refusal(key, $"Duplicate key '{key.Value}'. Keep one, or put --- between two objects.");
            else
                fields[key.Value] = value;
        }

        foreach (var (name, value) in merged.OfType<JsonObject>().SelectMany(source => source))
            fields.TryAdd(name, value?.DeepClone());
        return fields;
    }

    [GeneratedRegex(@"\A[-+]?0((?<hex>[xX])(?<digits>[0-9a-fA-F]{1,15})|(?<bit>[bB])(?<digits>[01]{1,62})|[oO]?(?<digits>[0-7]{1,20}))\z")]
    private static partial Regex OtherBase();

    [GeneratedRegex(@"\A[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?\z")]
    private static partial Regex Decimal();
}
