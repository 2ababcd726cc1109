using System.Text.RegularExpressions;

namespace Masterplan.Server.Api;

/// <summary>Older audit lines have a start only as a sentence. Their hashes form a chain, so no migration can change them.</summary>
internal static partial class StartSentence
{
    /// <summary>A part that the line lacks is empty.</summary>
    public static (string Reason, string Changes) Read(string who, string what, string? detail)
    {
        if (who.StartsWith("cluster-autoscaler ", StringComparison.Ordinal))
            return (what, "");

        var parts = Start().Match(detail ?? "").Groups;
        return (parts["reason"].Value, parts["changes"].Value);
    }

    [GeneratedRegex(@"\AStart '[^']*'( version \d+)?( with (?<changes>.*?))?(; Reason: (?<reason>.*))?\z", RegexOptions.Singleline)]
    private static partial Regex Start();
}
