using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Clusters.Specs;

public sealed class MaintenanceCalendarTests
{
    /// <summary>A Wednesday.</summary>
    private static readonly DateTimeOffset Now = DateTimeOffset.Parse("2026-12-16T12:00:00Z");

    [Theory]
    [InlineData("masters: {days: [Sat]}", "2026-12-19T04:00Z")]
    [InlineData("masters: {days: [wednesday]}", "2026-12-23T04:00Z")]
    [InlineData("masters: {days: [Fri – MON]}", "2026-12-18T04:00Z")]
    [InlineData("masters: {days: [Sun to Tues]}", "2026-12-20T04:00Z")]
    [InlineData("freezes: [2026-12-17]", "2026-12-18T04:00Z")]
    [InlineData("freezes: [2026-12-10..2027-1-5, 2027-01-06 - 2027-01-07]", "2027-01-08T04:00Z")]
    [InlineData("masters: {days: [Sat]}, freezes: [2026-12-19/2026-12-26]", "2027-01-02T04:00Z")]
    [InlineData("timeZone: Pacific/Auckland, masters: {days: [Fri]}", "2026-12-17T15:00Z")]
    [Trait("Needs", "system")]
    public void The_next_window_is_on_a_listed_day_that_is_not_frozen(string fields, string opens) =>
        MaintenanceWindow.Next(Read(fields), NodeRole.Master, Now).Opens.ShouldBe(DateTimeOffset.Parse(opens));

    [Fact]
    public void A_window_belongs_to_the_day_on_which_it_opens_and_closes_when_a_freeze_begins()
    {
        const string Night = "masters: {days: [Wed], start: '23:00', minutes: 180}";
        MaintenanceWindow.Open(Read(Night), NodeRole.Master, Now.AddHours(13)).ShouldNotBeNull();

        var frozen = Read($"{Night}, freezes: [2026-12-17]");
        MaintenanceWindow.Open(frozen, NodeRole.Master, Now.AddHours(11))!.Value.Closes.ShouldBe(Now.AddHours(12));
        MaintenanceWindow.Open(frozen, NodeRole.Master, Now.AddHours(13)).ShouldBeNull();
    }

    [Fact]
    [Trait("Needs", "system")]
    public void No_window_is_open_in_a_freeze()
    {
        var random = new Random(1);
        string[] zones = ["UTC", "Europe/Zurich", "Pacific/Auckland", "America/Santiago"];
        for (var round = 0; round < 2_000; round++)
        {
            var first = Now.AddDays(random.Next(400));
            var spec = new MaintenanceSpec
            {
                TimeZone = zones[random.Next(zones.Length)],
                Masters = new() { Start = $"{random.Next(24):00}:30", Minutes = random.Next(15, 1441) },
                Freezes = [$"{first:yyyy-MM-dd}..{first.AddDays(random.Next(3)):yyyy-MM-dd}"],
            };
            var time = first.AddMinutes(random.Next(-2_000, 5_000));

            (MaintenanceCalendar.IsFrozen(spec, time) && MaintenanceWindow.Open(spec, NodeRole.Master, time) is not null).ShouldBeFalse();
            MaintenanceCalendar.IsFrozen(spec, MaintenanceWindow.Next(spec, NodeRole.Master, time).Opens).ShouldBeFalse();
        }
    }

    [Fact]
    public void Ambiguous_days_and_dates_are_refused_together()
    {
        const string Fields = "workers: {days: [6, S, 'Sat, Sun', Mon-]}, freezes: [01/02/2027, 2026-02-30, 2027-01-05..2026-12-20, 2026-12-20..2028-01-05]";

        Should.Throw<ConfigurationException>(() => Read(Fields)).Faults.Select(fault => fault.Path).ShouldBe(
            [.. Enumerable.Range(0, 4).SelectMany(index => new[] { $"maintenance.workers.days[{index}]", $"maintenance.freezes[{index}]" })],
            ignoreOrder: true);
    }

    private static MaintenanceSpec Read(string fields) => ClusterSpecReader.Read($"maintenance: {{{fields}}}", "demo").Maintenance;
}
