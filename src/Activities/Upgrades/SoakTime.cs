using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Upgrades;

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
}
