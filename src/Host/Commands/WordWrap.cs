using System.Text.RegularExpressions;

namespace Masterplan.Host.Commands;

/// <summary>Breaks long lines between words. A command stays on one line, so that it can be pasted.</summary>
internal static partial class WordWrap
{
    private const int Narrowest = 40;
    private const int FirstColumn = 10;

    public static string Apply(string text, int width) => width < Narrowest || text.Length <= width
        ? text
        : string.Join('\n', text.Split('\n').Select(line => Wrap(line, width)));

    private static string Wrap(string line, int width)
    {
        var margin = line.Length - line.TrimStart(' ', '-').Length;
        var indent = line.StartsWith(' ') ? margin + 2 : margin;
        if (line.IndexOf("  ", margin, StringComparison.Ordinal) is > 0 and < FirstColumn and var gap)
            indent = line.Length - line[gap..].TrimStart().Length;

        var wrapped = new StringBuilder();
        var column = 0;
        foreach (var piece in Pieces().Matches(line).Select(match => match.Value))
        {
            var breaks = column > indent && column + piece.Length > width;
            var text = breaks ? new string(' ', indent) + piece.TrimStart() : piece;
            wrapped.Append(breaks ? "\n" : "").Append(text);
            column = (breaks ? 0 : column) + text.Length;
        }

        return wrapped.ToString();
    }

    /// <summary>Spaces, then a quoted command, a command up to the end of the line, or a word.</summary>
    [GeneratedRegex(@" *(?:[^ `]*`[^`]*`[^ ]*|(?<=\A *|: +)(?:[^ ]*masterplan[\w.]*|kubectl|dotnet|export|sudo|curl|exo) .*|[^ ]+)")]
    private static partial Regex Pieces();
}
