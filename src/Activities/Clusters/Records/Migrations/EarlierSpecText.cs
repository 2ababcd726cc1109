using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Records.Migrations;

/// <summary>
/// Earlier releases read null as a string and a list as an empty label. They ignored all that followed an empty first document.
/// A cluster that was built from such a text keeps these values.
/// </summary>
internal static class EarlierSpecText
{
    /// <summary>Damaged values stay as they are, and <see cref="StoredSpec"/> reports them.</summary>
    public static (string Yaml, string Resolved) Migrate(string yaml, string? resolved)
    {
        resolved ??= "{}";
        if (Parse(resolved) is not { } values)
            return (Translate(yaml), resolved);
        if (!values.TryAdd("syntax", ResolvedValues.Syntax))
            return (yaml, resolved);

        return (Translate(yaml), values.ToJsonString());
    }

    private static JsonObject? Parse(string resolved)
    {
        try
        {
            return JsonNode.Parse(resolved) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>A text that means today what this one meant then. Most texts stay as they are.</summary>
    private static string Translate(string yaml)
    {
        try
        {
            return SpecParser.Documents(yaml, SpecLimits.OfStoredText) switch
            {
                [{ Kind: SpecNodeKind.Scalar, Text: "" }, ..] roots when !roots.TrueForAll(root => root.IsNull) => AsComment(yaml),
                [{ Kind: SpecNodeKind.Mapping } root] when Misread(root).Any() => Quoted(yaml.TrimStart(SpecText.ByteOrderMark)),
                _ => yaml,
            };
        }
        catch (ConfigurationException)
        {
            return yaml;
        }
    }

    private static string AsComment(string yaml) =>
        string.Concat(yaml.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n').Select(line => $"# {line}\n"));

    private static string Quoted(string yaml)
    {
        yaml = SpecEditor.WithoutAliases(yaml);
        var misread = Misread(SpecParser.Root(yaml, SpecLimits.OfStoredText)!);
        return misread.Reverse().Aggregate(yaml, (text, node) => SpecEditor.Replace(text, node, $"\"{node.Text}\""));
    }

    private static IEnumerable<SpecNode> Misread(SpecNode node, bool isLabels = false)
    {
        if (node is { IsNull: true, Text.Length: > 0 })
            return [node];
        var ofEntries = node.Entries.SelectMany(entry => isLabels && entry is { Key.Text: not "<<", Value.Kind: not SpecNodeKind.Scalar }
            ? [entry.Value]
            : Misread(entry.Value, entry.Key.Text == "labels"));
        return ofEntries.Concat(node.Items.SelectMany(item => Misread(item)));
    }
}
