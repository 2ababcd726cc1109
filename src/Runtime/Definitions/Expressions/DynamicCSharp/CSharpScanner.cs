namespace Masterplan.Runtime.Definitions.Expressions.DynamicCSharp;

/// <summary>Reads marks, names and literals. Throws <see cref="FormatException"/> where the text has something else.</summary>
internal sealed partial class CSharpScanner(string text)
{
    private int _at;

    public bool IsAtEnd => text.AsSpan(_at).IsWhiteSpace();

    private char Next => _at < text.Length ? text[_at] : '\0';

    public bool Take(string mark)
    {
        SkipSpace();
        var rest = text.AsSpan(_at);
        if (!rest.StartsWith(mark))
            return false;
        var isPartOfLonger = (mark, rest.Length > mark.Length ? rest[mark.Length] : ' ') is ("?", '?' or '.') or ("<" or ">" or "!", '=');
        if (!isPartOfLonger)
            _at += mark.Length;
        return !isPartOfLonger;
    }

    public void Demand(string mark)
    {
        if (!Take(mark))
            throw new FormatException($"'{mark}' is missing.");
    }

    public bool TakeWord(string word)
    {
        SkipSpace();
        var isNext = NameAhead().Match(text, _at).Value == word;
        if (isNext)
            _at += word.Length;
        return isNext;
    }

    public string Name()
    {
        SkipSpace();
        return Read(NameAhead()).Value;
    }

    public bool TryConstant(out object? value)
    {
        value = null;
        if (TakeWord("null"))
            return true;
        if (TakeWord("true"))
            value = true;
        else if (TakeWord("false"))
            value = false;
        else if (char.IsAsciiDigit(Next))
            value = Number();
        else if (Next is '"' or '\'')
            value = Quoted(Character());
        return value is not null;
    }

    /// <summary>The text of an interpolated string up to its next hole, or to its end.</summary>
    public (string Text, bool IsLast) Piece()
    {
        var piece = new StringBuilder();
        while (true)
        {
            var character = Character();
            if (character is '{' or '}' && Next == character)
                _at++;
            else if (character is '"' or '{')
                return (piece.ToString(), character == '"');
            piece.Append(character == '\\' ? Escaped() : character);
        }
    }

    /// <summary>The end of a hole, as a format of one argument.</summary>
    public string Format()
    {
        var format = Read(FormatAhead()).Groups[1].Value.Trim();
        return LargeWidth().IsMatch(format) ? throw new FormatException("The format could exhaust the memory.") : $"{{0{format}}}";
    }

    private void SkipSpace()
    {
        while (char.IsWhiteSpace(Next))
            _at++;
    }

    private Match Read(Regex ahead)
    {
        var match = ahead.Match(text, _at);
        _at += match.Length;
        return match.Success ? match : throw new FormatException($"Character {_at + 1} is unexpected.");
    }

    private char Character() => _at < text.Length ? text[_at++] : throw new FormatException("The closing quote is missing.");

    private object Number()
    {
        var digits = Read(NumberAhead()).Value;
        if (TakeWord("m") || TakeWord("M"))
            return decimal.Parse(digits, CultureInfo.InvariantCulture);
        if (digits.Contains('.') || TakeWord("d") || TakeWord("D"))
            return double.Parse(digits, CultureInfo.InvariantCulture);
        var whole = long.Parse(digits, CultureInfo.InvariantCulture);
        return TakeWord("L") || whole > int.MaxValue ? (object)whole : (int)whole;
    }

    private string Quoted(char quote)
    {
        var read = new StringBuilder();
        for (var character = Character(); character != quote; character = Character())
            read.Append(character == '\\' ? Escaped() : character);
        return read.ToString();
    }

    private char Escaped() => Character() switch
    {
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        '0' => '\0',
        var same and ('\\' or '"' or '\'') => same,
        var other => throw new FormatException($"'\\{other}' is no escape."),
    };

    [GeneratedRegex(@"\G[\p{L}_][\p{L}\d_]*")]
    private static partial Regex NameAhead();

    [GeneratedRegex(@"\G[0-9]+(\.[0-9]+)?")]
    private static partial Regex NumberAhead();

    [GeneratedRegex(@"\G\s*([,:][^}]*)?\}")]
    private static partial Regex FormatAhead();

    [GeneratedRegex("[1-9][0-9]{3}")]
    private static partial Regex LargeWidth();
}
