using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record NodeTaint(string Key, string Value, string Effect)
{
    private static readonly Regex Pattern = new(@"^(?<key>[^=:]+)(=(?<value>[^=:]*))?:(?<effect>NoSchedule|PreferNoSchedule|NoExecute)\z");
    private static readonly Regex KeyPattern =
        new(@"^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?\z");
    private static readonly Regex ValuePattern = new(@"^([A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?)?\z");

    /// <summary>A node has at most one taint with the same key and effect.</summary>
    public string Id => $"{Key}:{Effect}";

    /// <summary>Reads key=value:effect or key:effect.</summary>
    public static NodeTaint? Parse(string text) =>
        Pattern.Match(text) is { Success: true } match
            ? new(match.Groups["key"].Value, match.Groups["value"].Value, match.Groups["effect"].Value) : null;

    public static bool IsKey(string text) => KeyPattern.IsMatch(text);

    public static bool IsValue(string text) => ValuePattern.IsMatch(text);
}
