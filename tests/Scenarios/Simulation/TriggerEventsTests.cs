using System.Text.Json.Nodes;
using Masterplan.Host.Simulation;
using Masterplan.Host.Simulation.Checks;

namespace Masterplan.Scenarios.Simulation;

[Trait("Length", "long")]
public sealed class TriggerEventsTests
{
    /// <summary>With this seed, the changed spec has triggers and a freeze.</summary>
    private static History Frozen => Script.Of(masters: 1, "os-pin#1") with { Days = 3 };

    [Fact]
    public async Task A_scheduled_chore_is_done_after_the_freeze()
    {
        var outcome = await Simulating.PlayAsync(Frozen);

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Told().ShouldContain("The run of own-chore has succeeded.", customMessage: outcome.Told());
    }

    [Fact]
    public async Task A_chore_that_ignores_the_freeze_is_found()
    {
        var chore = JsonNode.Parse("""
            {"definitionId": "own-chore",
             "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Node", "type": "String"}],
             "root": {"id": "All", "type": "Elsa.Sequence", "activities": [
               {"id": "Ignore", "type": "Masterplan.IgnoreFreeze"},
               {"id": "Drain", "type": "Masterplan.DrainNode",
                "node": {"expression": {"type": "Literal", "value": "worker-1"}}}]}}
            """)!;

        var outcome = await Simulating.PlayAsync(Frozen, [chore]);

        outcome.Violation.ShouldNotBeNull(outcome.Told()).Promise.ShouldBe(Promise.Calendar, outcome.Told());
    }
}
