using Masterplan.Host.Simulation.Aiming;

namespace Masterplan.Scenarios.Simulation;

/// <summary>The promises hold in the middle of a node's turn.</summary>
[Trait("Length", "long")]
public sealed class TurnHazardsTests
{
    [Theory]
    [InlineData(0, "socat takes port 2380")]
    [InlineData(1, "socat takes port 12380")]
    public Task An_upgrade_waits_for_a_busy_port_whose_holder_the_status_names(int hazard, string situation) =>
        ShouldHoldAsync("an upgrade", EtcdHazards.BusyPort[hazard], situation);

    private static async Task ShouldHoldAsync(string name, Hazard hazard, string situation)
    {
        var exercise = Exercises.All.Single(one => one.Name == name);

        var outcome = await Simulating.PlayAsync(exercise, hazard, Simulating.Setup());

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Told().ShouldContain(situation, customMessage: outcome.Told());
    }
}
