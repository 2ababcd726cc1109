using Masterplan.Simulator;

namespace Masterplan.Scenarios.Simulation;

[Trait("Length", "long")]
public sealed class SeedTests
{
    [Theory]
    [InlineData(2, 4)]
    [InlineData(3, 4)]
    [InlineData(5, 4)]
    [InlineData(7302, 400)]
    public async Task History_keeps_every_promise_up_to_its_teardown(int seed, int days)
    {
        var outcome = await Simulating.PlayAsync(History.Of(seed, days, null));

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Story.ShouldContain(line => line.Text == "The run of cluster-teardown has succeeded.", outcome.Told());
    }
}
