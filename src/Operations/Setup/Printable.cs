using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Setup;

/// <summary>
/// Keeps text from steering a terminal or forging lines. A control character is written as in JSON, so a line of JSON keeps its values.
/// </summary>
internal static class Printable
{
    public static bool IsPlain(string text) => !text.Any(Hint.IsControl);

    /// <summary>For a cell of a table, a label or a line of the log.</summary>
    public static string Line(string text) => Escape(text, kept: "");

    /// <summary>Every further line is indented, so that none looks like an entry of its own.</summary>
    public static string Message(string text)
    {
        var lines = Escape(text.Replace("\r\n", "\n", StringComparison.Ordinal), kept: "\n\t").Split('\n');
        return string.Join('\n', lines.Select((line, index) => index == 0 || line is "" or [' ', ' ', ..] ? line : $"  {line}"));
    }

    /// <summary>A file's content keeps its lines. A carriage return without a line feed would overwrite its line.</summary>
    public static string File(string text) =>
        string.Join("\r\n", text.Split("\r\n").Select(part => Escape(part.Replace('\r', '\n'), kept: "\n\t")));

    private static string Escape(string text, string kept)
    {
        if (IsPlain(text))
            return text;
        var escaped = new StringBuilder(text.Length);
        foreach (var character in text)
            if (Hint.IsControl(character) && !kept.Contains(character))
                escaped.Append($"\\u{(int)character:x4}");
            else
                escaped.Append(character);
        return escaped.ToString();
    }
}
