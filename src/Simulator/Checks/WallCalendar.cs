using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Simulator.Checks;

/// <summary>The windows and freezes as docs/tasks/reboots.md describes them. It shares no code with the calendar that it checks.</summary>
internal sealed partial class WallCalendar(MaintenanceSpec spec)
{
    private const string Week = "mon tue wed thu fri sat sun ";
    private readonly TimeZoneInfo _zone = TimeZoneInfo.FindSystemTimeZoneById(spec.TimeZone);

    public bool IsFrozen(DateTimeOffset time) => IsFrozen(Local(time).Date);

    public bool IsOpen(NodeRole role, DateTimeOffset time) => WasOpen(role, time, time);

    public bool WasOpen(NodeRole role, DateTimeOffset from, DateTimeOffset until) =>
        Windows(Of(role), from).First(window => window.Closes > from).Opens <= until;

    public (DateTimeOffset Opens, DateTimeOffset Closes) Next(NodeRole role, DateTimeOffset time) =>
        Windows(Of(role), time).First(window => window.Opens > time);

    /// <summary>A patch takes a window of the masters on a weekday of the workers, if they share one.</summary>
    public DateTimeOffset NextForPatch(DateTimeOffset time)
    {
        var sharesDay = Enum.GetValues<DayOfWeek>().Any(day => OpensOn(spec.Masters, day) && OpensOn(spec.Workers, day));
        return Windows(spec.Masters, time)
            .Select(window => window.Opens)
            .First(opens => opens > time && (!sharesDay || OpensOn(spec.Workers, Local(opens).DayOfWeek)));
    }

    [GeneratedRegex("[0-9]{4}-[0-9]+-[0-9]+")]
    private static partial Regex Date();

    [GeneratedRegex(@"\b(mon|tue|wed|thu|fri|sat|sun)", RegexOptions.IgnoreCase)]
    private static partial Regex Weekday();

    /// <summary>A range may pass the end of the week.</summary>
    private static bool OpensOn(MaintenanceWindowSpec window, DayOfWeek day) => window.Days.Count == 0 || window.Days.Any(range =>
    {
        var ends = Weekday().Matches(range);
        var fromFirst = (Week + Week)[Week.IndexOf(ends[0].Value, StringComparison.OrdinalIgnoreCase)..];
        var days = fromFirst[..(fromFirst.IndexOf(ends[^1].Value, StringComparison.OrdinalIgnoreCase) + 3)];
        return days.Contains($"{day}"[..3], StringComparison.OrdinalIgnoreCase);
    });

    private MaintenanceWindowSpec Of(NodeRole role) => role == NodeRole.Master ? spec.Masters : spec.Workers;

    private DateTime Local(DateTimeOffset time) => TimeZoneInfo.ConvertTime(time, _zone).DateTime;

    private bool IsFrozen(DateTime day) => spec.Freezes.Any(freeze =>
    {
        var dates = Date().Matches(freeze).Select(date => DateTime.Parse(date.Value, CultureInfo.InvariantCulture)).ToList();
        return dates[0] <= day && day <= dates[^1];
    });

    /// <summary>Begins with the window of the day before, which may still be open.</summary>
    private IEnumerable<(DateTimeOffset Opens, DateTimeOffset Closes)> Windows(MaintenanceWindowSpec window, DateTimeOffset time)
    {
        for (var day = Local(time).Date.AddDays(-1); day.Year < DateTime.MaxValue.Year; day = day.AddDays(1))
        {
            if (!OpensOn(window, day.DayOfWeek) || IsFrozen(day))
                continue;

            var opens = WhenClocksShow(day + TimeSpan.Parse(window.Start, CultureInfo.InvariantCulture));
            var closes = opens.AddMinutes(window.Minutes);
            yield return (opens, IsFrozen(day.AddDays(1)) ? Pacer.Earlier(closes, WhenClocksShow(day.AddDays(1))) : closes);
        }
    }

    /// <summary>The first moment at which the zone's clocks show this time, or a later one.</summary>
    private DateTimeOffset WhenClocksShow(DateTime local)
    {
        var asUtc = new DateTimeOffset(local, TimeSpan.Zero);
        var offsets = new[] { asUtc.AddDays(-1), asUtc.AddDays(1) }.Select(_zone.GetUtcOffset);
        var time = asUtc - offsets.Max();
        while (Local(time) < local)
            time = time.AddMinutes(1);
        return time;
    }
}
