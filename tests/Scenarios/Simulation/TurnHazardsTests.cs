using Masterplan.Host.Simulation.Aiming;

namespace Masterplan.Scenarios.Simulation;

/// <summary>The promises hold in the middle of a node's turn.</summary>
[Trait("Length", "long")]
public sealed class TurnHazardsTests
{
    [Theory]
    [InlineData(0, "infra-etcd stops")]
    [InlineData(1, "kubernetes-etcd stops")]
    public Task A_member_that_stops_during_the_drain_of_a_replaced_master_costs_no_quorum(int hazard, string situation) =>
        ShouldHoldAsync("a replaced master", EtcdHazards.DuringDrain[hazard], situation);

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
