using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.WorstDay;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Upgrades;

/// <summary>The run and the status name a port of etcd that another process holds, and that process.</summary>
public sealed class BusyPortTests
{
    private const string Upgrade = "upgrade demo --to v1.36.9";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_waiting_run_and_the_status_name_the_holder_and_the_run_continues_without_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        using var run = stage.Start("master-replace", "demo", "demo-master-3");
        await run.NextAsync(line => line.Event == "Started");
        var cause = await HoldAsync(stage, "demo-master-2", EtcdCluster.Kubernetes, port: 12380);

        (await run.NextAsync(line => line.Event == "Waiting" && line["message"].Contains(cause))).ShouldNotBeNull();

        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain($"Attention: {cause} End the process");
        await RunAsync(stage, "demo-master-2", "systemctl stop holder");
        (await run.NextAsync(line => line["activity"] == "Turn.LastDrain")).ShouldNotBeNull();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(3, "infra", 2379)]
    [InlineData(3, "infra", 2380)]
    [InlineData(3, "kubernetes", 12379)]
    [InlineData(3, "kubernetes", 12381)]
    [InlineData(1, "infra", 2381)]
    [InlineData(1, "kubernetes", 12380)]
    public async Task The_incident_of_an_upgrade_and_the_status_name_the_holder(int masters, string etcd, int port)
    {
        const string Master = "demo-master-1";
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters, workers: 1);
        using var run = stage.Start(Upgrade.Split(' '));
        await run.NextAsync(line => line.Event == "Completed" && line["activity"] == "BackUp");
        var cause = await HoldAsync(stage, Master, EtcdCluster.Parse(etcd), port);

        var suspended = (await run.EndAsync()).ShouldExitWith(3);

        suspended.Incidents.ShouldHaveSingleItem().ShouldContain(cause);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain($"Attention: {cause}");
        await RunAsync(stage, Master, "systemctl stop holder");
        await stage.SucceedAsync($"runs retry {suspended.Run}");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("Completed", "BackUp", "infra", 2380)]
    [InlineData("Completed", "BackUp", "kubernetes", 12379)]
    [InlineData("Started", "PushEtcd", "kubernetes", 12380)]
    public async Task A_server_continues_the_suspended_run_once_the_port_is_free(string moment, string step, string etcd, int port)
    {
        const string Master = "demo-master-1";
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        using var run = stage.Start("upgrade", "demo", "--to", "v1.37.1");
        await run.NextAsync(line => line.Event == moment && line["activity"] == step);
        await HoldAsync(stage, Master, EtcdCluster.Parse(etcd), port);
        var suspended = (await run.EndAsync()).ShouldExitWith(3);
        suspended.Output.ShouldContain("A server then continues the run by itself");
        await using var door = await stage.DoorAsync(Master);
        var remote = await stage.ServeAsync(Token, role: "admin");

        await Task.Delay(TimeSpan.FromMinutes(5), stage.Clock);
        (await StatusAsync()).ShouldBe("suspended");
        await door.RunAsync(new("systemctl", "stop", "holder"), Token);

        await Task.Delay(TimeSpan.FromMinutes(30), stage.Clock);
        (await StatusAsync()).ShouldBe("succeeded");
        (await remote.RunAsync("audit")).Output.ShouldContain("The port of etcd is free again");

        async Task<string> StatusAsync() =>
            (await remote.RunAsync("runs", "--search", suspended.Run)).ShouldSucceed().Lines[0]["status"];
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_template_that_upgrades_node_by_node_outlasts_a_busy_port()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        await Runbook.ImportAsync(stage, await File.ReadAllTextAsync(Repository.PathOf("runbooks/upgrade-node-by-node.json"), Token));
        using var run = stage.Start("run", "Upgrade node by node", "demo", "--input", "Version=v1.37.1");
        await run.NextAsync(line => line.Event == "Started" && line["activity"] == "PushEtcd");

        await HoldAsync(stage, "demo-master-1", EtcdCluster.Kubernetes, port: 12380);
        (await run.NextAsync(line => line["message"].Contains("held by socat"))).ShouldNotBeNull();
        await RunAsync(stage, "demo-master-1", "systemctl stop holder");

        (await run.EndAsync()).ShouldSucceed();
    }

    /// <summary>Ends the member, and takes its port before it starts again. Returns the sentence about that.</summary>
    private static async Task<string> HoldAsync(Stage stage, string master, EtcdCluster etcd, int port)
    {
        var pid = await RunAsync(
            stage,
            master,
            etcd == EtcdCluster.Infra ? $"systemctl stop {NodeUnits.InfraEtcd}" : "pkill -KILL -x etcd",
            $"systemd-run --quiet --collect --unit=holder -- socat TCP-LISTEN:{port},reuseaddr,fork EXEC:/bin/cat",
            $"systemctl start --no-block {NodeUnits.InfraEtcd}",
            "systemctl show --value --property=MainPID holder");
        return $"Port {port} of node '{master}', which {etcd.Id}-etcd needs, is held by socat (pid {pid}).";
    }

    /// <summary>Returns the output of the last command.</summary>
    private static async Task<string> RunAsync(Stage stage, string master, params string[] commands)
    {
        await using var node = await stage.DoorAsync(master);
        var output = "";
        foreach (var command in commands)
        {
            var result = await node.RunAsync(new(command.Split(' ')), Token);
            result.Succeeded.ShouldBeTrue($"{command}: {result.Error}");
            output = result.Output.Trim();
        }

        return output;
    }
}
