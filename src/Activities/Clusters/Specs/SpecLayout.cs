using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Writes parsed YAML in another layout. Each scalar keeps its type.</summary>
internal static partial class SpecLayout
{
    /// <summary>Whether the text has an alias or a merge key.</summary>
    public static bool HasRepetitions(SpecNode root) =>
        root.Written().Any(node => node.IsAlias || node.Entries.Any(entry => SpecNode.SourcesOf(entry).Count > 0));

    public static string OnOneLine(SpecNode node)
    {
        if (node.Kind == SpecNodeKind.Scalar)
            return Scalar(node);
        if (node.Kind == SpecNodeKind.List)
            return "[" + string.Join(", ", node.Items.Select(OnOneLine)) + "]";

        return "{" + string.Join(", ", EntriesOf(node).Select(entry => $"{Scalar(entry.Key)}: {OnOneLine(entry.Value)}")) + "}";
    }

    /// <summary>A field on each line. Aliases become their values, and the keys with x-, which hold anchors, are left out.</summary>
    public static string Expanded(SpecNode root)
    {
        var entries = EntriesOf(root).Where(entry => !entry.Key.Text.StartsWith("x-", StringComparison.Ordinal));
        return string.Concat(LinesOf(root with { Entries = [.. entries] }).Select(line => line + "\n"));
    }

    /// <summary>The end of a value, with the comments that follow on its last line, or that are indented below its key.</summary>
    public static int EndWithComments(string text, SpecNode? key, SpecNode value)
    {
        // A block of lines ends where the next key begins.
        var end = text.AsSpan(0, value.End).TrimEnd().Length;
        for (var comment = Comment().Match(text, end); comment.Success; comment = comment.NextMatch())
        {
            var indent = comment.Groups["indent"];
            if (indent.Success && indent.Length < (key ?? value).Column)
                break;
            end = comment.Index + comment.Length;
        }

        return end;
    }

    private static IEnumerable<SpecEntry> EntriesOf(SpecNode mapping) => mapping.Merged(key => key);

    private static bool FitsOnOneLine(SpecNode node) => node is { Entries: [], Items: [] };

    private static IEnumerable<string> LinesOf(SpecNode node)
    {
        if (FitsOnOneLine(node))
            return [OnOneLine(node)];
        if (node.Kind == SpecNodeKind.List)
            return node.Items.SelectMany(item => LinesOf(item).Select((line, index) => (index == 0 ? "- " : "  ") + line));

        return EntriesOf(node).SelectMany(LinesOf).DefaultIfEmpty("{}");
    }

    private static IEnumerable<string> LinesOf(SpecEntry entry)
    {
        if (FitsOnOneLine(entry.Value))
            return [$"{Scalar(entry.Key)}: {OnOneLine(entry.Value)}"];

        return LinesOf(entry.Value).Select(line => $"  {line}").Prepend($"{Scalar(entry.Key)}:");
    }

    private static string Scalar(SpecNode node)
    {
        if (node.IsNull && node.Text.Length == 0)
            return "null";

        return node.IsBare && Word().IsMatch(node.Text) ? node.Text : YamlText.DoubleQuoted(node.Text);
    }

    /// <summary>Includes every number, Boolean and null. Any other scalar is a string, with or without quotes.</summary>
    [GeneratedRegex(@"\A(~|[+-]?[A-Za-z0-9_.][A-Za-z0-9_.+-]*)\z")]
    private static partial Regex Word();

    [GeneratedRegex(@"\G([ \t]*|(\s*\n)(?<indent> *))#[^\r\n]*", RegexOptions.ExplicitCapture)]
    private static partial Regex Comment();
}
