namespace Masterplan.Activities.Clusters.Specs;

internal enum SpecNodeKind { Scalar, List, Mapping }

internal sealed record SpecEntry(SpecNode Key, SpecNode Value);

/// <summary>A value of a spec with its place in the text. An alias has its own place, and the children of its anchor.</summary>
internal sealed record SpecNode(SpecNodeKind Kind, int Start, int End, int Line, int Column)
{
    private const string MergeKey = "<<";

    public string Text { get; init; } = "";

    /// <summary>A scalar without quotes, or a list or mapping without brackets.</summary>
    public bool IsBare { get; init; }

    public bool IsAlias { get; init; }

    public IReadOnlyList<SpecNode> Items { get; init; } = [];

    /// <summary>As written, with a merge key if there is one.</summary>
    public IReadOnlyList<SpecEntry> Entries { get; init; } = [];

    public bool IsNull => Kind == SpecNodeKind.Scalar && IsBare && Text is "" or "~" or "null" or "Null" or "NULL";

    public static IReadOnlyList<SpecNode> SourcesOf(SpecEntry entry) => entry switch
    {
        { Key.Text: not MergeKey } => [],
        { Value.Kind: SpecNodeKind.List } => entry.Value.Items,
        _ => [entry.Value],
    };

    /// <summary>A mapping's own keys win, then those of earlier sources (yaml.org/type/merge.html).</summary>
    public IEnumerable<SpecEntry> Merged(Func<string, string> identity)
    {
        var entries = Entries.Where(entry => entry.Key.Text != MergeKey).ToList();
        var taken = entries.Select(entry => identity(entry.Key.Text)).ToHashSet(StringComparer.Ordinal);
        var inherited = Entries.SelectMany(SourcesOf).SelectMany(source => source.Merged(identity));
        entries.AddRange(inherited.Where(entry => taken.Add(identity(entry.Key.Text))));
        return entries;
    }

    /// <summary>Accepts every spelling of the name.</summary>
    public SpecNode? Field(string name) =>
        Merged(SpecSpellings.OfField).FirstOrDefault(entry => SpecSpellings.AreSameField(entry.Key.Text, name))?.Value;

    /// <summary>This node and all below it, except those that an alias repeats.</summary>
    public IEnumerable<SpecNode> Written()
    {
        var children = Items.Concat(Entries.SelectMany(entry => new[] { entry.Key, entry.Value }));
        return IsAlias ? [this] : children.SelectMany(child => child.Written()).Prepend(this);
    }

    /// <summary>The same value on one line, without aliases.</summary>
    public string Inline() => Kind switch
    {
        SpecNodeKind.List => $"[{string.Join(", ", Items.Select(item => item.IsNull ? "null" : item.Inline()))}]",
        SpecNodeKind.Mapping => $"{{{string.Join(", ", Entries.Select(Inline))}}}",
        _ when IsNull || (IsBare && Text.All(char.IsAsciiLetterOrDigit)) => Text,
        _ => JsonSerializer.Serialize(Text),
    };

    private static string Inline(SpecEntry entry)
    {
        var key = entry.Key with { IsBare = entry.Key.IsBare && !entry.Key.IsNull };
        return $"{key.Inline()}: {entry.Value.Inline()}";
    }
}
