using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Scheduling;

public sealed class LossApprovalTests
{
    private const string AtOne = "0 13 * * *";

    private const string LocalVolume = """
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: disk}
        spec:
          local: {path: /srv}
          nodeAffinity:
            required:
              nodeSelectorTerms:
              - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [demo-worker-1]}]
        """;

    [Fact]
    [Trait("Needs", "time")]
    public async Task A_triggered_restore_waits_for_its_approval_and_backups_continue()
    {
        await using var stage = await WithBackupAsync();
        var trigger = TriggerOf("cluster-restore", "backup: latest");
        var plan = await stage.RunAsync("plan", "demo", "--spec", stage.Spec(more: trigger));
        plan.Summary["warnings"].ShouldContain("waits for an approval before it gives up data");
        (await stage.ApplyAsync(workers: 1, trigger)).ShouldSucceed();

        var (remote, id, run) = await QuestionAsync(stage);

        (await stage.ChangesAsync(run)).ShouldBeEmpty();
        (await remote.RunAsync("backup", "demo")).ShouldSucceed().Texts("warnings").ShouldBeEmpty();
        (await remote.RunAsync("approvals", "approve", id)).ShouldSucceed();
        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "succeeded");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("RunOperation", "operation", "cluster-teardown")]
    [InlineData("DeleteResources", "kind", "instance")]
    [InlineData("RestoreEtcd", "deadline", "00:00:30")]
    public async Task A_rejection_ends_a_scheduled_workflow(string type, string input, string value)
    {
        await using var stage = await WithBackupAsync();
        var inputs = new Dictionary<string, string> { ["cluster"] = "demo", [input] = value };
        var staging = Flows.Step("StageEtcdRestore", new { cluster = "demo", backup = "latest", revision = "1000000" });
        await stage.PublishChoreAsync([Flows.Cron(AtOne), .. type == "RestoreEtcd" ? new[] { staging } : [], Flows.Step(type, inputs)]);
        var (remote, id, run) = await QuestionAsync(stage);
        await remote.StopAsync();
        remote = await stage.ServeAsync(Flows.Token, role: "admin");
        (await remote.RunAsync("approvals", "reject", id)).ShouldSucceed();

        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "failed");
        (await stage.ChangesAsync(run)).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_child_of_a_webhook_asks_and_ends_when_nobody_decides()
    {
        await using var stage = await WithBackupAsync();
        var endpoint = Flows.Step("Elsa.HttpEndpoint", new { path = "alarm" });
        endpoint["customProperties"] = Flows.Cron(AtOne)["customProperties"]!.DeepClone();
        var call = new { workflowDefinitionId = "cluster-teardown", input = new { Cluster = "demo" } };
        await stage.PublishChoreAsync(endpoint, Flows.Step("Elsa.DispatchWorkflow", call));
        var remote = await stage.ServeAsync(Flows.Token);
        using var http = stage.Http(new(remote.Address));
        http.DefaultRequestHeaders.Authorization = new("Bearer", remote.Key);

        await http.GetStringAsync("workflows/alarm?cluster=demo", Flows.Token);
        var (_, _, run) = await QuestionAsync(remote);
        stage.Pass(TimeSpan.FromDays(1));

        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "failed");
        (await stage.ChangesAsync(run)).ShouldBeEmpty();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("cluster-recovery")]
    [InlineData("cluster-teardown")]
    public async Task One_approval_covers_all_steps_of_an_operation(string workflow)
    {
        await using var stage = await WithBackupAsync();
        (await stage.ApplyAsync(workers: 1, TriggerOf(workflow))).ShouldSucceed();
        using var portal = new Portal(stage);
        await portal.DeleteAsync("demo-master-1");
        var (remote, id, run) = await QuestionAsync(stage);

        (await remote.RunAsync("approvals", "approve", id)).ShouldSucceed();

        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "succeeded");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_replacement_of_a_worker_with_a_local_volume_asks()
    {
        await using var stage = await WithBackupAsync();
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(LocalVolume)}");
        var trigger = TriggerOf("worker-replace", "node: demo-worker-1");
        (await stage.ApplyAsync(workers: 1, trigger)).ShouldSucceed();

        var (remote, id, run) = await QuestionAsync(stage);

        (await remote.RunAsync("approvals", "show", id)).Output.ShouldContain("loses its data");
        (await remote.RunAsync("approvals", "reject", id)).ShouldSucceed();
        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) is not ("under way" or "cancelling"));
        (await stage.StatusOfAsync(run)).ShouldBe("cancelled");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_trigger_that_runs_now_starts_only_with_a_plan_that_lists_all_its_losses()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.ApplyAsync(workers: 2, TriggerOf("worker-remove", "workers: 1"))).ShouldSucceed();
        var remote = await stage.ServeAsync(Flows.Token);
        var earlier = (await remote.RunAsync("schedules", "run", "auto@demo", "--dry-run")).Summary["acceptedLosses"];
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(LocalVolume.Replace("worker-1", "worker-2"))}");
        var later = (await remote.RunAsync("schedules", "run", "auto@demo", "--dry-run")).Summary["acceptedLosses"];
        using var http = stage.Http(new(remote.Address));
        http.DefaultRequestHeaders.Authorization = new("ApiKey", remote.Key);

        using var refused = await http.PostAsync($"api/schedules/auto@demo/run?acceptedLosses={earlier}", null, Flows.Token);
        using var started = await http.PostAsync($"api/schedules/auto@demo/run?acceptedLosses={later}", null, Flows.Token);

        ((int)refused.StatusCode, (int)started.StatusCode).ShouldBe((400, 202));
        var run = (await stage.RunsOfAsync("worker-remove")).ShouldHaveSingleItem().Id;
        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "succeeded");
    }

    private static string TriggerOf(string workflow, string inputs = "") =>
        $"triggers: [{{name: auto, workflow: {workflow}, cron: '{AtOne}', inputs: {{{inputs}}}}}]";

    private static async Task<Stage> WithBackupAsync()
    {
        var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.SucceedAsync("backup demo");
        return stage;
    }

    private static async Task<(Remote Remote, string Id, string Run)> QuestionAsync(Stage stage)
    {
        await stage.ServeForAsync(minutes: 0.5);
        stage.SkipTo(13);
        return await QuestionAsync(await stage.ServeAsync(Flows.Token));
    }

    private static async Task<(Remote Remote, string Id, string Run)> QuestionAsync(Remote remote)
    {
        await remote.Stage.UntilAsync(async () => (await remote.RunAsync("approvals")).Output.Contains("open"));
        var open = (await remote.RunAsync("approvals")).Lines.ShouldHaveSingleItem();
        return (remote, open["id"], open["run"]);
    }
}
