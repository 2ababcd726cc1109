using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Scenarios.Scheduling.Flows;

namespace Masterplan.Scenarios.Scheduling;

public sealed class FreezeTests
{
    private const string OnMonday = "0 13 * * MON";

    [Fact]
    public Task A_scheduled_drain_waits_until_the_freeze_ends() => ShouldWaitAsync("DrainNode");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("CordonNode")]
    [InlineData("RebootNode")]
    [InlineData("AcquireDisruptionLock")]
    [InlineData("RunOperation")]
    [InlineData("ForEachNode")]
    public Task Other_disruptions_wait_too(string type) => ShouldWaitAsync(type);

    public static MatrixTheoryData<string, string> Calls { get; } = new(
        ["DrainNode", "CordonNode", "RebootNode", "AcquireDisruptionLock", "RunOperation", "ForEachNode", "Elsa.ExecuteWorkflow"],
        ["Elsa.HttpEndpoint", "Elsa.Event"]);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Calls))]
    public async Task A_run_of_an_endpoint_or_an_event_waits_too(string type, string trigger)
    {
        await using var stage = await FrozenAsync();
        await stage.ImportAsync(Runbooks.Runbook.Definition([Runbooks.Runbook.Step("DrainNode", new { cluster = "demo", node = "worker-1" })]));
        await stage.PublishChoreAsync(Trigger(trigger), Disruption(type));

        await CallAsync(stage, trigger);

        await ShouldWaitForTheNextDayAsync(stage);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("Elsa.HttpEndpoint")]
    [InlineData("Elsa.Event")]
    public async Task A_called_workflow_that_says_so_ignores_the_freeze(string trigger)
    {
        await using var stage = await FrozenAsync();
        await stage.PublishChoreAsync(Trigger(trigger), Step("IgnoreFreeze"), Disruption("CordonNode"));

        await CallAsync(stage, trigger);

        await stage.ServeForAsync(minutes: 1);
        (await stage.StatusOfAsync((await stage.RunsOfAsync()).Single().Id)).ShouldBe("succeeded");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_person_and_a_workflow_that_says_so_ignore_the_freeze()
    {
        await using var stage = await FrozenAsync();
        await stage.PublishChoreAsync(Cron(OnMonday), OnNode("CordonNode", "worker-1"));
        (await stage.RunAsync("run", "chore", "demo")).ShouldSucceed();

        await stage.PublishChoreAsync(Cron(OnMonday), Step("IgnoreFreeze"), OnNode("CordonNode", "worker-2"));
        stage.SkipTo(13);
        await stage.ServeForAsync(minutes: 1);

        (await stage.RunsOfAsync()).Count(run => run.FinishedAt is not null).ShouldBe(2);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_run_finishes_its_node_and_waits_without_the_lock_before_the_next()
    {
        await using var stage = await FrozenAsync(inDays: 1);
        await stage.PublishChoreAsync(
            Cron("58 23 * * MON"),
            Step("AcquireDisruptionLock", new { cluster = "demo", purpose = "chores" }),
            OnNode("DrainNode", "worker-1"),
            Step("Elsa.Delay", new { timeSpan = "00:02:00" }),
            OnNode("RebootNode", "worker-1"),
            OnNode("UncordonNode", "worker-1"),
            OnNode("DrainNode", "worker-2"),
            Step("Elsa.Delay", new { timeSpan = "01:00:00" }));
        await using var records = stage.Records;

        stage.SkipTo(23, 58);
        await stage.ServeForAsync(minutes: 14);
        var run = (await stage.RunsOfAsync()).ShouldHaveSingleItem().Id;
        (await stage.ChangesAsync(run))[^1].ShouldContain("Uncordoning node 'demo-worker-1'");
        (await records.Lock.FindAsync("demo", Token)).ShouldBeNull();

        stage.SkipTo(0);
        await stage.ServeForAsync(minutes: 12);
        (await stage.ChangesAsync(run)).ShouldContain(change => change.Contains("demo-worker-2"));
        (await records.Lock.FindAsync("demo", Token)).ShouldNotBeNull().Owner.ShouldBe(run);
    }

    private static async Task ShouldWaitAsync(string type)
    {
        await using var stage = await FrozenAsync();
        await stage.PublishChoreAsync(Cron(OnMonday), Disruption(type));

        stage.SkipTo(13);

        await ShouldWaitForTheNextDayAsync(stage);
    }

    private static JsonObject Disruption(string type)
    {
        var (cluster, deadline) = ("demo", "00:01:00");
        var (operation, inputs) = ("worker-remove", new { nodes = "worker-2" });
        return type switch
        {
            "AcquireDisruptionLock" => Step(type, new { cluster, deadline, purpose = "chores" }),
            "ForEachNode" => Step(type, new { cluster, drain = false }),
            "RunOperation" => Step(type, new { cluster, operation, inputs }),
            "Elsa.ExecuteWorkflow" => Step(type, new { workflowDefinitionId = "mine", waitForCompletion = true }),
            _ => Step(type, new { cluster, deadline, node = "worker-1" }),
        };
    }

    private static JsonObject Trigger(string type)
    {
        var step = type == "Elsa.Event" ? Step(type, new { eventName = "alarm" }) : Step(type, new { path = "alarm", authorize = true });
        step["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        return step;
    }

    private static async Task CallAsync(Stage stage, string trigger)
    {
        var key = await stage.KeyAsync();
        using var host = await ServingHost.StartAsync(stage, "1", Token);
        host.Use(key);
        using var answer = trigger == "Elsa.Event"
            ? await host.Http.PostAsync("/elsa/api/events/alarm/trigger", null, Token)
            : await host.Http.GetAsync("/workflows/alarm?cluster=demo", Token);
        answer.IsSuccessStatusCode.ShouldBeTrue(await answer.Content.ReadAsStringAsync(Token));
        host.Stop();
        (await host.EndAsync()).ShouldSucceed();
    }

    private static async Task ShouldWaitForTheNextDayAsync(Stage stage)
    {
        await stage.ServeForAsync(minutes: 2);
        var run = (await stage.RunsOfAsync()).ShouldHaveSingleItem();
        (run.FinishedAt, run.IncidentCount).ShouldBe((null, 0));
        (await stage.ChangesAsync(run.Id)).ShouldBeEmpty();

        stage.SkipTo(0);
        await stage.ServeForAsync(minutes: 2);
        (await stage.StatusOfAsync(run.Id)).ShouldBe("succeeded");
    }

    private static async Task<Stage> FrozenAsync(int inDays = 0)
    {
        var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.ApplyAsync(workers: 2, stage.Freeze(inDays))).ShouldSucceed();
        return stage;
    }
}
