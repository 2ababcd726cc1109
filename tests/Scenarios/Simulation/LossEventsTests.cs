using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios.Simulation;

[Trait("Length", "long")]
public sealed class LossEventsTests
{
    [Fact]
    public Task A_false_alarm_restores_nothing() =>
        Script.Of(masters: 1, "backup; false-alarm").ShouldReachAsync("false alarm | approvals reject");

    [Fact]
    public Task A_deleted_snapshot_is_not_counted()
    {
        var script = Script.Of(masters: 1, "data-lost; backup; snapshot-deleted");
        var spec = script.Spec with { AddOns = script.Spec.AddOns with { Volumes = true } };
        return (script with { Spec = spec }).ShouldReachAsync("deletes the last snapshot");
    }

    [Theory]
    [InlineData(6, "cluster-restore")]
    [InlineData(7, "object-undelete")]
    public Task The_data_returns_after_a_teardown(int seed, string workflow) =>
        (Script.Of(masters: 1, "backup") with { Seed = seed })
            .ShouldReachAsync($"cluster-teardown has succeeded | {workflow} has succeeded");

    [Theory]
    [InlineData(6, "restore-masters", "Resources")]
    [InlineData(7, "object-undelete", "Undelete")]
    public async Task A_workflow_that_does_not_bring_it_back_is_found(int seed, string workflow, string step)
    {
        var history = Script.Of(masters: 1, "backup") with { Seed = seed };

        var outcome = await Simulating.PlayAsync(history, Simulating.Shipped(workflow).Without(step));

        outcome.Violation.ShouldNotBeNull(outcome.Told()).Promise.ShouldBe(Promise.Takeover, outcome.Told());
    }
}
