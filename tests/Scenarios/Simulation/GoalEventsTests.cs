using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios.Simulation;

[Trait("Length", "long")]
public sealed class GoalEventsTests
{
    [Fact]
    public async Task The_remedies_bring_back_a_master_with_another_address()
    {
        var outcome = await Simulating.PlayScriptAsync(Script.Of(masters: 3, "backup; master-moves"));

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Story.Count(line => line.Text.Contains("masterplan master-replace"))
            .ShouldBe(1, outcome.Told());
    }

    [Fact]
    public async Task A_replacement_without_the_checks_of_its_successor_is_found()
    {
        var replace = Simulating.Shipped("master-replace").Without("Turn.Successor");
        var careless = Simulating.Shipped("node-remove").Without("CheckAgain");

        var outcome = await Simulating.PlayScriptAsync(Script.Of(masters: 3, "master-replace quota@1"), replace, careless);

        outcome.Violation.ShouldNotBeNull(outcome.Told()).Promise.ShouldBe(Promise.Successor, outcome.Told());
    }
}
