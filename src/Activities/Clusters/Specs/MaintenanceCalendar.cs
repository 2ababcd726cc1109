using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The weekdays of windows, and the dates of freezes.</summary>
internal static partial class MaintenanceCalendar
{
    private const int MostFreezes = 100;
    private const int LongestFreeze = 366;

    public static bool IsFrozen(MaintenanceSpec spec, DateTimeOffset now)
    {
        var local = TimeZoneInfo.ConvertTime(now, TimeZoneInfo.FindSystemTimeZoneById(spec.TimeZone));
        return FrozenDays(spec)(DateOnly.FromDateTime(local.DateTime));
    }

    /// <summary>Each freeze lasts from a midnight to a midnight in the spec's time zone.</summary>
    internal static IEnumerable<(DateTimeOffset Begins, DateTimeOffset Ends)> Freezes(MaintenanceSpec spec)
    {
        var zone = TimeZoneInfo.FindSystemTimeZoneById(spec.TimeZone);
        return spec.Freezes.Select(ReadFreeze).OfType<Freeze>().Select(freeze => (StartOf(freeze.First), StartOf(freeze.Last.AddDays(1))));

        DateTimeOffset StartOf(DateOnly day) => MaintenanceWindow.Instant(day.ToDateTime(TimeOnly.MinValue), zone);
    }

    internal static Func<DateOnly, bool> FrozenDays(MaintenanceSpec spec)
    {
        var freezes = spec.Freezes.Select(ReadFreeze).OfType<Freeze>().ToList();
        return day => freezes.Exists(freeze => freeze.First <= day && day <= freeze.Last);
    }

    internal static HashSet<DayOfWeek> Weekdays(MaintenanceWindowSpec window) =>
        window.Days.Count == 0 ? [.. Enum.GetValues<DayOfWeek>()] : [.. window.Days.SelectMany(ReadDays)];

    internal static IEnumerable<ConfigurationFault> Faults(MaintenanceSpec spec)
    {
        foreach (var (role, window) in new[] { ("masters", spec.Masters), ("workers", spec.Workers) })
        {
            foreach (var (index, text) in window.Days.Index().Where(day => ReadDays(day.Item).Count == 0))
                yield return new($"maintenance.{role}.days[{index}]", $"'{text}' is not a weekday or a range; write Sat or Mon-Thu.");
        }

        if (spec.Freezes.Count > MostFreezes)
            yield return new("maintenance.freezes", $"{spec.Freezes.Count} freezes are too many; at most {MostFreezes} are possible.");
        foreach (var (index, text) in spec.Freezes.Index())
        {
            if (FreezeFault(text) is { } fault)
                yield return new($"maintenance.freezes[{index}]", $"'{text}' {fault}");
        }
    }

    private static string? FreezeFault(string text) => ReadFreeze(text) switch
    {
        null => "is not a date or a range of dates; write 2026-12-24 or 2026-12-20..2027-01-05.",
        var (first, last) when last < first => "ends before it begins.",
        var (first, last) when last.DayNumber - first.DayNumber >= LongestFreeze => "is longer than a year. Check its years.",
        _ => null,
    };

    /// <summary>Only year, month and day: 01/02/2027 has two meanings.</summary>
    private static Freeze? ReadFreeze(string text)
    {
        var dates = DateRange().Match(text.Trim());
        var first = ReadDate(dates.Groups["first"].Value);
        var last = dates.Groups["last"].Success ? ReadDate(dates.Groups["last"].Value) : first;
        return first is null || last is null ? null : new(first.Value, last.Value);
    }

    private static DateOnly? ReadDate(string text) =>
        DateOnly.TryParseExact(text, "yyyy-M-d", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date) ? date : null;

    /// <summary>Empty if it cannot be read. A range may pass the end of the week, as Fri-Mon does.</summary>
    private static List<DayOfWeek> ReadDays(string text)
    {
        const int Week = 7;
        var ends = DaySeparator().Split(text.Trim()).Select(ReadDay).ToList();
        if (ends.Count > 2 || ends[0] is not { } first || ends[^1] is not { } last)
            return [];
        var count = ((last - first + Week) % Week) + 1;
        return [.. Enumerable.Range((int)first, count).Select(day => (DayOfWeek)(day % Week))];
    }

    /// <summary>Numbers are refused, because weeks begin on different days.</summary>
    private static DayOfWeek? ReadDay(string text) => Enum.GetValues<DayOfWeek>().Cast<DayOfWeek?>()
        .FirstOrDefault(day => text.Length >= 3 && $"{day}".StartsWith(text, StringComparison.OrdinalIgnoreCase));

    [GeneratedRegex(@"\A(?<first>2[0-9]{3}-[0-9]{1,2}-[0-9]{1,2})(\s*(\.\.|/|–|to|\s-\s)\s*(?<last>2[0-9]{3}-[0-9]{1,2}-[0-9]{1,2}))?\z")]
    private static partial Regex DateRange();

    [GeneratedRegex(@"\s*(?:-|–|\.\.)\s*|\s+to\s+")]
    private static partial Regex DaySeparator();

    /// <summary>Both days are frozen.</summary>
    private sealed record Freeze(DateOnly First, DateOnly Last);
}
