using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Schedules;
using Masterplan.Server.Pages.Parts;
using Masterplan.Server.Pages.Timeline;

namespace Masterplan.Host.Tests.Server.Pages.Timeline;

public sealed class OutlookTests
{
    private static readonly DateTimeOffset Monday = new(2027, 1, 4, 12, 0, 0, TimeSpan.Zero);
    private static readonly Period Week = new(Monday, Monday.AddDays(7), IsPast: false);

    [Fact]
    public void The_bar_of_a_run_without_an_end_reaches_the_edge() => Week.PercentOf(DateTimeOffset.MaxValue).ShouldBe(100);

    [Fact]
    public void A_freeze_lasts_for_whole_days_and_closes_their_windows()
    {
        var spec = new MaintenanceSpec
        {
            Freezes = ["2026-12-24", "2027-01-03..2027-01-05", "2027-02-01"],
            Workers = new() { Start = "05:00", Days = ["Tue", "Sat"] },
        };

        var rows = (Week with { Events = [.. Outlook.OfCalendar("demo", spec, Week)] }).Rows;

        rows.Select(row => $"{row.Event.What} {row.Event.At:dd HH:mm} to {row.Event.Until:dd HH:mm} x{row.Times}").ShouldBe(
        [
            "Freeze 03 00:00 to 06 00:00 x1",
            "Window of the masters 06 04:00 to 06 05:00 x6",
            "Window of the workers 09 05:00 to 09 06:00 x1",
        ]);
    }

    [Theory]
    [InlineData(24 * 60, false, 7)]
    [InlineData(1, false, 1)]
    [InlineData(24 * 60, true, 7)]
    [InlineData(15, true, 0)]
    public void A_schedule_has_a_mark_for_each_time_unless_it_is_frequent(int minutes, bool isShipped, int marks)
    {
        var line = new ScheduleLine
        {
            Id = "a", Definition = "a", Name = "A", Rule = "", ServesAll = isShipped,
            NextAt = Monday, After = time => time.AddMinutes(minutes),
        };

        Outlook.OfSchedule(new(line, Cluster: null), Week).Count().ShouldBe(marks);
    }

    [Theory]
    [InlineData(-1, "A certificate has expired")]
    [InlineData(3, "The first certificate expires")]
    [InlineData(36, "The first certificate expires")]
    [InlineData(37, null)]
    public void An_expiry_is_listed_if_its_renewal_is_due_this_week(int days, string? what) =>
        (Outlook.OfExpiry("demo", Monday.AddDays(days), Week).SingleOrDefault()?.What).ShouldBe(what);

    [Fact]
    public void Only_punctual_successes_share_a_row()
    {
        var (good, bad) = (Status.Good("succeeded"), Status.Bad("failed"));
        TimelineEvent[] events = [Run(1, good), Run(2, bad), Run(3, bad), Run(4, good, isLate: true), Run(5, good)];

        var rows = (Week with { IsPast = true, Events = events }).Rows;

        rows.Select(row => $"{row.Event.Run!.Id} x{row.Times}").ShouldBe(["5 x2", "4 x1", "3 x1", "2 x1"]);

        static TimelineEvent Run(int hour, Status status, bool isLate = false) =>
            new(EventKind.Run, "demo", "Backup", Monday.AddHours(hour)) { Run = new($"{hour}", "Backup", "demo", status, Monday) { IsLate = isLate } };
    }
}
