using Masterplan.Host.Simulation;

namespace Masterplan.Scenarios.Simulation;

/// <summary>Histories of 400 days that once broke a promise. `./test --all` gives them a process of their own.</summary>
[Trait("Length", "long")]
public sealed class WholeLifeTests
{
    private const int Days = 400;

    [Fact]
    public Task Whole_history_keeps_every_promise() => SeedTests.PlayAsync(History.Of(seed: 1002, Days, null));

    [Theory]
    [InlineData(9, 107)]
    [InlineData(14, 36)]
    [InlineData(16, 267, 282, 337)]
    [InlineData(23, 11, 29)]
    [InlineData(33, 192)]
    [InlineData(46, 82)]
    [InlineData(46, 392)]
    [InlineData(52, 116, 137)]
    [InlineData(71, 35)]
    [InlineData(82, 380)]
    [InlineData(92, 355)]
    [InlineData(98, 363)]
    [InlineData(1009, 108)]
    [InlineData(1106, 239)]
    [InlineData(1111, 12, 42, 59, 86, 112)]
    public Task History_shrunk_to_the_days_of_its_fault_keeps_every_promise(int seed, params int[] days)
    {
        var whole = History.Of(seed, Days, null);
        var kept = whole.Episodes.Where(episode => days.Contains(whole.DayOf(episode.At))).ToList();
        kept.Count.ShouldBe(days.Length);

        return SeedTests.PlayAsync(whole with { Episodes = kept, Days = days[^1] + 1 });
    }
}
