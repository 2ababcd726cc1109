using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Microsoft.Extensions.Time.Testing;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class RunLimitsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("waits")]
    [InlineData("continues")]
    [InlineData("publishes")]
    public async Task Workflow_that_starts_itself_suspends_at_the_deepest_level(string how)
    {
        await using var runtime = await TestRuntime.StartAsync(new FakeTimeProvider(), options: all => all with { MaxDepth = 5 });
        var trigger = Event("E", "Again");
        trigger["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        var next = how == "publishes" ? Activity("Elsa.PublishEvent", "Next", ("eventName", Literal("Again"))) : Call("self", how == "waits");
        await runtime.StartRunAsync(Definition(
            "self", Chart([Activity("Elsa.Start", "S"), trigger, Write("W", "level"), next], "S->W", "E->W", "W->Next")));

        var incident = await IncidentAsync(runtime);
        incident.Message.ShouldStartWith("The limit of 5 levels");
        runtime.Lines.Length.ShouldBe(6);

        await runtime.Runtime.RetryAsync(incident.InstanceId, cancellationToken: Token);
        await IncidentAsync(runtime, after: incident);
        runtime.Lines.Length.ShouldBe(12);
    }

    [Fact]
    public async Task Workflow_that_pauses_may_start_its_successor_again_and_again()
    {
        await using var runtime = await TestRuntime.StartAsync(new FakeTimeProvider(), options: all => all with { MaxDepth = 1 });
        var id = await runtime.StartRunAsync(Definition("self", Sequence(Delay("D", "00:00:10"), Call("self", waits: false))));
        for (var i = 0; i < 4; i++)
        {
            await runtime.UntilSuspendedAsync(id);
            await runtime.PassAsync(TimeSpan.FromSeconds(10));
            (await runtime.WaitAsync(id)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
            id = (await runtime.Instances.DescendantsAsync(id, Token)).ShouldHaveSingleItem().Id;
        }
    }

    [Fact]
    public async Task Endless_loop_suspends_with_any_strategy_and_a_retry_renews_the_limit()
    {
        await using var runtime = await TestRuntime.StartAsync(options: all => all with { MaxSteps = 50, FaultOnIncident = true });
        var run = await runtime.RunAsync(Definition("endless", Forever(Write("W", "round"))));

        run.SubStatus.ShouldBe(WorkflowSubStatus.Suspended);
        var incident = await IncidentAsync(runtime);
        incident.Message.ShouldStartWith("The limit of 50 steps");
        runtime.Lines.Length.ShouldBeInRange(45, 50);

        await runtime.Runtime.RetryAsync(run.Id, cancellationToken: Token);
        await IncidentAsync(runtime, after: incident);
        runtime.Lines.Length.ShouldBeInRange(95, 100);
    }

    [Theory]
    [InlineData(10, 1_000, "The limit of 10 runs")]
    [InlineData(1_000, 30, "The limit of 30 steps")]
    public async Task Children_count_towards_the_limits_of_their_start(int runs, int steps, string cause)
    {
        await using var runtime = await TestRuntime.StartAsync(options: all => all with { MaxRuns = runs, MaxSteps = steps });
        await runtime.RunAsync(Definition("child", Write("W", "child")));

        await runtime.RunAsync(Definition("parent", Forever(Call("child", waits: true))));

        (await IncidentAsync(runtime)).Message.ShouldStartWith(cause);
        runtime.Lines.Length.ShouldBe(10);
    }

    [Fact]
    public async Task Count_outlasts_the_host()
    {
        var first = await TestRuntime.StartAsync();
        var many = Activity("Elsa.For", "Many", ("end", Literal(40)), ("body", Write("Before", "before")));
        var id = await first.StartRunAsync(Definition("endless", Sequence(many, Event("E", "Go"), Forever(Write("W", "round")))));
        await first.UntilSuspendedAsync(id);
        await first.StopAsync();

        await using (var second = await TestRuntime.StartAsync(folder: first.Folder, options: all => all with { MaxSteps = 50 }))
        {
            await second.Runtime.PublishEventAsync("Go", cancellationToken: Token);
            await IncidentAsync(second);
            second.Lines.Length.ShouldBeInRange(1, 10);
        }

        Directory.Delete(first.Folder, recursive: true);
    }

    private static JsonObject Forever(JsonObject body) => Activity("Elsa.While", "Loop", ("condition", Literal(true)), ("body", body));

    /// <summary>Publishing cannot see a circle of computed names.</summary>
    private static JsonObject Call(string workflow, bool waits) =>
        Activity("Elsa.DispatchWorkflow", "Next", ("workflowDefinitionId", Js($"'{workflow}'")), ("waitForCompletion", Literal(waits)));

    private static async Task<Incident> IncidentAsync(TestRuntime runtime, Incident? after = null)
    {
        await runtime.UntilAsync(async () => (await runtime.Instances.OpenIncidentsAsync(Token)).Any(open => open.Id != after?.Id));
        return (await runtime.Instances.OpenIncidentsAsync(Token)).ShouldHaveSingleItem();
    }
}
