namespace Masterplan.Activities.Clusters.Specs;

internal readonly record struct MaintenanceWindow(DateTimeOffset Opens, DateTimeOffset Closes)
{
    public static MaintenanceWindow? Open(MaintenanceSpec spec, NodeRole role, DateTimeOffset now) =>
        Since(spec, role, now).First(window => now < window.Closes) is var first && first.Opens <= now ? first : null;

    public static MaintenanceWindow Next(MaintenanceSpec spec, NodeRole role, DateTimeOffset now) =>
        Since(spec, role, now).First(window => window.Opens > now);

    /// <summary>The windows that are open at any time between the two.</summary>
    internal static IEnumerable<MaintenanceWindow> Between(MaintenanceSpec spec, NodeRole role, DateTimeOffset from, DateTimeOffset to) =>
        Since(spec, role, from).TakeWhile(window => window.Opens < to).Where(window => window.Closes > from);

    public bool HasRoom(DateTimeOffset now, TimeSpan expected) => now >= Opens && now + expected <= Closes;

    /// <summary>
    /// The windows from yesterday's on, without end. One may reach into the next day, unless that is frozen. Its length is real time, also
    /// when the clocks change.
    /// </summary>
    private static IEnumerable<MaintenanceWindow> Since(MaintenanceSpec spec, NodeRole role, DateTimeOffset now)
    {
        var window = role == NodeRole.Master ? spec.Masters : spec.Workers;
        var zone = TimeZoneInfo.FindSystemTimeZoneById(spec.TimeZone);
        var start = TimeOnly.ParseExact(window.Start, "HH:mm", CultureInfo.InvariantCulture);
        var today = DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(now, zone).DateTime);
        var weekdays = MaintenanceCalendar.Weekdays(window);
        var isFrozen = MaintenanceCalendar.FrozenDays(spec);
        for (var day = today.AddDays(-1); day < DateOnly.MaxValue; day = day.AddDays(1))
        {
            if (!weekdays.Contains(day.DayOfWeek) || isFrozen(day))
                continue;
            var opens = Instant(day.ToDateTime(start), zone);
            var closes = opens.AddMinutes(window.Minutes);
            var midnight = Instant(day.AddDays(1).ToDateTime(TimeOnly.MinValue), zone);
            yield return new(opens, closes > midnight && isFrozen(day.AddDays(1)) ? midnight : closes);
        }
    }

    /// <summary>A time that the clocks skip becomes the first one after the gap. Of a time that occurs twice, the first counts.</summary>
    internal static DateTimeOffset Instant(DateTime local, TimeZoneInfo zone)
    {
        while (zone.IsInvalidTime(local))
            local = local.AddMinutes(1);
        return new(local, zone.IsAmbiguousTime(local) ? zone.GetAmbiguousTimeOffsets(local).Max() : zone.GetUtcOffset(local));
    }
}
