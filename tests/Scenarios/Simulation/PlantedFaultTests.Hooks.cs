using System.Text.Json.Nodes;
using Masterplan.Simulator.Events;

namespace Masterplan.Scenarios.Simulation;

public sealed partial class PlantedFaultTests
{
    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "hooks")]
    public Task Silence_that_no_second_hook_ends_is_found() => ShouldBreakAsync(
        "is still silenced",
        Script.Of(masters: 1, "hooks; worker-replace"),
        JsonNode.Parse(HookEvents.Drawing.Replace("${input:Phase}", "before"))!);

    [Fact]
    [Trait("Length", "long")]
    public Task No_silence_outlasts_a_crash_a_cancel_or_a_repair() => Script
        .Of(masters: 1, "hooks; worker-replace host-killed@9; worker-replace cancel@9; worker-dies")
        .ShouldReachAsync("own-hook has succeeded | was cancelled | node-hooks has succeeded | worker-repair has succeeded");
}
