using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Turns a spec, as people write and paste it, into text that a YAML parser reads.</summary>
internal static partial class SpecText
{
    internal const char ByteOrderMark = '\uFEFF';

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
