using System.Text.RegularExpressions;
using YamlDotNet.Core;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed partial record SyntaxFault(int Line, int Column, string Cause)
{
    public override string ToString() => $"Not readable as YAML at line {Line}, column {Column}: {Cause}";

    /// <summary>YamlDotNet would take a zero for the end of the text, and ignore the rest.</summary>
    public static SyntaxFault? OfControlCharacter(string yaml) => ControlCharacter().Match(yaml) is { Success: true } found
        ? At(yaml, found.Index, $"The text has the control character U+{(int)found.Value[0]:X4}. Save the file as UTF-8 text without it.")
        : null;

    /// <summary>YamlDotNet may report a tab at the line before it, or at the start of its mapping.</summary>
    public static SyntaxFault Of(string yaml, YamlException exception)
    {
        var (start, end) = (exception.Start, exception.End);
        var tab = IndentingTab().Match(yaml, (int)start.Index);
        var ofTab = At(yaml, tab.Index + tab.Length, "The line is indented with a tab. YAML takes only spaces there.");
        var isAboutTab = ofTab.Line <= end.Line + 1 || exception.Message.Contains(" tab ", StringComparison.Ordinal);
        if (tab.Success && isAboutTab)
            return ofTab;

        // At the end of the text, the parser counts one line too many.
        if (start.Index >= yaml.Length)
            return At(yaml, yaml.TrimEnd().Length, exception.Message);

        return new((int)start.Line, (int)start.Column, exception.Message);
    }

    private static SyntaxFault At(string yaml, int index, string cause)
    {
        var before = yaml.AsSpan(0, index);
        return new(LineEnd().Count(before) + 1, index - before.LastIndexOfAny('\r', '\n'), cause);
    }

    [GeneratedRegex(@"\r\n?|\n")]
    private static partial Regex LineEnd();

    [GeneratedRegex(@"[\p{Cc}-[\t\r\n\x85]]")]
    private static partial Regex ControlCharacter();

    [GeneratedRegex(@"(?<![^\r\n]) *(?=\t)")]
    private static partial Regex IndentingTab();
}
