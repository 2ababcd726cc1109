using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class FailureTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_general_step_takes_the_port_Failed_with_its_error()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        JsonObject[] steps =
        [
            Step("RunCommand", new { node = "demo-worker-9", command = "true" }),
            Step("RunCommand", new { node = "demo-worker-1", command = "exit 4" }),
            Step("GetObjects", new { kind = "Unicorn", deadline = "5s" }),
            Step("WaitForCondition", new { kind = "Node", condition = "DiskPressure", deadline = "5s" }),
            Step("Notify", new { subject = "=typo()" }),
            Step("ForEachNode", null, Command("exit 5")),
            Step("DrainNode", new { node = "master-1", deadline = "0s" }),
        ];
        var errors = string.Join(", ", steps.Select(step => $"getOutputFrom('{step["id"]}', 'Error')"));
        var report = Step("Elsa.Fault", new { message = $"=[{errors}].join('|')" });
        const string Pod = """
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "slow"},
             "spec": {"nodeName": "demo-master-1", "containers": [{"name": "web", "image": "docker.io/library/busybox:1.37"}]}}
            """;
        await ImportAsync(stage, Chain([(Step("ApplyObjects", new { manifest = Pod }), "Done"), .. steps.Select(step => (step, "Failed")), (report, "")]));

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldMatch(@"(?s)worker-9.*\|.*code 4.*\|.*Unicorn.*\|.*DiskPressure.*\|.*typo.*\|.*code 5.*\|Not done");
        (await HeldAsync(stage)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("PATCH")]
    [InlineData("GET")]
    [Trait("Length", "long")]
    public async Task A_later_run_removes_the_cordon_that_an_ended_body_could_not_remove_and_keeps_a_wanted_one(string failingMethod)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var always = Step("Always", new { timeLimit = "1m" }, Step("CordonNode", new { node = "worker-1" }), Step("Elsa.Delay", new { timeSpan = "01:00:00" }));
        await ImportAsync(stage, Chain((Step("CordonNode", new { node = "master-1" }), "Done"), (always, "Timed out"), (Step("Elsa.End"), "")));
        using var running = stage.Start(Run);
        await stage.UntilAsync(async () => (await HeldAsync(stage)).Contains("demo-worker-1"));
        var isAway = true;
        stage.FailRequests(request => isAway && request.RequestUri!.Port == 6443 && request.Method.Method == failingMethod);

        (await running.EndAsync()).ShouldSucceed();
        isAway = false;
        (await HeldAsync(stage)).ShouldContain("demo-worker-1");
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();

        string.Join(' ', await HeldAsync(stage)).ShouldBe("demo-master-1");
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "demo-master-1 lock")]
    public async Task Time_limit_ends_the_command_cordon_and_lock_of_its_body_only(bool holdsMore, string left)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var ended = await WatchCommandsAsync(stage);
        JsonObject[] before = holdsMore ? [Step("AcquireDisruptionLock", new { purpose = "test" }), Step("CordonNode", new { node = "master-1" })] : [];
        var always = Step("Always", new { timeLimit = "1m" }, Step("ForEachNode", null, Command("sleep 100")));
        always["cleanUp"] = Step("RunCommand", new { node = "master-1", command = "sleep 120" });
        await PublishAsync(stage, [.. before, always]);

        var run = (await stage.RunAsync(Run)).ShouldExitWith(3);

        run.Incidents.ShouldHaveSingleItem().ShouldContain("nothing handles the outcome 'Timed out'");
        (await stage.ChangesAsync(run.Run)).ShouldContain(change => change.Contains("sleep 100"));
        ended.ShouldHaveSingleItem().Node.ShouldBe("demo-master-1");
        (await HeldAsync(stage)).ShouldBe(left);
    }

    [Fact]
    public async Task Run_ends_as_timed_out_without_its_cordon()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(
            stage, Step("LimitRunTime", new { timeLimit = "30s" }), Step("CordonNode", new { node = "worker-1" }), Step("WaitForApproval", new { subject = "Go?" }));

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(9);

        (await stage.RunPlainAsync("runs", "show", ended.Run)).Output.ShouldContain(", timed out,");
        (await HeldAsync(stage)).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Status_advises_a_forced_cancel_for_a_clean_up_that_fails()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var always = Step("Always", null, Step("CordonNode", new { node = "worker-1" }));
        always["cleanUp"] = Step("Elsa.RunJavaScript", new { script = "typo()" });
        await ImportAsync(stage, Chain((always, "")));
        var run = (await stage.RunAsync(Run)).ShouldExitWith(3).Run;
        await stage.RunAsync("runs", "cancel", run);

        var status = await stage.RunAsync("status", "demo");

        status.Output.ShouldContain($"""["runs","cancel","{run}","--force"]""");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("body", false)]
    [InlineData("body", true)]
    [InlineData("cleanUp", false)]
    [InlineData("cleanUp", true)]
    public async Task The_advised_cancel_ends_a_run_wherever_its_step_has_failed(string part, bool isCalled)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var typo = Step("Elsa.RunJavaScript", new { script = "typo()" });
        await ImportAsync(stage, Chain((typo, "")).Replace("mine", "child"));
        var always = Step("Always", null, Step("ListNodes"));
        always["cleanUp"] = Step("Elsa.Start");
        always[part] = isCalled ? Step("Elsa.DispatchWorkflow", new { workflowDefinitionId = "child", waitForCompletion = true }) : typo;
        await ImportAsync(stage, Chain((Step("ListNodes"), "Done"), (always, "")));
        var run = (await stage.RunAsync(Run)).ShouldExitWith(3).Run;
        string[] cancel = part == "body" ? ["runs", "cancel", run] : ["runs", "cancel", run, "--force"];

        (await stage.RunAsync("status", "demo")).Output.ShouldContain(JsonSerializer.Serialize(cancel));
        (await stage.RunAsync(cancel)).ShouldSucceed();
    }

    [Fact]
    public async Task Corrected_run_continues_at_its_second_worker_and_a_forced_cancel_is_audited()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var commands = await WatchCommandsAsync(stage);
        var work = Step("RunCommand", new { command = "true", arguments = "=variables.CurrentNode.endsWith(2) ? typo : []" });
        var always = Step("Always", null, Step("ForEachNode", new { drain = false }, work));
        always["cleanUp"] = Step("Elsa.Fault");
        var definition = Chain((always, ""));
        await ImportAsync(stage, definition);
        var run = (await stage.RunAsync(Run)).ShouldExitWith(3).Run;

        await ImportAsync(stage, definition.Replace("typo", "[]"));
        (await stage.RunPlainAsync("runs", "show", run)).Output.ShouldMatch($"Version 2 .* runs retry --latest {run}");
        (await stage.RunAsync("runs", "retry", run, "--latest")).ShouldExitWith(3);
        commands.Select(command => command.Node).ShouldBe(["demo-worker-1", "demo-worker-2"]);

        (await stage.RunAsync("runs", "cancel", run)).ShouldExitWith(3).Summary["next"].ShouldContain("cancel --force");
        (await stage.RunAsync("runs", "cancel", run, "--force")).ShouldSucceed();
        (await stage.RunAsync("audit")).Output.ShouldSatisfyAllConditions(
            audit => audit.ShouldContain("Retry a run with the latest version"),
            audit => audit.ShouldContain("Cancel a run without its clean-up"));
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Failed_gate_suspends_whatever_is_drawn_and_a_restore_outlasts_the_clean_up()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        var always = Step("Always", null, Step("ForEachNode", null, Command("sysctl -q -w net.ipv4.ip_forward=0")));
        always["cleanUp"] = Step("Elsa.Fault");
        await ImportAsync(stage, Chain((always, "Failed"), (Step("Elsa.End"), "")));

        (await stage.RunAsync(Run)).ShouldExitWith(3).Incidents.ShouldHaveSingleItem().ShouldContain("did not pass the gate");

        (await stage.RunAsync("restore", "demo", "--backup", "latest", "--yes")).ShouldSucceed();
        (await stage.RunAsync("audit")).Output.ShouldContain("Cancel a run without its clean-up");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("2m", "20h")]
    [InlineData("20h", "2m")]
    public async Task Node_keeps_its_cordon_until_its_command_is_seen_to_end(string timeLimit, string deadline)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var ended = await WatchCommandsAsync(stage);
        var command = Step("RunCommand", new { command = "sleep 3000", timeout = "1h", deadline });
        var always = Step("Always", new { timeLimit }, Step("ForEachNode", null, command));
        await ImportAsync(stage, Chain((always, "Failed"), (Step("Elsa.End"), "")));
        var ssh = $"/rehearsal/nodes/{(await stage.MachineAsync("demo-worker-1")).Address}/";

        using var run = stage.Start(Run);
        await run.NextAsync(line => line.Text.Contains("The command runs"));
        await Task.Delay(TimeSpan.FromSeconds(10), stage.Clock, Token);
        stage.Network.UnreachablePaths.Add(ssh);
        await stage.RunAsync("runs", "cancel", (await run.EndAsync()).Run);
        (await HeldAsync(stage)).ShouldBe("demo-worker-1");

        await PublishAsync(stage, Step("ForEachNode", new { role = "master" }, Command("true")));
        using var next = stage.Start(Run);
        (await next.NextAsync(line => line.Text.Contains("may still run on"))).ShouldNotBeNull();
        stage.Network.UnreachablePaths.Clear();
        (await next.EndAsync()).ShouldSucceed();

        await Task.Delay(TimeSpan.FromHours(1), stage.Clock, Token);
        (await HeldAsync(stage)).ShouldBeEmpty();
        ended.ShouldHaveSingleItem().Node.ShouldBe("demo-master-1");
    }

    /// <summary>The cordoned nodes, the claimed nodes and the disruption lock.</summary>
    private static async Task<string> HeldAsync(Stage stage)
    {
        await using var records = stage.Records;
        var cordoned =
            from node in (await stage.ApiClusterAsync()).Objects.List("nodes")
            where (bool?)node["spec"]?["unschedulable"] == true
            select $"{node["metadata"]!["name"]}";
        string[] locks = await records.Lock.FindAsync("demo", Token) is null ? [] : ["lock"];
        return string.Join(' ', cordoned.Concat(records.ClaimedNodes()).Concat(locks));
    }
}
