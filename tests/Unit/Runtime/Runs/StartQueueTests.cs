using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Runs;

public sealed class StartQueueTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Runs_begin_in_their_order_after_a_restart_and_cancels()
    {
        var first = await TestRuntime.StartAsync(new FakeTimeProvider());
        await PublishAsync(first, "QueuedSingleton", Event("E", "Go"), WriteJs("W", "getWorkflowInstanceId()"));
        var runs = await first.Runtime.StartManyAsync(new("one"), 6, Token);
        await first.UntilSuspendedAsync(runs[5]);
        await first.StopAsync();

        await using var second = await TestRuntime.StartAsync(folder: first.Folder);
        foreach (var run in runs.Skip(1).Reverse())
            await second.Runtime.PublishEventAsync("Go", instanceId: run, cancellationToken: Token);
        await CancelAsync(second, runs[2]);
        await second.Instances.DeleteAsync([runs[2]], Token);
        (await WaitOfAsync(second, runs[3])).ShouldEndWith($"number 2 in the queue behind run '{runs[0]}'.");
        await CancelAsync(second, runs[0]);

        await second.WaitAsync(runs[5]);
        second.Lines.ShouldBe([runs[1], runs[3], runs[4], runs[5]]);
    }

    [Fact]
    public async Task Full_queue_refuses_a_start_until_a_run_leaves()
    {
        await using var runtime = await TestRuntime.StartAsync();
        await PublishAsync(runtime, "QueuedSingleton", Event("E", "Go"));
        var runs = await Task.WhenAll(Enumerable.Range(0, 101).Select(_ => StartAsync(runtime)));

        (await Should.ThrowAsync<AlreadyRunningException>(() => StartAsync(runtime))).Message.ShouldContain("queue is full: 100 runs");

        await CancelAsync(runtime, runs[50]);
        (await WaitOfAsync(runtime, await StartAsync(runtime)))!.ShouldContain("number 100");
    }

    [Theory]
    [InlineData("Singleton", "QueuedSingleton", "b", true)]
    [InlineData("QueuedCorrelatedSingleton", "QueuedCorrelatedSingleton", "a", true)]
    [InlineData("QueuedCorrelatedSingleton", "QueuedCorrelatedSingleton", "b", false)]
    [InlineData("QueuedCorrelatedSingleton", "QueuedCorrelatedSingleton", null, false)]
    public async Task Strategy_decides_for_which_run_of_an_earlier_version_a_start_waits(string earlier, string later, string? id, bool waits)
    {
        await using var runtime = await TestRuntime.StartAsync();
        await PublishAsync(runtime, earlier, Event("E", "Go"));
        var active = await StartAsync(runtime, "a");
        await PublishAsync(runtime, later, Write("W", "done"));

        var next = await StartAsync(runtime, id);

        (await WaitOfAsync(runtime, next) is not null).ShouldBe(waits);
        if (waits)
            await CancelAsync(runtime, active);
        (await runtime.WaitAsync(next)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }

    [Fact]
    public async Task Children_of_one_step_take_turns()
    {
        await using var runtime = await TestRuntime.StartAsync();
        await PublishAsync(runtime, "QueuedSingleton", WriteJs("A", "getInput('Item')"), Delay("D", "00:00:00.01"), Write("B", "end"));

        await runtime.RunAsync(Definition("parent", Activity(
            "Elsa.BulkDispatchWorkflows", "All", ("workflowDefinitionId", Literal("one")), ("items", Js("[1, 2, 3]")), ("waitForCompletion", Literal(true)))));

        runtime.Lines.ShouldBe(["1", "end", "2", "end", "3", "end"]);
    }

    [Fact]
    public async Task Run_cannot_wait_for_a_child_that_would_wait_for_it()
    {
        await using var runtime = await TestRuntime.StartAsync();
        await PublishAsync(runtime, "QueuedSingleton", Activity(
            "Elsa.ExecuteWorkflow", "Self", ("workflowDefinitionId", Literal("one")), ("waitForCompletion", Literal(true))));

        var run = await runtime.WaitAsync(await StartAsync(runtime));

        (await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: Token)).ShouldHaveSingleItem().Message.ShouldContain("never come");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Schedule_or_event_queues_its_run(bool isScheduled)
    {
        await using var runtime = await TestRuntime.StartAsync(new FakeTimeProvider());
        var trigger = isScheduled ? Activity("Elsa.Timer", "T", ("interval", Literal("00:20:00"))) : Event("T", "Begin");
        trigger["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        await PublishAsync(runtime, "QueuedSingleton", trigger, Event("E", "Go"));

        foreach (var count in (int[])[1, 2])
        {
            await runtime.PassAsync(TimeSpan.FromMinutes(20));
            await runtime.Runtime.PublishEventAsync("Begin", cancellationToken: Token);
            await runtime.UntilAsync(async () => (await runtime.Instances.ListAsync(new(), Token)).TotalCount == count);
        }

        var runs = (await runtime.Instances.ListAsync(new(), Token)).Items;
        (await WaitOfAsync(runtime, runs[0].Id)).ShouldEndWith($"behind run '{runs[1].Id}'.");
    }

    private static async Task PublishAsync(TestRuntime runtime, string strategy, params JsonObject[] steps)
    {
        var definition = Definition("one", Sequence(steps));
        definition["options"] = new JsonObject { ["activationStrategyType"] = $"{strategy}Strategy" };
        await runtime.Definitions.ImportAsync($"{definition}", Token);
    }

    private static Task<string> StartAsync(TestRuntime runtime, string? correlationId = null) =>
        runtime.Runtime.StartAsync(new("one") { CorrelationId = correlationId }, Token);

    private static Task<string?> WaitOfAsync(TestRuntime runtime, string run) =>
        runtime.Services.GetRequiredService<IStartQueues>().DescribeWaitAsync(run, Token);

    private static async Task CancelAsync(TestRuntime runtime, string run)
    {
        await runtime.Runtime.CancelAsync(run, Token);
        await runtime.WaitAsync(run);
    }
}
