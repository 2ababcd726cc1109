using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Runtime.Authoring;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Scheduling;
using Masterplan.Tests.Support;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class ReadingTests
{
    private static string Report => File.ReadAllText(Repository.PathOf("runbooks/disk-report.json"));

    [Fact]
    public async Task Disk_report_names_the_full_worker_while_another_is_down_and_changes_nothing()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await ImportAsync(stage, Report);
        await stage.HangAsync("demo-worker-1");
        string[] run = ["run", "Disk report", "demo", "--results", stage.Write("results: [{step: Measure disk, output: ' 93%'}]")];

        var plan = (await stage.RunPlainAsync([.. run, "--dry-run"])).ShouldSucceed();
        var began = stage.Clock.GetUtcNow();
        var ended = (await stage.RunAsync(run)).ShouldSucceed();

        (stage.Clock.GetUtcNow() - began).ShouldBeLessThan(TimeSpan.FromMinutes(2));
        plan.Output.ShouldMatch("(?s)No change of.*Reads 'demo-worker-2'");
        ended.Summary["warnings"].ShouldContain("1 of 2 nodes failed");
        var shown = (await stage.RunPlainAsync("runs", "show", ended.Run)).Output;
        shown.ShouldMatch("(?s)demo-worker-1 was not measured.*demo-worker-2 is 93% full.*Send report  done.*0 changes");
        shown.ShouldNotMatch("disruption lock|Drain|gate");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Failure_that_the_loop_passes_is_called_neither_a_stop_nor_a_cancel()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(stage, Step("ForEachNode", new { onlyRead = true, continuePastFailures = true }, Command("false")));

        var run = await stage.RunPlainAsync(Run);
        var check = (await stage.RunPlainAsync("workflows", "check", Repository.PathOf("runbooks"))).ShouldSucceed();

        (run.Output.Contains("Run command  failed"), check.Output.Contains("stops if the step 'Measure disk'")).ShouldBe((true, false));
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Scheduled_reading_works_in_a_freeze_while_another_run_has_the_lock()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ImportAsync(stage, Report);
        (await stage.ApplyAsync(1, $"{stage.Freeze()}\ntriggers: [{{name: disks, workflow: Disk report, cron: '* * * * *'}}]")).ShouldSucceed();
        await PublishAsync(stage, Step("ForEachNode", null, Command("false")));
        (await stage.RunAsync(Run)).ShouldExitWith(3);

        await stage.ServeForAsync(minutes: 3);

        (await stage.RunsOfAsync("disk-report")).ShouldContain(run => run.SubStatus == WorkflowSubStatus.Finished);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Each_node_is_read_once_in_parallel_although_the_host_dies_at_every_checkpoint()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var commands = await WatchCommandsAsync(stage);
        var loop = Step("ForEachNode", new { onlyRead = true, continuePastFailures = true }, Command("sleep 3\nexit 4"));
        await PublishAsync(stage, loop, Write($"getOutputFrom('{loop["id"]}', 'Results').map(r => [r.node, r.succeeded, r.exitCode]).join(' ')"));

        var ended = (await new Interruptions(stage).AtEachCheckpointAsync(Run)).ShouldSucceed();

        commands.Count.ShouldBe(2);
        (await stage.RunPlainAsync("runs", "show", ended.Run)).Output.ShouldContain("demo-worker-1,false,4 demo-worker-2,false,4");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(false, "Started Started Completed Completed")]
    [InlineData(true, "Started Completed Started Completed")]
    public async Task Nodes_take_turns_only_if_they_share_a_value(bool readsOutput, string order)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var command = Command("df");
        var script = readsOutput ? $"getOutputFrom('{command["id"]}', 'Output')" : "variables.CurrentNode";
        await PublishAsync(stage, Step("ForEachNode", new { onlyRead = true }, command, Write(script)));

        var ended = (await stage.RunAsync(Run)).ShouldSucceed();

        var events = ended.Lines.Where(line => line["step"] == "Run command").Select(line => line.Event);
        string.Join(' ', events.Where(name => name is "Started" or "Completed")).ShouldBe(order);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("worker", "false", 0, 2)]
    [InlineData("worker", "sysctl -q -w net.ipv4.ip_forward=0\nfalse", 3, 1)]
    [InlineData("master", "false", 3, 1)]
    public async Task Changing_loop_continues_past_a_failed_worker_but_no_gate_or_master(string role, string command, int exitCode, int reached)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: role == "master" ? 3 : 1, workers: 2);
        var commands = await WatchCommandsAsync(stage);
        await PublishAsync(stage, Step("ForEachNode", new { role, continuePastFailures = true }, Command(command)));

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(exitCode);

        commands.Count.ShouldBe(reached);
        (await stage.ChangesAsync(ended.Run)).Count(change => change.Contains("Uncordoning")).ShouldBe(exitCode == 0 ? 2 : 0);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Changing_loop_stops_at_the_quorum_check_of_a_reboot_in_its_body()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        var reboot = Step("RebootNode", new { force = true, node = "master-1", deadline = "00:02:00" });
        await PublishAsync(stage, Step("ForEachNode", new { drain = false, continuePastFailures = true }, reboot));
        await stage.HangAsync("demo-master-3");

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("no quorum without 'demo-master-1'");
    }

    private static JsonObject Write(string script) => Step("Elsa.WriteLine", new { text = $"={script}" });
}
