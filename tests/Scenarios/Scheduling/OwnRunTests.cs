using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Scenarios.Scheduling.Flows;

namespace Masterplan.Scenarios.Scheduling;

public sealed class OwnRunTests
{
    private const string Rarely = "0 3 29 2 *";

    [Fact]
    public async Task A_run_is_shown_under_the_cluster_that_it_has_worked_on()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        await stage.PublishChoreAsync(Cron(Rarely), OnNode("CordonNode", "worker-9"));

        var run = (await stage.RunAsync("schedules", "run", "chore")).ShouldExitWith(3).Run;
        await stage.PublishChoreAsync(Cron(Rarely), Step("BackupEtcd", new { cluster = "prod" }));
        (await stage.RunAsync("schedules", "run", "problem-check:Runs")).ShouldSucceed();

        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain($"Suspended: My chore {run}");
        (await stage.RunAsync("doctor", "demo")).Output.ShouldContain("My chore");
        (await stage.RunAsync("runs", "--cluster", "demo")).Output.ShouldContain(run);
        (await stage.RunAsync("runs", "--cluster", "prod")).Output.ShouldNotContain(run);
        (await stage.RunAsync("audit", "--cluster", "demo")).Output.ShouldContain("My chore");
        await drill.ExpectAsync("problem", "The run of 'My chore' for cluster 'demo' is suspended");
    }

    [Fact]
    public async Task Run_starts_a_scheduled_workflow_now_and_a_step_without_work_is_skipped()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.PublishChoreAsync(Cron(Rarely), OnNode("RebootNode", "worker-1"));

        var ended = (await stage.RunAsync("run", "chore", "demo")).ShouldSucceed();

        ended.Output.ShouldContain("skipped");
    }

    [Theory]
    [InlineData("PlanCluster", 2, "which does not exist")]
    [InlineData("RunOperation", 3, "No such cluster")]
    public async Task An_unknown_cluster_is_an_error_and_is_not_created(string type, int exitCode, string cause)
    {
        await using var stage = new Stage();
        var inputs = new { cluster = "dmeo", operation = "cluster-bootstrap" };
        await stage.PublishChoreAsync(Cron(Rarely), Step(type, inputs));

        var ended = (await stage.RunAsync("schedules", "run", "chore")).ShouldExitWith(exitCode);

        ended.Output.ShouldContain(cause);
        await using var records = stage.Records;
        (await records.Clusters.ListAsync(Token)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_run_waits_for_its_window()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.PublishChoreAsync(Step("WaitForWindow", new { deadline = "00:00:10" }));
        stage.SkipTo(4, 59);

        (await stage.RunAsync("run", "chore", "demo")).ShouldSucceed();

        $"{stage.Clock.GetUtcNow():HH:mm}".ShouldBe("05:00");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Only_a_worker_is_replaced_by_its_name()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var portal = new Portal(stage);
        var old = await portal.InstanceAsync("demo-worker-2");
        var input = new { Node = "master-1" };
        var child = new { workflowDefinitionId = "worker-replace", waitForCompletion = true, input };
        await stage.PublishChoreAsync(Step("Elsa.ExecuteWorkflow", child));

        (await stage.RunAsync("worker-replace", "demo", "master-1")).ShouldExitWith(2);
        (await stage.RunAsync("worker-replace", "demo", "worker-2")).ShouldSucceed();
        var refused = (await stage.RunAsync("run", "chore", "demo")).ShouldExitWith(3);

        (await portal.InstanceAsync("demo-worker-2")).Id.ShouldNotBe(old.Id);
        refused.Incidents.ShouldHaveSingleItem().ShouldContain("It is a master");
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
    }
}
