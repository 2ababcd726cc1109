using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// Turns the tabs and no-break spaces that editors and web pages put into YAML's structure into spaces.
/// Those in values stay, and every character keeps its place.
/// </summary>
internal static partial class YamlPadding
{
    public static string Blank(string text)
    {
        if (!Padding().IsMatch(text))
            return text;

        var lines = Line().Matches(text).Select(line => line.Value).ToArray();
        for (var at = 0; at < lines.Length; at++)
        {
            lines[at] = BlankLine(lines[at]);
            if (BlockHeader().Match(lines[at]) is { Success: true } header)
                at += BlankBlock(lines.AsSpan(at + 1), header);
        }

        return string.Concat(lines);
    }

    /// <summary>Returns the number of lines in the block. A line that is indented with real spaces is content.</summary>
    private static int BlankBlock(Span<string> lines, Match header)
    {
        var parent = header.Groups["indent"].Length;
        int? indent = header.Groups["width"] is { Success: true } width ? parent + width.Value[0] - '0' : null;
        for (var at = 0; at < lines.Length; at++)
        {
            var blanked = BlankLine(lines[at]);
            var spaces = IndentOf(lines[at]);
            if (!string.IsNullOrWhiteSpace(blanked))
            {
                if (IndentOf(blanked) <= parent)
                    return at;

                // YAML cannot detect the indentation from a line whose content begins with a tab.
                var isReal = spaces > parent && lines[at][spaces] != '\t';
                indent ??= isReal ? spaces : IndentOf(blanked);
            }

            if (indent is null || spaces < indent)
                lines[at] = blanked;
        }

        return lines.Length;
    }

    private static int IndentOf(string line) => line.Length - line.TrimStart(' ').Length;

    private static string BlankLine(string line)
    {
        var blanked = Padding().Replace(line, found => new string(' ', found.Length)).ToCharArray();
        var values = Quoted().Matches(line).Append(PlainValue().Match(line).Groups["value"]);
        foreach (var value in values)
            value.ValueSpan.CopyTo(blanked.AsSpan(value.Index));

        return new(blanked);
    }

    [GeneratedRegex(@"[^\r\n]*(\r\n?|\n|\z)")]
    private static partial Regex Line();

    [GeneratedRegex(
        @"\A(?<indent> *(- +)*)([^\s#-][^#]*:|-) +([&!]\S+ +)*[|>][+-]?(?<width>[1-9])?[+-]?(\s+#.*)?\s*\z",
        RegexOptions.NonBacktracking)]
    private static partial Regex BlockHeader();

    [GeneratedRegex("""
        (?<![^\s\[{,:])("(?>[^"\\\r\n]+|\\.)*"|'(?>[^'\r\n]+|'')*')
        """)]
    private static partial Regex Quoted();

    [GeneratedRegex("""\A(?>[ -]*)[^\s\[{#"'][^:]*: +(?<value>[^\s\[{&!"'].*)""")]
    private static partial Regex PlainValue();

    [GeneratedRegex("""
        (?<![^\r\n]) (?>[\t\p{Zs}\u200B\uFEFF]+) (?=[\r\n\#]|\z)  # tabs on a line without content
        | (?<![^\r\n:,-]) \x20* [\p{Zs}-[\x20]] \p{Zs}*          # no-break spaces, as copied from a web page
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Padding();
}
