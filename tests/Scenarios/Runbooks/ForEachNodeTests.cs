using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class ForEachNodeTests
{
    [Fact]
    public async Task Each_worker_is_drained_and_returned_before_the_next_as_the_plan_says()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await PublishAsync(stage, Step("ForEachNode", null, Command("df")));

        var plan = (await stage.RunPlainAsync([.. Run, "--dry-run", "--verbose"])).ShouldSucceed();
        var ended = (await stage.RunAsync(Run)).ShouldSucceed();

        string[] expected = [.. TurnOf("demo-worker-1"), .. TurnOf("demo-worker-2")];
        (await stage.ChangesAsync(ended.Run)).ShouldBe(expected.Select(change => $"api: {change}"));
        plan.Output.ShouldContain("`df` on 'demo-worker-2'");
        plan.Output.ShouldContain("The plan assumes");
        ended.Lines.Where(line => line["step"] == "Run command" && line.Event == "Completed").Select(line => line["node"]).ShouldBe(["demo-worker-1", "demo-worker-2"]);
        ended.Summary["warnings"].ShouldContain("no command was executed");

        static string[] TurnOf(string node) => [$"Cordoning node '{node}'", $"Running `df` on '{node}'", $"Uncordoning node '{node}'"];
    }

    [Fact]
    public async Task A_run_claims_only_its_current_node_until_it_is_cancelled()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await PublishAsync(stage, Step("ForEachNode", null, Command("sleep 30")));
        await using var records = stage.Records;

        using var running = stage.Start(Run);
        var run = (await running.NextAsync(line => line["run"].Length > 0))!["run"];
        await running.NextAsync(line => line["step"] == "Run command" && line["node"] == "demo-worker-2");
        records.ClaimedNodes().ShouldBe(["demo-worker-2"]);

        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();
        await running.EndAsync();
        records.ClaimedNodes().ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_command_that_cuts_off_pods_reaches_one_node_even_in_parallel()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 3);
        (await stage.ApplyAsync(3, "maintenance: { maxUnavailable: 2 }")).ShouldSucceed();
        var commands = await WatchCommandsAsync(stage);
        await PublishAsync(stage, Step("ForEachNode", new { inParallel = true }, Command("sysctl -q -w net.ipv4.ip_forward=0")));

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("Node 'demo-worker-1' did not pass the gate");
        commands.ShouldHaveSingleItem().Node.ShouldBe("demo-worker-1");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_command_runs_once_on_each_node_although_the_host_dies_at_every_checkpoint()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 3);
        (await stage.ApplyAsync(3, "maintenance: { maxUnavailable: 2 }")).ShouldSucceed();
        var commands = await WatchCommandsAsync(stage);
        await PublishAsync(stage, Step("ForEachNode", new { inParallel = true }, Command("sleep 3")));
        var interruptions = new Interruptions(stage);

        (await interruptions.AtEachCheckpointAsync(Run)).ShouldSucceed();

        interruptions.Kills.ShouldBeGreaterThan(15);
        commands.Select(command => command.Node).Order().ShouldBe(["demo-worker-1", "demo-worker-2", "demo-worker-3"]);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_master_is_forced_to_reboot_while_the_quorum_needs_it(bool isInLoop)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        var reboot = Step("RebootNode", new { force = true, node = isInLoop ? "" : "master-1" });
        await PublishAsync(stage, Step("ListNodes"), isInLoop ? Step("ForEachNode", new { role = "master" }, reboot) : reboot);
        using var portal = new Portal(stage);
        await stage.HangAsync("demo-master-3");

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("no quorum without 'demo-master-1'");
        (await stage.ChangesAsync(ended.Run)).ShouldBeEmpty();
        await portal.RebootAsync("demo-master-3");
        (await stage.RunAsync("runs", "retry", ended.Run)).ShouldSucceed();
        (await stage.ChangesAsync(ended.Run)).Count(change => change.EndsWith(": reboot")).ShouldBe(isInLoop ? 3 : 1);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Filters_narrow_the_selection_and_an_empty_expression_never_widens_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var commands = await WatchCommandsAsync(stage);
        await PublishAsync(
            stage,
            Step("ForEachNode", new { drain = false, label = "kubernetes.io/hostname=demo-worker-2" }, Command("true")),
            Step("ForEachNode", new { drain = false, names = "master-1" }, Command("true")),
            Step("ForEachNode", new { olderThanDays = 30 }, Command("true")),
            Step("ForEachNode", null, Command("true"), Step("Elsa.Break")),
            Step("ForEachNode", new { names = "=getInput('Text')" }, Command("true")));

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("'Names' is empty");
        commands.Select(command => command.Node).ShouldBe(["demo-worker-2", "demo-master-1", "demo-worker-1"]);
        (await stage.ChangesAsync(ended.Run))[^1].ShouldContain("Uncordoning");
        await using var records = stage.Records;
        (await records.Lock.FindAsync("demo", TestContext.Current.CancellationToken)).ShouldBeNull();
    }
}
