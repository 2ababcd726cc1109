using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Nodes.Commands;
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
        (await VersionsAsync(stage)).ShouldBe([$"Flatcar {Pins.Flatcar}", "Flatcar 4800.2.0"]);
        await UpdateAsync(stage);
        (await VersionsAsync(stage)).ShouldBe(["Flatcar 4800.2.0"]);

        await stage.SucceedAsPlannedAsync($"bootstrap demo --spec {Spec(stage, pinned: false)}");
        await UpdateAsync(stage);
        (await VersionsAsync(stage)).ShouldBe(["Flatcar 4800.2.1"]);
    }

    [Theory]
    [InlineData(true, "4757.2.6")]
    [InlineData(false, "4757.2.7")]
    public async Task A_failed_pin_causes_no_reboot_and_can_be_repeated_or_removed(bool pinned, string next)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.SucceedAsync("rehearsal os-update");
        var disk = (await stage.MachineAsync("demo-worker-1")).Disk;
        disk.WriteText(FlatcarUpdates.Offline, "");

        var failed = (await stage.RunAsync(PinRunning(stage, true))).ShouldExitWith(3);

        disk.Exists("/run/reboot-required").ShouldBeFalse();
        disk.Delete(FlatcarUpdates.Offline);
        await stage.SucceedAsync($"runs cancel {failed.Run}");
        (await stage.RunAsync(PinRunning(stage, pinned))).ShouldSucceed();
        var flatcar = new FlatcarUpdates(disk);
        (flatcar.IsDisabled, flatcar.AfterReboot).ShouldBe((pinned, next));
    }

    [Fact]
    public async Task A_pin_waits_for_a_download_and_replaces_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var flatcar = new FlatcarUpdates((await stage.MachineAsync("demo-worker-1")).Disk);
        flatcar.BeginDownload();

        using var run = stage.Start(PinRunning(stage, true));
        await run.NextAsync(line => line.Text.Contains("another update", StringComparison.Ordinal));
        flatcar.FinishDownload().ShouldBeTrue();

        (await run.EndAsync()).ShouldSucceed();
        flatcar.AfterReboot.ShouldBe(Pins.Flatcar);
    }

    private static string[] PinRunning(Stage stage, bool pinned)
    {
        var spec = stage.Spec(1, 1, ApplyTests.Bare + $"operatingSystem: {{pinned: {pinned}}}");
        return ["bootstrap", "demo", "--spec", spec];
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
