using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Plan;
using Masterplan.Scenarios.Rules;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.Scheduling;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Losses;

/// <summary>What runs without a yes, and where it stops.</summary>
[Trait("Length", "long")]
public sealed class OrdinaryWorkTests
{
    private const string Worker = "demo-worker-2";

    public static TheoryData<string> Operations => [.. Operation.Ids];

    [Fact]
    public async Task Ordinary_work_needs_no_yes_for_temporary_data_and_surge_nodes()
    {
        await using var stage = new Stage { SaysYes = false };
        await stage.BootstrapAsync(stage.Spec(workers: 2, more: $"{Desk.Bare}\nmaintenance: {{maxSurge: 1}}\nbackup: {{keep: 1, keepDaily: 0, keepWeekly: 0}}"));
        await Pods.StartAsync(stage, Pods.Deployment("cache", "volumes: [{name: scratch, emptyDir: {}}]", replicas: 2));
        await Runbook.PublishAsync(stage, Runbook.Step("ForEachNode", new { role = "worker" }, Runbook.Command("true")));
        string[] commands =
        [
            "worker-add demo --workers 3", $"upgrade demo --to {Meeting.Patch}", "rollback demo", "maintenance demo --now", "backup demo", "backup demo",
            "certificates demo --renew", "bootstrap demo", "run mine demo",
        ];

        foreach (var command in commands)
            await stage.SucceedAsync(command);
    }

    [Theory]
    [MemberData(nameof(Operations))]
    public async Task A_plan_stays_valid_while_nothing_changes(string operation)
    {
        await using var stage = new Stage();
        var spec = stage.Spec(masters: 3, workers: 2);
        await stage.BootstrapAsync(spec);
        await stage.SucceedAsync($"upgrade demo --to {Meeting.Patch}");
        await stage.BackUpAsync();
        await Pods.StartAsync(stage, Pods.Deployment("cache", "volumes: [{name: scratch, emptyDir: {}}]", replicas: 2));

        var first = await EveryOperation.DryRunAsync(stage, Operation.Find(operation)!, spec);
        await Task.Delay(TimeSpan.FromMinutes(10), stage.Clock, Desk.Token);
        var second = await EveryOperation.DryRunAsync(stage, Operation.Find(operation)!, spec);

        TokenOf(second).ShouldBe(TokenOf(first));

        static string TokenOf(Ended plan) => Regex.Match(plan.Output, "\"acceptedLosses\":\"(\\w+)\"").Groups[1].Captures.Single().Value;
    }

    [Theory]
    [InlineData("approve", true)]
    [InlineData("reject", false)]
    public async Task A_repair_asks_before_it_stops_a_worker_with_a_local_volume(string decision, bool isReplaced)
    {
        await using var stage = await WithLocalVolumeAsync();
        using var drill = new RepairDrill(stage);
        var before = await drill.InstanceAsync(Worker);
        await drill.CutPathAsync(Worker);
        var desk = await Desk.OpenAsync(stage);

        var repair = await FirstRepairAsync(stage);
        var question = (await desk.QuestionAsync(repair)).ShouldNotBeNull();

        question["plan"].ShouldContain("PersistentVolume 'orders'");
        (await stage.ChangesAsync(repair)).ShouldNotContain(change => change.Contains("Stopping instance"));
        await stage.SucceedAsync($"approvals {decision} {question["id"]}");
        await stage.UntilAsync(async () => await stage.StatusOfAsync(repair) is "succeeded" or "failed" or "cancelled");
        (await stage.HasInstanceAsync(before)).ShouldBe(!isReplaced);
    }

    [Fact]
    public async Task A_repair_replaces_a_deleted_worker_whose_local_volume_is_lost_already()
    {
        await using var stage = await WithLocalVolumeAsync();
        using var portal = new Portal(stage);
        await portal.DeleteAsync(Worker);
        var desk = await Desk.OpenAsync(stage);

        var repair = await FirstRepairAsync(stage);

        (await desk.QuestionAsync(repair)).ShouldBeNull();
        (await LossCase.MachineOf(Worker)(stage)).ShouldNotBeEmpty();
    }

    [Fact]
    public async Task A_workflow_may_delete_the_namespace_that_it_has_created()
    {
        await using var stage = new Stage { SaysYes = false };
        await stage.BootstrapAsync();
        var create = Runbook.Step("ApplyObjects", new { manifest = "{apiVersion: v1, kind: Namespace, metadata: {name: trial}}" });
        await Runbook.PublishAsync(stage, create, Runbook.Step("DeleteObjects", new { kind = "Namespace", objectName = "trial" }));

        await stage.SucceedAsync("run mine demo");

        await stage.KubectlSucceedsAsync("create namespace trial");
        (await stage.RunAsync(Runbook.Run)).ShouldExitWith(2).Errors.ShouldContain("Namespace trial is deleted with its data");
    }

    private static async Task<Stage> WithLocalVolumeAsync()
    {
        var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await LossCase.AddLocalVolumeAsync(stage, Worker);
        return stage;
    }

    private static async Task<string> FirstRepairAsync(Stage stage)
    {
        await stage.UntilAsync(async () => (await stage.RunsOfAsync(WorkflowIds.WorkerRepair)).Length > 0);
        return (await stage.RunsOfAsync(WorkflowIds.WorkerRepair))[0].Id;
    }
}
