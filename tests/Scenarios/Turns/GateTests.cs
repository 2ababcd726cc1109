using Masterplan.Rehearsal.Nodes.Commands;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Turns;

public sealed class GateTests
{
    private const string NoAddOns = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";
    private const string Sysctls = "sysctls: { net.ipv4.conf.default.forwarding: 0, net.ipv4.conf.cni0.forwarding: 0 }";

    [Fact]
    public async Task Sysctls_that_cut_off_pods_reach_one_worker_and_are_taken_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);

        var ended = (await stage.RunAsync("bootstrap", "demo", "--spec", WithSysctls(stage))).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("has its old settings back");
        ended.Incidents[0].ShouldContain("forward");
        (await stage.ChangesAsync(ended.Run)).ShouldNotContain(change => change.Contains("demo-worker-2"));
        (await stage.MachineAsync("demo-worker-1")).Network.CarriesPods.ShouldBeTrue();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("settings", "has its old settings back")]
    [InlineData("drain", "Node 'demo-worker-2' did not pass the gate")]
    [InlineData("no drain", "Node 'demo-worker-2' did not pass the gate")]
    public async Task A_fault_that_has_ended_since_the_baseline_excuses_no_change(string change, string incident)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var healing = (await stage.MachineAsync("demo-worker-2")).Network;
        healing.Set(NetworkFault.DroppedVxlan);
        var harmless = Step("ForEachNode", new { drain = false, names = "master-1" }, Command("sleep 30"));
        var cutting = Command("ip link del flannel.1");
        await PublishAsync(stage, harmless, Step("ForEachNode", new { drain = change == "drain", names = "worker-2" }, cutting));
        var spec = stage.Write($"masters: {{ sysctls: {{ vm.swappiness: 7 }}, count: 1 }}\nworkers: {{ count: 2, {Sysctls} }}\n{NoAddOns}");
        (await stage.MachineAsync("demo-worker-1")).Network.Set(NetworkFault.SmallMtu);

        using var running = stage.Start(change == "settings" ? ["bootstrap", "demo", "--spec", spec] : Run);
        await running.NextAsync(line => line["step"] is "Run command" or "Apply settings");
        healing.Set(NetworkFault.DroppedVxlan, isOn: false);

        var found = (await running.EndAsync()).ShouldExitWith(3).Incidents.ShouldHaveSingleItem();
        found.ShouldContain(incident);
        found.ShouldContain("demo-worker-2");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_change_that_fixes_a_fault_passes()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.RunAsync("bootstrap", "demo", "--spec", WithSysctls(stage, "health: { gates: false }"))).ShouldSucceed();
        (await stage.StatusAsync())["health"].ShouldBe("degraded");

        (await stage.ApplyAsync(2, "health: { gates: true }")).ShouldSucceed();

        (await stage.StatusAsync())["health"].ShouldBe("healthy");
    }

    [Fact]
    public async Task An_upgrade_that_cuts_off_its_first_node_stops_there_and_can_be_rolled_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await SpoilAsync(stage, Meeting.Patch);

        var ended = (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("Node 'demo-master-1' did not pass the gate");
        (await NodesAsync(stage)).ShouldBe([$"{Meeting.Patch} Ready, cordoned", $"{Meeting.Old} Ready", $"{Meeting.Old} Ready"]);
        (await stage.RunAsync("rollback", "demo")).ShouldSucceed();
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_patch_that_fails_the_gate_is_rolled_back_and_rejected()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await SpoilAsync(stage, Meeting.Patch);

        (await stage.RunAsync("patch", "demo", "--to", Meeting.Patch)).ShouldExitWith(15);

        await stage.ShouldHaveVersionsAsync(Meeting.Old, Meeting.Old);
        new Line((await stage.StatusAsync())["patches"])["rejected"].ShouldBe(Meeting.Patch);
    }

    [Fact]
    public async Task A_skipped_gate_is_audited_and_its_check_stops_no_further_node()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var master = new FlatcarUpdates((await stage.MachineAsync("demo-master-1")).Disk);
        var old = master.Running;
        var flickers = 0;
        var shop = stage.Answer(() => flickers-- <= 0 && master.Running == old ? 200 : 500);
        (await stage.ApplyAsync(1, $"health: {{ http: [{{ name: shop, url: '{shop}' }}] }}")).ShouldSucceed();
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();

        // One bad answer in the baseline must not switch the check off.
        flickers = 1;
        var ended = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("Check 'shop' failed");
        (await stage.RunAsync("runs", "skip", ended.Run)).ShouldSucceed();
        (await stage.ChangesAsync(ended.Run)).ShouldContain(change => change.Contains("demo-worker-1: reboot"));
        (await stage.RunPlainAsync("audit")).Output.ShouldContain("skip");
    }

    [Fact]
    public async Task No_further_node_reboots_into_an_update_that_has_failed_until_a_person_asks()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        var worker = await stage.MachineAsync("demo-worker-1");
        var system = new FlatcarUpdates(worker.Disk);
        var update = system.AfterReboot;
        await SpoilAsync(stage, update);
        var ended = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldExitWith(3);
        (await stage.RunAsync("runs", "cancel", ended.Run)).ShouldSucceed();

        var again = (await stage.RunAsync("maintenance", "demo", "--now")).ShouldSucceed();

        again.Summary["warnings"].ShouldContain($"Flatcar {update}, so no other node follows");
        system.Running.ShouldNotBe(update);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("--retry-update");
        worker.World.VersionsThatCutOffPods.Clear();
        (await stage.RunAsync("maintenance", "demo", "--now", "--retry-update")).ShouldSucceed();
        system.Running.ShouldBe(update);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_drain_sends_no_pods_to_a_worker_that_is_cut_off_and_the_plan_says_so()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 3);
        await stage.DeployAsync("web", 6);
        (await stage.MachineAsync("demo-worker-1")).Network.Set(NetworkFault.DroppedVxlan);
        var before = await PodsOnFirstWorkerAsync();

        var plan = await stage.RunPlainAsync("worker-remove", "demo", "--workers", "2", "--dry-run");
        (await stage.RunAsync("worker-remove", "demo", "--workers", "2")).ShouldSucceed();

        plan.Output.ShouldContain("'demo-worker-1' is cut off");
        (await PodsOnFirstWorkerAsync()).ShouldBe(before);
        (await NodesAsync(stage)).ShouldAllBe(node => !node.Contains("cordoned"));

        async Task<string> PodsOnFirstWorkerAsync() =>
            (await stage.KubectlAsync("get", "pods", "--field-selector=spec.nodeName=demo-worker-1", "-o", "name")).ShouldSucceed().Output;
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("worker-add demo --workers 3", "demo-worker-3")]
    [InlineData("rotate demo", "demo-master-1")]
    [InlineData("rotate demo --leak demo-worker-2", "demo-worker-2")]
    [InlineData("network: { flannelVersion: v0.28.1 }", "demo-worker-1")]
    public async Task Every_rolling_change_stops_at_a_node_that_it_leaves_cut_off(string change, string node)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var running = stage.Start(change.Contains(':') ? ["bootstrap", "demo", "--spec", stage.Spec(1, 2, $"{NoAddOns}\n{change}")] : change.Split(' '));
        await running.NextAsync(line => line["activity"] == "Configure" && line.Text.Contains(node));
        var network = (await stage.MachineAsync(node)).Network;
        network.Set(NetworkFault.DroppedVxlan);

        var ended = (await running.EndAsync()).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain($"Node '{node}' did not pass the gate");
        network.Set(NetworkFault.DroppedVxlan, isOn: false);
        (await stage.RunAsync("runs", "retry", ended.Run)).ShouldSucceed();
        (await NodesAsync(stage)).ShouldAllBe(state => !state.Contains("cordoned"));
    }

    private static string WithSysctls(Stage stage, string more = "") =>
        stage.Write($"masters: {{ count: 1 }}\nworkers: {{ count: 2, {Sysctls} }}\n{NoAddOns}\n{more}");

    private static async Task SpoilAsync(Stage stage, string version) =>
        (await stage.MachineAsync("demo-master-1")).World.VersionsThatCutOffPods.Add(version);

    private static async Task<IEnumerable<string>> NodesAsync(Stage stage) =>
        from node in (await stage.StatusAsync()).Json.GetProperty("nodes").EnumerateArray()
        select $"{node.GetProperty("kubernetes")} {node.GetProperty("state")}";
}
