using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class VersionPinsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Elsa.ExecuteWorkflow", "child")]
    [InlineData("Elsa.DispatchWorkflow", "child")]
    [InlineData("Elsa.BulkDispatchWorkflows", "child")]
    [InlineData("Elsa.ExecuteWorkflow", "middle")]
    public async Task Run_calls_the_versions_of_its_start_and_the_next_run_calls_the_new_ones(string type, string called)
    {
        await using var runtime = await TestRuntime.StartAsync();
        await PublishAsync(runtime, "child", Write("Say", "old"));
        await PublishAsync(runtime, "middle", Call("Elsa.ExecuteWorkflow", "child"));
        var active = await runtime.StartRunAsync(Definition("parent", Sequence(Event("Wait", "go"), Call(type, called))));
        await runtime.UntilSuspendedAsync(active);

        await PublishAsync(runtime, "child", Write("Say", "new"));
        await runtime.Runtime.PublishEventAsync("go", cancellationToken: Token);
        await runtime.UntilAsync(async () => (await runtime.Instances.FindAsync(active, Token))!.Status == WorkflowStatus.Finished);
        await runtime.RunAsync(Definition("later", Call(type, called)));

        runtime.Lines.ShouldBe(["old", "new"]);
    }

    [Fact]
    public async Task Retry_keeps_the_pinned_versions_and_a_retry_with_the_latest_moves_them_all()
    {
        await using var runtime = await TestRuntime.StartAsync();
        await PublishAsync(runtime, "first", WriteJs("Say", "typo()"));
        await PublishAsync(runtime, "second", Write("Say", "old"));
        var steps = Sequence(Call("Elsa.ExecuteWorkflow", "first"), Call("Elsa.ExecuteWorkflow", "second"));
        var run = await runtime.RunAsync(Definition("parent", steps));
        await PublishAsync(runtime, "first", WriteJs("Say", "'corrected'"));
        await PublishAsync(runtime, "second", Write("Say", "new"));

        await runtime.Runtime.RetryAsync(run.Id, cancellationToken: Token);
        await runtime.WaitAsync(run.Id);
        runtime.Lines.ShouldBeEmpty();

        await runtime.Runtime.RetryLatestAsync(run.Id, Token);
        await runtime.WaitAsync(run.Id);
        runtime.Lines.ShouldBe(["corrected", "new"]);
    }

    private static async Task PublishAsync(TestRuntime runtime, string id, JsonObject step) =>
        await runtime.Definitions.ImportAsync(Definition(id, Sequence(step)).ToJsonString(), Token);

    private static JsonObject Call(string type, string workflow)
    {
        var call = Activity(type, $"Call-{workflow}", ("workflowDefinitionId", Literal(workflow)), ("waitForCompletion", Literal(true)));
        if (type == "Elsa.BulkDispatchWorkflows")
            call["items"] = Js("[1]");
        return call;
    }
}
