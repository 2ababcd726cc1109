using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Schedules;
using Masterplan.Operations.Triggers;
using Masterplan.Simulator;
using Masterplan.Simulator.Checks;
using Microsoft.Extensions.DependencyInjection;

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
        outcome.Story.Count(line => line.Text.Contains("deadline of 30 min was skipped")).ShouldBe(2, outcome.Told());
        outcome.Story.Count(line => line.Text.Contains("deadline of 30 min started")).ShouldBe(1, outcome.Told());
    }

    [Fact]
    public async Task A_host_that_ignores_a_starting_deadline_is_found()
    {
        var setup = Simulating.Setup() with { Plant = services => services.AddSingleton<ITriggerStarter, NeverSkips>() };

        var outcome = await Task.Run(() => Life.PlayAsync(Frozen, setup));

        outcome.Violation.ShouldNotBeNull(outcome.Told()).How.ShouldContain("starting deadline of 30 min started after");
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

    private sealed class NeverSkips(TriggerStarter real) : ITriggerStarter
    {
        public Task CheckAsync(ClusterSpec spec, ClusterSpec? current, CancellationToken cancellationToken) =>
            real.CheckAsync(spec, current, cancellationToken);

        public Task<List<string>> WarningsAsync(ClusterSpec spec, ClusterSpec? current, CancellationToken cancellationToken) =>
            real.WarningsAsync(spec, current, cancellationToken);

        public Task<OperationStart> StartAsync(
            ClusterTrigger trigger, Occurrence? occurrence, LossConsent? accepted, CancellationToken cancellationToken) =>
            real.StartAsync(trigger, occurrence, accepted, cancellationToken);

        public async Task<string> SkipAsync(ClusterTrigger trigger, Occurrence occurrence, string reason, CancellationToken cancellationToken) =>
            (await real.StartAsync(trigger, occurrence, accepted: null, cancellationToken)).Run!;
    }
}
