using Masterplan.Activities.Specs;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.FirstCluster;

public sealed class PinnedSystemTests
{
    [Fact]
    public async Task A_pin_replaces_a_waiting_update_and_takes_effect_with_the_reboots()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.SucceedAsync("rehearsal os-update");

        await stage.SucceedAsPlannedAsync($"bootstrap demo --spec {Spec(stage, pinned: true)}");

        await stage.ShouldHaveNothingToDoAsync();
        (await VersionsAsync(stage)).ShouldBe([$"Flatcar {SupportedVersions.OperatingSystem}", "Flatcar 4800.2.0"]);
        await UpdateAsync(stage);
        (await VersionsAsync(stage)).ShouldBe(["Flatcar 4800.2.0"]);

        await stage.SucceedAsPlannedAsync($"bootstrap demo --spec {Spec(stage, pinned: false)}");
        await UpdateAsync(stage);
        (await VersionsAsync(stage)).ShouldBe(["Flatcar 4800.2.1"]);
    }

    private static async Task UpdateAsync(Stage stage)
    {
        await stage.SucceedAsync("rehearsal os-update");
        await stage.SucceedAsync("maintenance demo --now");
    }

    private static string Spec(Stage stage, bool pinned) =>
        stage.Spec(1, 2, ApplyTests.Bare + $"operatingSystem: {{version: 4800.2.0, pinned: {pinned}}}");

    private static async Task<IEnumerable<string>> VersionsAsync(Stage stage) =>
        (await stage.SucceedAsync("status demo")).Summary.Json.GetProperty("nodes").EnumerateArray()
            .Select(node => $"{node.GetProperty("operatingSystem")}").Distinct();
}
