using Masterplan.Activities.Workflows.Steps;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Values and characters count as often as aliases repeat them.</summary>
internal sealed record SpecLimits(int Characters, int Depth, int Aliases, int Values, int Pools)
{
    public static SpecLimits OfNewText { get; } = new(Characters: 256 * 1024, Depth: 16, Aliases: 20, Values: 10_000, Pools: 100);

    /// <summary>Earlier releases had no limits. These only protect the stack and the memory.</summary>
    public static SpecLimits OfStoredText { get; } = new(Characters: 1 << 26, Depth: 64, Aliases: 1000, Values: 1_000_000, int.MaxValue);
}

/// <summary>Builds nodes from the parser's events. YamlDotNet's own model overflows the stack on a key that contains itself.</summary>
internal sealed class SpecParser
{
    private readonly Parser _parser;
    private readonly SpecLimits _limits;
    private readonly Dictionary<AnchorName, (SpecNode Node, int Values, int Characters)> _anchors = [];
    private int _aliases;
    private int _values;
    private int _characters;

    private SpecParser(string text, SpecLimits limits) => (_parser, _limits) = (new(new StringReader(text)), limits);

    /// <summary>The only document with content, or null if there is none. Throws a <see cref="ConfigurationException"/>.</summary>
    public static SpecNode? Root(string text, SpecLimits limits)
    {
        const string Expected = "Expected one YAML document with a mapping, as in 'zone: ch-gva-2'.";
        return Documents(text, limits).Where(root => !root.IsNull).ToList() switch
        {
            [] => null,
            [{ Kind: SpecNodeKind.Mapping } root] => root,
            [_] => throw Refusal(Expected),
            var roots => throw Refusal($"A second document begins at line {roots[1].Line}. {Expected}"),
        };
    }

    public static List<SpecNode> Documents(string text, SpecLimits limits)
    {
        if (text.Length > limits.Characters)
            throw Refusal($"The text has {text.Length} characters; a spec may have {limits.Characters}.");
        var yaml = SpecText.AsYaml(text);
        if (limits == SpecLimits.OfNewText && SyntaxFault.OfControlCharacter(yaml) is { } control)
            throw Refusal(control.ToString());
        var parser = new SpecParser(yaml, limits);
        try
        {
            return parser.ReadDocuments();
        }
        catch (YamlException exception)
        {
            throw Refusal(SyntaxFault.Of(yaml, exception).ToString());
        }
        catch (Exception exception) when (exception is InvalidOperationException or ArgumentException or OverflowException)
        {
            // YamlDotNet reports some unclosed brackets and bad escapes like this, without a place.
            var line = (int)(parser._parser.Current?.End.Line ?? 1);
            throw Refusal(new SyntaxFault(line, 1, "Check the brackets, quotes and escapes from here.").ToString());
        }
    }

    private static ConfigurationException Refusal(string message) => new("The spec", "", message);

    private static ConfigurationException Refusal(SpecNode node, string cause) =>
        Refusal(new SyntaxFault(node.Line, node.Column, cause).ToString());

    private static SpecNode At(ParsingEvent place, SpecNodeKind kind) =>
        new(kind, (int)place.Start.Index, (int)place.End.Index, (int)place.Start.Line, (int)place.Start.Column);

    private List<SpecNode> ReadDocuments()
    {
        var roots = new List<SpecNode>();
        _parser.Consume<StreamStart>();
        while (_parser.TryConsume<DocumentStart>(out _))
        {
            roots.Add(Read(depth: 1));
            _parser.Consume<DocumentEnd>();
        }

        _parser.Consume<StreamEnd>();
        return roots;
    }

    private SpecNode Read(int depth)
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
            return Repeat(alias);
        var (values, characters) = (_values, _characters);
        var first = _parser.Consume<NodeEvent>();
        if (depth > _limits.Depth && first is not Scalar)
            throw Refusal($"Line {first.Start.Line} is nested deeper than {_limits.Depth} levels.");
        Count(first, 1, (first as Scalar)?.Value.Length ?? 0);
        if (first is Scalar { Value: var text } && text.Contains(UserText.Undecodable) && _limits == SpecLimits.OfNewText)
            throw Refusal(UserText.Refusal(first.Start.Line + LinesBefore(UserText.Undecodable, (Scalar)first)));

