using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Host.Tests.Operations.Monitoring.Notifications;

public sealed class PresenceTests
{
    private static readonly DateTimeOffset Noon = new(2031, 3, 3, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(new[] { 4, 8, 12 }, "")]
    [InlineData(new[] { 5, 5, 6 }, "5 minutes")]
    [InlineData(new[] { -60, -59 }, "")]
    [InlineData(new[] { 60, 121 }, "1 hour | 1 hour and 1 minute")]
    [InlineData(new[] { 1441, 4440 }, "1 day | 2 days and 1 hour")]
    public void Each_long_gap_between_writes_is_one_outage(int[] minutes, string lengths)
    {
        var presence = minutes.Aggregate(new Presence(Noon, []), (stored, minute) => stored.Seen(Noon.AddMinutes(minute)));

        string.Join(" | ", presence.Unreported.Select(outage => OutageReport.LengthOf(outage.Until - outage.From))).ShouldBe(lengths);
    }

    [Theory]
    [InlineData(255, 1_000, true)]
    [InlineData(256, 1_000, false)]
    [InlineData(999, 10_000, true)]
    [InlineData(1_000, 10_000, false)]
    [InlineData(2_047, 500_000, true)]
    [InlineData(2_048, 500_000, false)]
    public void A_disk_is_low_below_its_reserve(long freeMebibytes, long totalMebibytes, bool isLow) =>
        new DiskSpace("/data", freeMebibytes << 20, totalMebibytes << 20).IsLow.ShouldBe(isLow);
}
