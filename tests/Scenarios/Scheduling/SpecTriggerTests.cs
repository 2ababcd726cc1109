using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Scenarios.Scheduling.Flows;

namespace Masterplan.Scenarios.Scheduling;

public sealed class SpecTriggerTests
{
    private const string Daily = """
        triggers: [{name: daily, workflow: My chore, cron: "0 13 * * *", inputs: {size: 7}}]
        """;

    [Fact]
    public async Task A_spec_schedules_a_workflow_with_inputs_until_the_cluster_ends()
    {
        await using var stage = await StageAsync(Daily);

        stage.SkipTo(13);
        await stage.ServeForAsync(minutes: 1);

        var run = (await stage.RunsOfAsync()).ShouldHaveSingleItem();
        $"{run.Input["Cluster"]} {run.Input["Size"]}".ShouldBe("demo 7");
        (await SchedulesAsync(stage)).ShouldMatch("daily@demo +Daily at 13:00 UTC +succeeded");
        (await stage.RunAsync("teardown", "demo", "--yes")).ShouldSucceed();
        (await SchedulesAsync(stage)).ShouldNotContain("daily@demo");
    }

    [Fact]
    public async Task After_an_outage_a_trigger_past_its_deadline_is_skipped_and_the_others_start_late()
    {
        await using var stage = await StageAsync("""
            triggers:
            - {name: night, workflow: worker-remove, cron: "0 20 * * *", startingDeadlineMinutes: 1h, inputs: {workers: 1}}
            - {name: morning, workflow: cluster-health, cron: "30 8 * * *", startingDeadlineMinutes: 60}
            - {name: any, workflow: chore, cron: "0 13 * * *"}
            """);

        stage.Pass(TimeSpan.FromDays(2));
        stage.SkipTo(9);
        await stage.ServeForAsync(minutes: 2);

        var schedules = await SchedulesAsync(stage);
        schedules.ShouldMatch(@"night@demo .* skipped .*\nmorning@demo .* succeeded \(late\) .*\nany@demo .* succeeded \(late\)");
        schedules.ShouldContain("20:00 UTC was skipped. It could not start within its starting deadline of 1 h.");
        var skipped = (await stage.SucceedAsync("runs --status skipped --since 1h --started-by night@demo")).Lines.ShouldHaveSingleItem();
        $"{skipped["definition"]} {skipped["cluster"]} {skipped["status"]}".ShouldBe("worker-remove demo cancelled");
        (await stage.RunPlainAsync("runs", "show", skipped["id"])).Output.ShouldContain("20:00 UTC, and was skipped");
        (await stage.RunPlainAsync("schedules", "run", "night@demo", "--dry-run")).Output.ShouldContain("demo-worker-2 is drained and deleted");
        using var cloud = stage.Cloud();
        (await cloud.Instances.ListAsync()).Count.ShouldBe(3);
    }

    [Fact]
    public async Task Triggers_that_would_not_start_are_refused_together()
    {
        await using var stage = new Stage();
        await stage.PublishChoreAsync(Step("WaitForControlPlane"));
        await stage.ImportAsync("""
            {"definitionId": "listener", "inputs": [{"name": "Cluster", "type": "String"}],
             "root": {"id": "All", "type": "Elsa.Flowchart", "activities": [
               {"id": "Event", "type": "Elsa.Event", "customProperties": {"canStartWorkflow": true},
                "eventName": {"expression": {"type": "Literal", "value": "deployed"}}}]}}
            """);

        var refused = await stage.ApplyAsync(workers: 1, """
            triggers:
            - {name: a, workflow: missing, cron: "@daily"}
            - {name: b, workflow: chore, cron: "@daily", inputs: {Size: large}}
            - {name: c, workflow: worker-add, finding: pressure}
            - {name: d, workflow: listener, cron: "@daily"}
            """);

        var errors = refused.ShouldExitWith(2).Errors;
        errors.ShouldContain("triggers[0].workflow");
        errors.ShouldContain("triggers[1].inputs['Size']");
        errors.ShouldContain("triggers[2].inputs['workers']");
        errors.ShouldContain("triggers[3].workflow: A run would only wait");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_operator_pauses_and_runs_a_trigger_but_cannot_change_it()
    {
        await using var stage = await StageAsync(Daily);
        var remote = await stage.ServeAsync(Token);

        var refused = await remote.RunAsync("bootstrap", "demo", "--spec", stage.Spec(workers: 2));
        (await remote.RunAsync("schedules", "pause", "daily@demo")).ShouldSucceed();
        var run = (await remote.RunAsync("schedules", "run", "daily@demo")).ShouldSucceed().Run;
        await remote.StopAsync();
        stage.SkipTo(13);
        await stage.ServeForAsync(minutes: 1);

        refused.ShouldExitWith(2).Errors.ShouldContain("triggers: Only an admin");
        (await stage.RunsOfAsync()).ShouldHaveSingleItem().Id.ShouldBe(run);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_disruptive_operation_waits_in_a_freeze_and_its_refusal_is_shown()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.ApplyAsync(workers: 1, $$$"""
            {{{stage.Freeze()}}}
            triggers:
            - {name: grow, workflow: worker-add, cron: "0 13 * * *", inputs: {workers: 2}}
            - {name: swap, workflow: worker-replace, cron: "0 13 * * *", inputs: {node: worker-9}}
            """)).ShouldSucceed();
        await stage.ServeForAsync(minutes: 0.5);

        stage.SkipTo(13);
        await stage.ServeForAsync(minutes: 6);
        (await SchedulesAsync(stage)).ShouldMatch("grow@demo.*succeeded");
        (await SchedulesAsync(stage)).ShouldNotContain("worker-9");

        stage.SkipTo(0);
        await stage.ServeForAsync(minutes: 1);
        (await SchedulesAsync(stage)).ShouldContain("worker-9");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_finding_starts_one_run_for_each_occurrence_within_the_daily_limit()
    {
        await using var stage = await StageAsync("""
            repair: {enabled: false}
            triggers: [{name: off, workflow: chore, finding: machine, perDay: 1}]
            """);
        using var portal = new Portal(stage);

        await portal.PowerOffAsync("demo-worker-1");
        await portal.PowerOffAsync("demo-worker-2");
        await stage.ServeForAsync(minutes: 7);
        (await stage.RunsOfAsync()).ShouldHaveSingleItem();
        (await SchedulesAsync(stage)).ShouldContain("perDay");

        for (var day = 0; day < 2; day++)
        {
            stage.Pass(TimeSpan.FromDays(1));
            await stage.ServeForAsync(minutes: 3);
        }

        var nodes = (await stage.RunsOfAsync()).Select(run => $"{run.Input["Node"]}");
        nodes.ShouldBe(["demo-worker-1", "demo-worker-2"]);
    }

    private static async Task<string> SchedulesAsync(Stage stage) =>
        (await stage.RunPlainAsync("schedules")).ShouldSucceed().Output;

    private static async Task<Stage> StageAsync(string spec)
    {
        var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.PublishChoreAsync(Step("WaitForApiServer", new { node = "master-1" }));
        (await stage.ApplyAsync(workers: 2, spec)).ShouldSucceed();
        await stage.ServeForAsync(minutes: 0.3);
        return stage;
    }
}
