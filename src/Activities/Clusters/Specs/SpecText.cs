using System.Text.RegularExpressions;
using System.Text.Unicode;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Turns a file, as editors and shells save it, into text that a YAML parser reads.</summary>
internal static partial class SpecText
{
    internal const char ByteOrderMark = '\uFEFF';

    /// <summary>Detects UTF-16 and UTF-32 as YAML 1.2 does, in section 5.2. Bytes that are not UTF-8 are read as Windows-1252.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        var encoding = bytes switch
        {
            [0, 0, 0xFE, 0xFF, ..] or [0, 0, 0, _, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: false),
            [0xFF, 0xFE, 0, 0, ..] or [_, 0, 0, 0, ..] => Encoding.UTF32,
            [0xFE, 0xFF, ..] or [0, _, ..] => Encoding.BigEndianUnicode,
            [0xFF, 0xFE, ..] or [_, 0, ..] => Encoding.Unicode,
            [0xEF, 0xBB, 0xBF, ..] => Encoding.UTF8,
            _ when Utf8.IsValid(bytes) => Encoding.UTF8,
            _ => CodePagesEncodingProvider.Instance.GetEncoding(1252)!,
        };
        return encoding.GetString(bytes).TrimStart(ByteOrderMark);
    }

    /// <summary>True for a text with nothing but white space, comments and document markers.</summary>
    public static bool IsBlank(string text)
    {
        try
        {
            return SpecParser.Root(text, SpecLimits.OfNewText) is null;
        }
        catch (ConfigurationException)
        {
            return false;
        }
    }

    /// <summary>After the byte order mark, every character keeps its place, so that the editor can change the original.</summary>
    internal static string AsYaml(string text)
    {
        text = text.TrimStart(ByteOrderMark);
        if (text.AsSpan().TrimStart().StartsWith("```"))
            text = Fence().Replace(text, Blank);
        if (IsJson(text))
            text = JsonToken().Replace(text, token => token.Groups["skipped"].Success ? Blank(token) : token.Value);
        return YamlPadding.Blank(EndOfFile().Replace(text, Blank));
    }

    internal static bool IsJson(string text) => JsonStart().IsMatch(text);

    private static string Blank(Match match) => string.Concat(match.Value.Select(character => character is '\r' or '\n' ? character : ' '));

    /// <summary>Around a block of code that was copied from Markdown.</summary>
    [GeneratedRegex(@"\A\s*```[A-Za-z]*|(?<=[\r\n])```(?=\s*\z)")]
    private static partial Regex Fence();

    [GeneratedRegex("""\A\s*(/[/*]|\{\s*("|/[/*]))""")]
    private static partial Regex JsonStart();

    /// <summary>Matches strings and addresses too, because slashes in them begin no comment.</summary>
    [GeneratedRegex("""
        "(?>[^"\\\r\n]+|\\.)*"?|'[^'\r\n]*'?|\#[^\r\n]*|(?<=\w)://[^\s,\]}]*|(?<skipped>\t+|//[^\r\n]*|/\*(?s:.*?)(\*/|\z))
        """)]
    private static partial Regex JsonToken();

    /// <summary>The mark of DOS.</summary>
    [GeneratedRegex(@"\x1A(?=[\r\n]{0,2}\z)")]
    private static partial Regex EndOfFile();
}
