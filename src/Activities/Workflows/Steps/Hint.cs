using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>A command that Masterplan proposes, as the arguments of <c>masterplan</c>.</summary>
internal sealed record Hint(params IReadOnlyList<string> Arguments)
{
    public string Line => $"masterplan {Join(Arguments)}";

    /// <summary>For Masterplan's own words, and the names of clusters, nodes and runs. None of these has a space.</summary>
    public static Hint Of(string words) => new(words.Split(' '));

    public static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    /// <summary>For sh, bash, zsh and fish. A word with a control character needs bash or zsh.</summary>
    public static string Quote(string word)
    {
        if (word is [not '=', ..] && word.All(letter => char.IsLetterOrDigit(letter) || "_-./:@+,=".Contains(letter)))
            return word;
        if (word.Any(IsControl))
            return $"$'{string.Concat(word.Select(Escape))}'";

        var inner = word.Replace("'", @"'\''", StringComparison.Ordinal);
        return $"'{inner}'";
    }

    /// <summary>C0, DEL and C1; then the separators of lines, and the marks that change the direction of text.</summary>
    public static bool IsControl(char character) => char.IsControl(character)
        || character is '\u061c' or '\u200e' or '\u200f' or (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069');

    public override string ToString() => $"`{Line}`";

    private static string Escape(char letter)
    {
        if (letter is '\'' or '\\')
            return $@"\{letter}";
        if (!IsControl(letter))
            return $"{letter}";

        return string.Concat(Encoding.UTF8.GetBytes([letter]).Select(value => $@"\x{value:x2}"));
    }
}

/// <summary>Sentences whose commands stay data. So each output can show them in its own way, and none searches the text.</summary>
[InterpolatedStringHandler]
internal sealed class HintedText
{
    private readonly List<TextPart> _parts;

    public HintedText(IEnumerable<TextPart> parts) => _parts = [.. parts];

    public HintedText(int literalLength, int formattedCount) => _parts = new(formattedCount + Math.Sign(literalLength));

    public IReadOnlyList<TextPart> Parts => _parts;

    public IEnumerable<Hint> Hints => _parts.Select(part => part.Hint).OfType<Hint>();

    public static implicit operator HintedText(string text) => new([new TextPart(text)]);

    /// <summary>Leaves out the empty ones.</summary>
    public static HintedText Join(string separator, params IEnumerable<HintedText> texts)
    {
        HintedText joined = new([]);
        foreach (var text in texts.Where(text => $"{text}".Length > 0))
        {
            if (joined.Parts.Count > 0)
                joined.AppendLiteral(separator);
            joined.AppendFormatted(text);
        }

        return joined;
    }

    public static HintedText Join(string separator, IEnumerable<Hint> hints) =>
        Join(separator, hints.Select(hint => new HintedText([new(Command: hint.Arguments)])));

    public void AppendLiteral(string text)
    {
        if (_parts is [.., { Text: { } last }])
            _parts[^1] = new(last + text);
        else
            _parts.Add(new(text));
    }

    public void AppendFormatted(Hint hint) => _parts.Add(new(Command: hint.Arguments));

    public void AppendFormatted(HintedText text) => _parts.AddRange(text.Parts);

    public void AppendFormatted<T>(T value) => AppendLiteral($"{value}");

    public void AppendFormatted(IFormattable value, string format) => AppendLiteral(value.ToString(format, CultureInfo.InvariantCulture));

    /// <summary>The function gives the line of each command.</summary>
    public string ToString(Func<Hint, string> lineOf) => string.Concat(_parts.Select(part => part.Text ?? $"`{lineOf(part.Hint!)}`"));

    public override string ToString() => ToString(hint => hint.Line);
}

/// <summary>Either text, or the arguments of a command.</summary>
internal sealed record TextPart(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Text = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? Command = null)
{
    [JsonIgnore]
    public Hint? Hint => Command is null ? null : new(Command);
}
