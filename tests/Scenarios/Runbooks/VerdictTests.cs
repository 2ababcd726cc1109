using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class VerdictTests
{
    [Fact]
    public async Task Reject_leaves_the_cluster_as_it_was_and_Approve_upgrades_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ImportAsync(stage, Chain(
            (Step("RunOperation", new { operation = "cluster-health" }), "Succeeded"),
            (Step("CheckHealth"), "Healthy"),
            (Step("WaitForApproval", new { subject = "Upgrade?" }), "Done"),
            (Upgrade("v1.36.9"), "")));

        var rejected = (await DecideAsync(stage, "reject")).ShouldExitWith(15);

        rejected.Summary["next"].ShouldContain("nothing handles the outcome 'Rejected'");
        (await stage.RunPlainAsync("runs")).Output.ShouldNotContain("cluster-upgrade");
        (await stage.RunAsync("doctor", "demo")).Output.ShouldContain("Rejected");

        var approved = (await DecideAsync(stage, "approve")).ShouldSucceed();

        (await stage.RunPlainAsync("runs", "show", approved.Run)).Output.ShouldContain("cluster-upgrade of 'demo', succeeded");
        (await stage.ChangesAsync(approved.Run)).ShouldContain(change => change.Contains("kubelet"));
    }

    [Theory]
    [InlineData("RunOperation", "Succeeded", "Failed")]
    [InlineData("CheckHealth", "Healthy", "Worse")]
    [InlineData("RunCommand", "Succeeded", "Failed")]
    [InlineData("RunJob", "Succeeded", "Failed")]
    [InlineData("WaitForCondition", "Met", "Not met")]
    [InlineData("VerifyBackup", "Passed", "Failed")]
    public async Task Bad_outcome_suspends_the_run_unless_its_port_is_connected(string type, string good, string bad)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        if (type == "CheckHealth")
            await KubeletAsync(stage, "stop");
        var ran = await WatchCommandsAsync(stage);
        var next = (Step("RunCommand", new { node = "demo-master-1", command = "echo next" }), "");
        int Nexts() => ran.Count(command => command.Script.Contains("echo next"));

        await ImportAsync(stage, Chain((Failing(type), good), next));
        var stopped = (await stage.RunAsync(Run)).ShouldExitWith(3);
        (await stage.RunAsync("runs", "skip", stopped.Run)).ShouldExitWith(2).Errors.ShouldContain($"take the port '{good}'");
        (await stage.RunAsync("runs", "cancel", stopped.Run)).ShouldSucceed();
        Nexts().ShouldBe(0);

        await ImportAsync(stage, Chain((Failing(type), bad), next));
        var handled = (await stage.RunAsync(Run)).ShouldSucceed();
        Nexts().ShouldBe(1);
        (await stage.RunPlainAsync("runs", "show", handled.Run)).Output.ShouldContain($"  {bad.ToLowerInvariant()}\n");
    }

    [Fact]
    public async Task Retry_starts_a_failed_operation_again_and_the_run_shows_both()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await KubeletAsync(stage, "stop");
        await ImportAsync(stage, Chain((Step("RunOperation", new { operation = "cluster-health" }), "")));
        var run = (await stage.RunAsync(Run)).ShouldExitWith(3).Run;

        await KubeletAsync(stage, "start");
        (await stage.RunAsync("runs", "retry", run)).ShouldSucceed();

        var shown = (await stage.RunPlainAsync("runs", "show", run)).Output;
        shown.ShouldMatch("(?s)cluster-health of 'demo', failed.*is not healthy.*cluster-health of 'demo', succeeded");
    }

    [Fact]
    public async Task Failed_check_stops_the_workflow_that_calls_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await KubeletAsync(stage, "stop");

        foreach (var check in Words("backup-drill", "cluster-health"))
        {
            var call = new { workflowDefinitionId = check, waitForCompletion = true, input = "=({ Cluster: 'demo' })" };
            await ImportAsync(stage, Chain((Step("Elsa.ExecuteWorkflow", call), "")));
            var run = (await stage.RunAsync(Run)).ShouldExitWith(3).Run;

            if (check == "backup-drill")
                (await stage.RunAsync("backup", "demo")).ShouldSucceed();
            else
                await KubeletAsync(stage, "start");
            (await stage.RunAsync("runs", "retry", run)).ShouldSucceed();
        }
    }

    [Fact]
    public async Task Approvals_and_operations_take_references()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(stage, Upgrade("v${input:Text}"));
        (await stage.RunAsync([.. Run, "--input", "Text=1.0.0"])).Output.ShouldContain("v1.0.0");
        (await stage.RunAsync([.. Run, "--input", "Text=1\nworkers: 0"])).Output.ShouldContain("part of a longer string");

        await PublishAsync(stage, Step("WaitForApproval", new { subject = "Take ${input:Text} ${secret:key}?" }));
        using var running = stage.Start([.. Run, "--input", "Text=${input:Cluster}"]);
        await running.NextAsync(line => line.Text.Contains("approvals approve"));

        (await stage.RunAsync("approvals")).Summary["subject"].ShouldBe("Take ${input:Cluster} ${secret:key}?");
    }

    private static JsonObject Upgrade(string version) =>
        Step("RunOperation", new { operation = "cluster-upgrade", inputs = $$"""{"version": "{{version}}"}""" });

    private static JsonObject Failing(string type) => type switch
    {
        "RunOperation" => Upgrade("v1.0.0"),
        "CheckHealth" => Step(type, new { once = true }),
        "RunCommand" => Step(type, new { node = "demo-worker-1", command = "exit 4" }),
        "RunJob" => Step(type, new { image = "docker.io/library/busybox:1.37", command = Words("false") }),
        "WaitForCondition" => Step(type, new { kind = "Node", condition = "DiskPressure", deadline = "00:00:05" }),
        _ => Step(type),
    };

    private static async Task KubeletAsync(Stage stage, string action)
    {
        await using (var node = await stage.DoorAsync("demo-worker-1"))
            await node.RunAsync(new("systemctl", action, "kubelet"), TestContext.Current.CancellationToken);
        await stage.UntilAsync(async () => (await stage.RunAsync("status", "demo")).Summary["health"] == "healthy" == (action == "start"));
    }

    private static async Task<Ended> DecideAsync(Stage stage, string decision)
    {
        using var running = stage.Start(Run);
        await running.NextAsync(line => line.Text.Contains("approvals approve"));
        var approval = (await stage.RunAsync("approvals")).Summary;
        approval["onRejection"].ShouldBe("A rejection stops the run.");
        (await stage.RunAsync("approvals", decision, approval["id"])).ShouldSucceed();
        return await running.EndAsync();
    }
}
