using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Simulation;

namespace Masterplan.Scenarios.Masters;

public sealed class MasterRepairTests
{
    private const string Master = "demo-master-2";
    private const string Repairing = "repair: {masters: true}";

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_deleted_master_is_replaced_and_the_next_one_waits_for_a_day()
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage);
        await drill.Portal.DeleteAsync(Master);
        await drill.UntilAsync(Master, "Unknown");

        var repair = await drill.CheckTwiceAsync();

        repair.ShouldSucceed();
        repair.Summary.Json.GetProperty("changes").GetInt32().ShouldBePositive();
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
        await drill.Portal.DeleteAsync(Master);
        await drill.UntilAsync(Master, "Unknown");
        (await drill.CheckTwiceAsync()).ShouldSucceed();
        (await drill.CheckAsync(minutesLater: 20)).Output.ShouldContain("within the last 24 hours");
        (await drill.Portal.Cloud.Instances.ListAsync()).ShouldNotContain(instance => instance.Name == Master);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Length", "long")]
    public async Task A_stopped_or_hanging_master_keeps_its_machine(bool isStopped)
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage);
        await drill.ListenAsync();
        var machine = await drill.InstanceAsync(Master);
        await (isStopped ? drill.PowerOffAsync(Master) : stage.HangAsync(Master));
        await drill.UntilAsync(Master, "Unknown");

        (await drill.CheckTwiceAsync()).ShouldSucceed();

        (await drill.InstanceAsync(Master)).ShouldBe(machine);
        (await drill.CheckAsync()).ShouldSucceed();
        await drill.ExpectAsync("problem", $"Master '{Master}' is not Ready");
        await drill.ExpectAsync("event", $"Master '{Master}' is back in service");
        await drill.ExpectAsync("resolved", $"Master '{Master}' is not Ready");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_peer_that_fails_during_the_reboot_prevents_the_deletion()
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage);
        var machine = await drill.InstanceAsync(Master);
        (await stage.MachineAsync(Master)).IsBroken = true;
        await stage.HangAsync(Master);
        await drill.UntilAsync(Master, "Unknown");
        (await drill.CheckAsync()).ShouldSucceed();
        drill.Pass(minutes: 6);

        using var check = stage.Start("schedules", "run", "repair-check");
        await check.NextAsync(line => line.Text.Contains("is not Ready yet"));
        await (await stage.MachineAsync("demo-master-1")).Units.Stop("infra-etcd.service");

        (await check.EndAsync()).Output.ShouldContain("The other members of infra-etcd are not all healthy");
        (await drill.InstanceAsync(Master)).ShouldBe(machine);
    }

    [Fact]
    [Trait("Length", "long")]
    public Task A_dead_master_is_replaced_in_spite_of_a_crash() => Script
        .Of(masters: 3, "backup; master-dies host-killed@4", Repairing)
        .ShouldReachAsync("is being replaced | master-repair has succeeded");

    private static async Task<RepairDrill> BeginAsync(Stage stage)
    {
        const string AddOns = "addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}";
        await stage.BootstrapAsync(stage.Spec(masters: 3, workers: 1, $"{AddOns}\n{Repairing}"));
        return new(stage);
    }
}
