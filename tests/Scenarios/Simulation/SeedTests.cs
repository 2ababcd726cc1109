using Masterplan.Host.Simulation;

namespace Masterplan.Scenarios.Simulation;

public sealed class SeedTests
{
    [Theory]
    [InlineData(2, 4)]
    [InlineData(3, 4)]
    [InlineData(5, 4)]
    public Task History_keeps_every_promise_up_to_its_teardown(int seed, int days) => PlayAsync(seed, days);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(18, 4)]
    [InlineData(103, 2)]
    [InlineData(207, 6)]
    [InlineData(208, 6)]
    [InlineData(925, 2)]
    [InlineData(1322, 2)]
    [InlineData(4281, 2)]
    [InlineData(6198, 2)]
    [InlineData(6654, 2)]
    [InlineData(7062, 2)]
    [InlineData(9998, 2)]
    public Task History_that_once_broke_a_promise_keeps_it(int seed, int days) => PlayAsync(seed, days);

    private static async Task PlayAsync(int seed, int days)
    {
        var outcome = await Simulating.PlayAsync(History.Of(seed, days, null));

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Story.ShouldContain(line => line.Text == "The run of cluster-teardown has succeeded.");
    }
}
