using System.Text;

namespace Masterplan.Host.Tests.Manual;

/// <summary>The generated part of a page.</summary>
internal sealed class Markdown
{
    private readonly StringBuilder _text = new();

    public static string Code(string text) => $"`{text}`";

    public static string Codes(IEnumerable<string> texts) => string.Join(", ", texts.Select(Code));

    /// <summary>Joins sentences, and leaves out the missing ones.</summary>
    public static string Sentences(params string?[] sentences) =>
        string.Join(' ', sentences.Where(sentence => !string.IsNullOrEmpty(sentence)));

    public void Heading(int level, string title) => _text.Append('#', level).Append($" {title}\n\n");

    public void Paragraph(string? text)
    {
        if (!string.IsNullOrEmpty(text))
            _text.Append($"{Escape(text)}\n\n");
    }

    /// <summary>Writes nothing if there are no rows.</summary>
    public void Table(string[] columns, IEnumerable<string[]> rows)
    {
        var lines = rows.Select(Row).ToList();
        if (lines.Count == 0)
            return;
        _text.Append(Row(columns));
        _text.Append('|').AppendJoin("", columns.Select(_ => "---|")).Append('\n');
        _text.AppendJoin("", lines).Append('\n');
    }

    public override string ToString() => _text.ToString();

    private static string Row(string[] cells)
    {
        var escaped = cells.Select(cell => Escape(cell).Replace("|", @"\|", StringComparison.Ordinal));
        return $"| {string.Join(" | ", escaped)} |\n";
    }

    /// <summary>Outside of code spans, a placeholder in angle brackets would be read as HTML.</summary>
    private static string Escape(string text)
    {
        var parts = text.ReplaceLineEndings(" ").Split('`');
        return string.Join('`', parts.Select((part, index) => index % 2 == 0 ? part.Replace("<", @"\<", StringComparison.Ordinal) : part));
    }
}
