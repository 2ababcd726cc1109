using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The duration of a soak, as 2d or 1h30m.</summary>
internal static class SoakTime
{
    public static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    /// <summary>Null for a text that is no duration from one second to <see cref="Longest"/>.</summary>
    public static TimeSpan? Parse(string text)
    {
        var time = DurationText.Parse(text);
        return time >= TimeSpan.FromSeconds(1) && time <= Longest ? time : null;
    }

    public static IEnumerable<ConfigurationFault> Faults(string path, string text) => Parse(text) is null
        ? [new(path, $"'{text}' is not a time from 1s to {Longest.Days}d; write it as 2d, 36h or 1h30m.")]
        : [];
}
