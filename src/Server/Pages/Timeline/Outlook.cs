using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Schedules;
using Masterplan.Server.Pages.Clusters;
using Masterplan.Server.Pages.Schedules;

namespace Masterplan.Server.Pages.Timeline;

/// <summary>Derives events from the calendars of clusters, from their care and from schedules.</summary>
internal static class Outlook
{
    /// <summary>More marks would touch each other, so they become one bar.</summary>
    private const int MostMarks = 200;

    public static IEnumerable<TimelineEvent> OfCalendar(string cluster, MaintenanceSpec spec, Period period)
    {
        var freezes =
            from freeze in MaintenanceCalendar.Freezes(spec)
            where freeze.Ends > period.From && freeze.Begins < period.To
            select new TimelineEvent(EventKind.Freeze, cluster, "Freeze", freeze.Begins) { Until = freeze.Ends };
        var windows =
            from role in Enum.GetValues<NodeRole>()
            from window in MaintenanceWindow.Between(spec, role, period.From, period.To)
            let what = $"Window of the {ClusterPlan.Word(role)}s"
            select new TimelineEvent(EventKind.Window, cluster, what, window.Opens) { Until = window.Closes };
        return freezes.Concat(windows);
    }

    /// <summary>The shipped checks run every few minutes. They appear as the work that is due for each cluster.</summary>
    public static IEnumerable<TimelineEvent> OfSchedule(ScheduleRow row, Period period)
    {
        var line = row.Line;
        if (line.NextAt is not { } next || IsFrequentCheck(line, next))
            return [];

        var first = new TimelineEvent(EventKind.Planned, row.ShownCluster, line.Title, next)
        {
            Path = $"{SchedulePages.Path}#schedule-{Uri.EscapeDataString(line.Id)}",
            Remark = line.Cluster is null ? line.When : $"{line.Name}: {line.When}",
        };
        return Repeat(first, line.After, period);
    }

    public static IEnumerable<TimelineEvent> OfCare(
        ClusterStatus cluster, IReadOnlyList<ScheduleRow> schedules, DateTimeOffset now, Period period)
    {
        var events = new List<TimelineEvent>();
        if (NextWork.Backup(cluster, schedules, now) is { At: { } backup, Name: var name })
        {
            var first = Planned(name, backup) with { Remark = ScheduleWords.Every(cluster.Backup.Pace) };
            events.AddRange(Repeat(first, time => time + cluster.Backup.Pace, period));
        }

        if (NextWork.Renewal(cluster, schedules, now) is { At: { } at } renewal)
            events.Add(Planned(renewal.Name, at));
        if (cluster.Patches is { Next: { } patch, NextAt: { } due })
            events.Add(Planned($"Patch to {patch}", due));
        if (cluster.Upgrade is { Run: not null, SoakEnds: { } end } upgrade && end > now)
            events.Add(Planned($"End of the soak of {upgrade.To}", end));

        return events.Where(one => one.At < period.To);

        TimelineEvent Planned(string what, DateTimeOffset time) =>
            new(EventKind.Planned, cluster.Cluster, what, time) { Path = ClusterPath.Of(cluster.Cluster) };
    }

    /// <summary>It is listed from the time at which a renewal is due, even if it comes after the period.</summary>
    public static IEnumerable<TimelineEvent> OfExpiry(string cluster, DateTimeOffset expiry, Period period)
    {
        if (!CertificateLife.IsShort(CertificateLife.Days(expiry - period.To)))
            return [];

        var what = expiry < period.From ? "A certificate has expired" : "The first certificate expires";
        return [new(EventKind.Expiry, cluster, what, expiry) { Path = ClusterPath.Of(cluster) }];
    }

    private static bool IsFrequentCheck(ScheduleLine line, DateTimeOffset next) =>
        line.ServesAll && line.After(next) - next < TimeSpan.FromDays(1);

    private static List<TimelineEvent> Repeat(TimelineEvent first, Func<DateTimeOffset, DateTimeOffset?> after, Period period)
    {
        var events = new List<TimelineEvent>();
        for (DateTimeOffset? time = first.At; time < period.To; time = after(time.Value))
        {
            if (events.Count == MostMarks)
                return [first with { Until = period.To }];

            events.Add(first with { At = time.Value });
        }

        return events;
    }
}
