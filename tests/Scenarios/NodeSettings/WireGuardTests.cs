using Masterplan.Rehearsal.Nodes;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.NodeSettings;

public sealed class WireGuardTests
{
    private const string AddOns = "addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false}";
    private const string On = AddOns + "\nnetwork: {encryption: wireguard}";
    private const string Off = AddOns + "\nnetwork: {encryption: none}";
    private const string Worker = "demo-worker-2";

    private static readonly string[] Nodes = ["demo-master-1", "demo-worker-1", Worker];

    [Fact]
    [Trait("Needs", "time")]
    public async Task A_running_cluster_switches_on_and_off_as_planned()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 2, Off));

        var plan = await stage.ShouldRunAsPlannedAsync("--spec", stage.Spec(1, 2, On));
        RoundsOf(plan).ShouldBe(["accepts the tunnel", "sends through the tunnel", "drops plain text"]);
        await ShouldPassAsync(stage, Passage.Encrypted, Nodes);
        await stage.ShouldHaveNothingToDoAsync();
        (await stage.SucceedAsync("status demo")).Summary["health"].ShouldBe("healthy");

        plan = await stage.ShouldRunAsPlannedAsync("--spec", stage.Spec(1, 2, Off));
        RoundsOf(plan).ShouldBe(["accepts plain text", "sends plain text", "removes the tunnel"]);
        await ShouldPassAsync(stage, Passage.PlainText, Nodes);
        (await stage.MachineAsync(Worker)).Disk.List("/etc/wireguard").ShouldBeEmpty();
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "worker-add demo --workers 3", "")]
    [InlineData(1, "worker-remove demo --workers 1 --yes", Worker)]
    [InlineData(1, $"worker-replace demo {Worker} --yes", Worker)]
    [InlineData(3, "master-replace demo demo-master-2 --yes", "demo-master-2")]
    [InlineData(3, "master-remove demo --masters 1 --yes", "demo-master-2 demo-master-3")]
    [InlineData(1, "rotate demo --yes", $"demo-master-1 demo-worker-1 {Worker}")]
    [InlineData(1, $"rotate demo --leak {Worker} --yes", $"demo-master-1 demo-worker-1 {Worker}")]
    [InlineData(1, "restore demo --yes", "")]
    public async Task Each_operation_keeps_the_peers_right(int masters, string command, string withEndedKeys)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(masters, 2, On));
        await stage.SucceedAsync("backup demo");
        var ended = new List<string>();
        foreach (var node in withEndedKeys.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            ended.AddRange((await stage.MachineAsync(node)).Network.WireGuard.OwnKeys);
        var plan = await stage.SucceedAsync($"{command} --dry-run");

        var run = await stage.SucceedAsync(command);

        (await stage.ChangesAsync(run.Run)).Where(IsOfWireGuard).ShouldBe(plan.Steps().Where(IsOfWireGuard), ignoreOrder: true);
        var machines = await ShouldPassAsync(stage, Passage.Encrypted, await NamesAsync(stage));
        machines.SelectMany(machine => machine.Network.WireGuard.KnownKeys).Intersect(ended).ShouldBeEmpty();
        (await stage.SucceedAsync("status demo")).Summary["health"].ShouldBe("healthy");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("schedules run repair-check")]
    [InlineData("bootstrap demo")]
    public async Task A_node_that_is_down_blocks_no_replacement_and_catches_up(string remedy)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 4, On));
        await stage.HangAsync(Worker);
        await stage.HangAsync("demo-worker-3");
        await Task.Delay(TimeSpan.FromMinutes(2), stage.Clock);

        var replaced = await stage.SucceedAsync("worker-replace demo demo-worker-3 --yes");
        replaced.Summary["warnings"].ShouldContain("has missed a change of WireGuard");
        await RebootAsync(stage, Worker);
        await stage.UntilAsync(async () => (await stage.RunPlainAsync("status", "demo")).Output.Contains("lacks the key of 'demo-worker-3'"));

        await stage.SucceedAsync(remedy);
        await ShouldPassAsync(stage, Passage.Encrypted, await NamesAsync(stage));
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_dead_tunnel_sends_nothing_and_status_names_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 2, On));
        var worker = await stage.MachineAsync(Worker);

        await worker.Commands.RunAsync(["ip", "link", "delete", "wg-pods1"], null, TestContext.Current.CancellationToken);

        worker.Network.WireGuard.PassageTo(await stage.MachineAsync(Nodes[0])).ShouldBe(Passage.Dropped);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain($"WireGuard on '{Worker}' lacks the device wg-pods1.");
        await stage.ShouldRunAsPlannedAsync();
        await ShouldPassAsync(stage, Passage.Encrypted, Nodes);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_node_without_WireGuard_stops_the_first_round_and_the_spec_can_go_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 2, Off));
        (await stage.MachineAsync(Worker)).Programs.Remove("wg");

        var stopped = (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 2, On))).ShouldExitWith(3);

        stopped.Incidents.ShouldHaveSingleItem().ShouldContain("wg: command not found");
        await ShouldPassAsync(stage, Passage.PlainText, Nodes);
        await stage.SucceedAsync($"runs cancel {stopped.Run}");
        await stage.ShouldRunAsPlannedAsync("--spec", stage.Spec(1, 2, Off));
        (await stage.MachineAsync(Nodes[0])).Disk.List("/etc/wireguard").ShouldBeEmpty();
    }

    private static bool IsOfWireGuard(string change) => change.Contains("WireGuard");

    private static IEnumerable<string> RoundsOf(Ended plan) => plan.Steps().Where(IsOfWireGuard).Select(step => step.Split("every node ")[1]);

    private static async Task<string[]> NamesAsync(Stage stage) =>
        [.. (await stage.ApiClusterAsync()).Objects.List("nodes").Select(node => $"{node["metadata"]!["name"]}")];

    private static async Task RebootAsync(Stage stage, string node)
    {
        var machine = await stage.MachineAsync(node);
        await machine.Reboot();
        await stage.UntilAsync(() => Task.FromResult(machine.Units.IsActive("flanneld.service")));
    }

    private static async Task<SimulatedMachine[]> ShouldPassAsync(Stage stage, Passage expected, string[] nodes)
    {
        var machines = await Task.WhenAll(nodes.Select(stage.MachineAsync));
        foreach (var machine in machines)
        {
            foreach (var other in machines.Except([machine]))
                machine.Network.WireGuard.PassageTo(other).ShouldBe(expected, $"{machine.Name} to {other.Name}");
        }

        return machines;
    }
}
