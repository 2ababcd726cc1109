using System.Text.RegularExpressions;

namespace Masterplan.Operations.Schedules;

/// <summary>Puts the rule of a schedule into words.</summary>
internal static partial class ScheduleWords
{
    private static readonly string[] Days = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];

    /// <summary>Null for a cron expression that no short sentence describes exactly.</summary>
    public static string? Of(string rule) => rule.Replace('?', '*').Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
    {
        ["every", var text] when TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var interval) => Every(interval),
        ["finding", var key] => $"On the finding {key}",
        ["once", "at", var day, var time] => $"Once, {day} {time.TrimEnd('Z')} UTC",
        [var second, "*", "*", "*", "*", "*", _] when Step(second, 60) is { } seconds => Every(TimeSpan.FromSeconds(seconds)),
        [var second, .. var rest] when rest.Length == 6 && Numbers(second) is [_] => OfCron(rest),
        var fields => OfCron(fields),
    };

    private static string? OfCron(string[] fields) => fields switch
    {
        [var minute, "*", "*", "*", "*", _] when Step(minute, 60) is { } minutes => Every(TimeSpan.FromMinutes(minutes)),
        [var minute, var hour, "*", "*", "*", _] when Numbers(minute) is [_] && Step(hour, 24) is { } hours =>
            Every(TimeSpan.FromHours(hours)),
        [var minute, var hour, var day, "*", var weekday, var zone] when (DaysOf(day, weekday), Times(hour, minute)) is ({ } on, { } at) =>
            $"{on} at {at} {zone}",
        _ => null,
    };

    /// <summary>In the largest unit that needs no fraction, as in "90 minutes".</summary>
    public static string Length(TimeSpan interval)
    {
        (double Count, string Unit)[] units =
            [(interval.TotalDays, "day"), (interval.TotalHours, "hour"), (interval.TotalMinutes, "minute")];
        var (count, unit) = units.FirstOrDefault(one => double.IsInteger(one.Count), (Count: interval.TotalSeconds, Unit: "second"));
        return count == 1 ? $"1 {unit}" : $"{count} {unit}s";
    }

    public static string Every(TimeSpan interval)
    {
        var length = Length(interval);
        return length is ['1', ' ', .. var unit] ? $"Every {unit}" : $"Every {length}";
    }

    /// <summary>Only a step that divides the whole range gives equal intervals.</summary>
    private static int? Step(string field, int range)
    {
        if (field == "*")
            return 1;
        if (field.Split('/') is not [var span, var text] || Numbers(text) is not [> 0 and var step] || range % step != 0)
            return null;
        var start = span.Replace($"-{range - 1}", "", StringComparison.Ordinal);
        return span == "*" || Numbers(start) is [var first] && first < step ? step : null;
    }

    private static string? Times(string hours, string minutes)
    {
        var times = Numbers(hours).SelectMany(_ => Numbers(minutes), (hour, minute) => $"{hour:00}:{minute:00}").ToList();
        return times.Count == 0 ? null : string.Join(", ", times);
    }

    private static string? DaysOf(string day, string weekday) => (day, weekday) switch
    {
        ("*", "*") => "Daily",
        ("L", "*") => "On the last day of each month",
        (_, "*") when Numbers(day) is [_, ..] days => $"On day {string.Join(", ", days)} of each month",
        ("*", _) when Weekday().Replace(weekday, "").All(sign => sign is ',' or '-') =>
            "Every " + Weekday().Replace(weekday, NameOf).Replace(",", ", ").Replace("-", " to "),
        _ => null,
    };

    private static string NameOf(Match day) => Numbers(day.Value) is [var number]
        ? Days[number]
        : Days.First(name => name.StartsWith(day.Value, StringComparison.OrdinalIgnoreCase));

    /// <summary>Empty unless the field is a list of numbers.</summary>
    private static int[] Numbers(string field) => NumberList().IsMatch(field) ? [.. field.Split(',').Select(int.Parse)] : [];

    [GeneratedRegex(@"\A[0-9]{1,2}(,[0-9]{1,2})*\z")]
    private static partial Regex NumberList();

    [GeneratedRegex(@"\b([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Weekday();
}
