using System.Text.RegularExpressions;

namespace Masterplan.Activities.Specs;

/// <summary>A duration in days, hours, minutes and seconds, as 2d or 1h30m.</summary>
public static partial class SoakTime
{
    public static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    /// <summary>Null for a text that is no duration from one second to <see cref="Longest"/>.</summary>
    public static TimeSpan? Parse(string text)
    {
        var match = Pattern().Match(text);
        var time = TimeSpan.FromDays(Part(1), Part(2), Part(3), Part(4));
        return time > TimeSpan.Zero && time <= Longest ? time : null;

        int Part(int group)
        {
            var digits = match.Groups[group];
            return digits.Success ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : 0;
        }
    }

    [GeneratedRegex(@"^(?:([0-9]{1,4})d)?(?:([0-9]{1,5})h)?(?:([0-9]{1,6})m)?(?:([0-9]{1,8})s)?\z")]
    private static partial Regex Pattern();
}
