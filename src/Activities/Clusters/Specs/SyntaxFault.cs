using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The parser reports where it gave up. This finds the place that the user has to change.</summary>
internal sealed partial record SyntaxFault(int Line, int Column, string Cause)
{
    public override string ToString() => $"Not readable as YAML at line {Line}, column {Column}: {Cause}";

    /// <summary>YamlDotNet would take a zero for the end of the text, and ignore the rest.</summary>
    public static SyntaxFault? OfControlCharacter(string yaml) => ControlCharacter().Match(yaml) is { Success: true } found
        ? At(yaml, found.Index, $"The text has the control character U+{(int)found.Value[0]:X4}. Save the file as UTF-8 text without it.")
        : null;

    /// <summary>The lines are those that the parser reported. Null if no common cause fits them.</summary>
    public static SyntaxFault? CauseIn(string yaml, int firstLine, int lastLine)
    {
        if (Unclosed(yaml) is { } unclosed && unclosed.Line <= lastLine)
            return unclosed;
        var lineStart = LineEnd().Matches(yaml).Take(firstLine - 1).LastOrDefault() is { } end ? end.Index + end.Length : 0;
        return IndentingTab().Match(yaml, lineStart) is { Success: true } tab
            ? At(yaml, tab.Index + tab.Length - 1, "The line is indented with a tab. YAML takes only spaces there.")
            : null;
    }

    private static SyntaxFault? Unclosed(string yaml)
    {
        var open = new Stack<int>();
        foreach (var token in Token().EnumerateMatches(yaml))
        {
            var character = yaml[token.Index];
            if (character is '"' or '\'' && (token.Length == 1 || yaml[token.Index + token.Length - 1] != character))
                return At(yaml, token.Index, $"The quote is not closed. Add the missing {character}.");
            if (character is '[' or '{')
                open.Push(token.Index);
            if (character is not (']' or '}'))
                continue;
            if (open.Count == 0)
                return At(yaml, token.Index, $"The '{character}' closes nothing. Remove it, or add its opening bracket.");
            if (Closing(yaml[open.Peek()]) != character)
                break;
            open.Pop();
        }

        return open.TryPeek(out var index)
            ? At(yaml, index, $"The '{yaml[index]}' is not closed. Add the missing '{Closing(yaml[index])}'.")
            : null;
    }

    private static char Closing(char bracket) => bracket == '[' ? ']' : '}';

    private static SyntaxFault At(string yaml, int index, string cause)
    {
        var before = yaml.AsSpan(0, index);
        return new(LineEnd().Count(before) + 1, index - before.LastIndexOfAny('\r', '\n'), cause);
    }

    [GeneratedRegex(@"\r\n?|\n")]
    private static partial Regex LineEnd();

    [GeneratedRegex(@"[\p{Cc}-[\t\r\n\x85]]")]
    private static partial Regex ControlCharacter();

    [GeneratedRegex(@"(?<![^\r\n]) *\t")]
    private static partial Regex IndentingTab();

    /// <summary>A quoted string up to the end of its line, a comment, or a bracket.</summary>
    [GeneratedRegex("""
        (?<![^\s\[{,:])("(?>[^"\\\r\n]+|\\.)*"?|'(?>[^'\r\n]+|'')*'?)|(?<!\S)\#[^\r\n]*|[\[\]{}]
        """)]
    private static partial Regex Token();
}
