using Masterplan.Activities.Health;

namespace Masterplan.Activities.Tests.Health;

public sealed class MasterGaugesTests
{
    [Theory]
    [InlineData(2048, 10, "")]
    [InlineData(null, null, "")]
    [InlineData(2047, 0, "'m' has 2047 MiB free in /var/lib")]
    [InlineData(2048, 11, "The clock of 'm' is 11 s ahead of this host's")]
    [InlineData(2048, -90, "The clock of 'm' is 90 s behind this host's")]
    public void A_short_disk_and_a_wrong_clock_are_found(int? freeMib, int? offsetSeconds, string beginning)
    {
        var gauges = new MasterGauges("m", (long?)freeMib << 20, offsetSeconds * TimeSpan.FromSeconds(1));

        var texts = gauges.Findings().Select(finding => finding.Text.Split([", ", ". "], StringSplitOptions.None)[0]);

        string.Concat(texts).ShouldBe(beginning);
    }
}
