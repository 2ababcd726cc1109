using CsCheck;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Tests.Upgrades;

public sealed class SoakTimeTests
{
    private const string Seed = "0000000000000";

    [Theory]
    [InlineData("2d", 172_800)]
    [InlineData("36h", 129_600)]
    [InlineData("1h30m", 5_400)]
    [InlineData("1s", 1)]
    [InlineData("1.5d", 129_600)]
    [InlineData("2D", 172_800)]
    [InlineData("30d", 2_592_000)]
    public void Days_hours_minutes_and_seconds_add_up(string text, int seconds) => SoakTime.Parse(text).ShouldBe(TimeSpan.FromSeconds(seconds));

    [Theory]
    [InlineData("")]
    [InlineData("2")]
    [InlineData("0d")]
    [InlineData("-1h")]
    [InlineData("2d\n")]
    [InlineData("30m1h")]
    [InlineData("30d1s")]
    [InlineData("٢d")]
    [InlineData("99999999999999d")]
    public void Anything_else_is_refused(string text) => SoakTime.Parse(text).ShouldBeNull();

    [Fact]
    public void A_written_time_is_read_back() => Gen.Int[1, 2_592_000].Select(seconds => TimeSpan.FromSeconds(seconds)).Sample(
        time => SoakTime.Parse($"{time.Days}d{time.Hours}h{time.Minutes}m{time.Seconds}s").ShouldBe(time), seed: Seed, iter: 500);

    [Fact]
    public void No_text_throws_or_gives_a_time_out_of_range() => Gen.String[Gen.Char["0199dhms-. "], 0, 24].Sample(
        text => (SoakTime.Parse(text) ?? SoakTime.Longest).ShouldBeInRange(TimeSpan.FromSeconds(1), SoakTime.Longest), seed: Seed, iter: 2_000);
}
