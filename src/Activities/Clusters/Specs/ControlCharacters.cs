using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>One rule for every string of a spec, so that a new field has it without further code.</summary>
internal static partial class ControlCharacters
{
    public static IEnumerable<ConfigurationFault> FaultsOf(ClusterSpec spec)
    {
        foreach (var field in SpecField.AllOf(spec).SelectMany(field => field.Parts))
        {
            var hasLines = field.Member.IsDefined(typeof(MultilineAttribute), inherit: false);
            var forbidden = hasLines ? InLines() : InOneLine();
            if (forbidden.Match(field.Text) is { Success: true } found)
                yield return new(field.Path, Describe(found.Value[0]));
        }
    }

    private static string Describe(char character) => character is '\r' or '\n'
        ? "It has a line end. Write the value on one line."
        : $"It has the invisible character U+{(int)character:X4}. Remove it.";

    [GeneratedRegex(@"[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\uFFFE\uFFFF]")]
    private static partial Regex InOneLine();

    /// <summary>Texts need soft hyphens, joiners and marks of direction, as in emoji and in Persian.</summary>
    [GeneratedRegex(@"[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\uFFFE\uFFFF-[\t\r\n\u00AD\u200C-\u200F\u2060]]")]
    private static partial Regex InLines();
}