        var node = first switch
        {
            Scalar scalar => ReadScalar(scalar),
            SequenceStart list => ReadList(list, depth),
            _ => ReadMapping((MappingStart)first, depth),
        };
        if (!first.Anchor.IsEmpty)
            _anchors[first.Anchor] = (node, _values - values, _characters - characters);
        return node;
    }

    private SpecNode Repeat(AnchorAlias alias)
    {
        var place = At(alias, SpecNodeKind.Scalar);
        if (++_aliases > _limits.Aliases)
            throw Refusal($"Up to line {place.Line}, the text has more than {_limits.Aliases} aliases.");
        if (!_anchors.TryGetValue(alias.Value, out var anchor))
            throw Refusal(place, $"The alias '*{alias.Value}' must come after the whole value that has the anchor '&{alias.Value}'.");
        Count(alias, anchor.Values, anchor.Characters);
        return anchor.Node with { Start = place.Start, End = place.End, Line = place.Line, Column = place.Column, IsAlias = true };
    }

    private void Count(ParsingEvent place, int values, int characters)
    {
        _values += values;
        _characters += characters;
        if (_values > _limits.Values)
            throw Refusal($"Up to line {place.Start.Line}, the text has more than {_limits.Values} keys and values.");
        if (_characters > _limits.Characters)
            throw Refusal($"Up to line {place.Start.Line}, aliases expand the text to more than {_limits.Characters} characters.");
    }

    /// <summary>The content of a literal block begins below its header, and keeps its lines.</summary>
    private static int LinesBefore(char character, Scalar scalar) =>
        scalar.Style == ScalarStyle.Literal ? 1 + scalar.Value.AsSpan(0, scalar.Value.IndexOf(character)).Count('\n') : 0;

    private static SpecNode ReadScalar(Scalar scalar)
    {
        var isPlain = scalar.Style == ScalarStyle.Plain && scalar.Tag != "tag:yaml.org,2002:str";
        var text = isPlain ? SpecSpellings.WithoutCurlyQuotes(scalar.Value) : scalar.Value;
        return At(scalar, SpecNodeKind.Scalar) with { Text = text, IsBare = isPlain && text.Length == scalar.Value.Length };
    }

    private SpecNode ReadList(SequenceStart first, int depth)
    {
        var items = new List<SpecNode>();
        SequenceEnd? last;
        while (!_parser.TryConsume<SequenceEnd>(out last))
            items.Add(Read(depth + 1));
        var isBare = first.Style == SequenceStyle.Block;
        var end = isBare && items.Count > 0 ? items[^1].End : (int)last.Start.Index + 1;
        return At(first, SpecNodeKind.List) with { Items = items, IsBare = isBare, End = end };
    }

    private SpecNode ReadMapping(MappingStart first, int depth)
    {
        var entries = new List<SpecEntry>();
        var lines = new Dictionary<string, int>(StringComparer.Ordinal);
        MappingEnd? last;
        while (!_parser.TryConsume<MappingEnd>(out last))
        {
            var key = Read(depth + 1);
            if (key.Kind != SpecNodeKind.Scalar)
                throw Refusal(key, "A key must be a string, not a list or mapping.");
            if (!lines.TryAdd(key.Text, key.Line))
                throw Refusal(key, $"Duplicate key '{key.Text}'; line {lines[key.Text]} has it too. Keep one.");
            entries.Add(new(key, Read(depth + 1)));
            if (SpecNode.SourcesOf(entries[^1]).Any(source => source.Kind != SpecNodeKind.Mapping))
                throw Refusal(key, "The merge key '<<' takes a mapping or a list of mappings.");
        }

        var isBare = first.Style == MappingStyle.Block;
        var end = isBare && entries.Count > 0 ? entries[^1].Value.End : (int)last.Start.Index + 1;
        return At(first, SpecNodeKind.Mapping) with { Entries = entries, IsBare = isBare, End = end };
    }
}
