using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class DeferredCancelTests
{
    private readonly Probes _probes = new();
    private readonly TaskCompletionSource _isInLongStep = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public DeferredCancelTests() => _probes.Does = DoAsync;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancel_waits_for_the_end_of_the_hold_through_a_pause_and_a_restart(bool isHeldByChild)
    {
        var first = await StartAsync();
        await first.Definitions.ImportAsync(Definition("inner", Sequence(Event("Wait", "Go"), Probe("Inner"))).ToJsonString(), Token);
        var holding = Definition("holding", Sequence(Probe("Hold"), Execute("inner"), Probe("Release"), Event("Never", "Never")));
        await first.Definitions.ImportAsync(holding.ToJsonString(), Token);
        var run = isHeldByChild
            ? await first.StartRunAsync(Definition("outer", Sequence(Execute("holding"), Probe("After"))))
            : await first.Runtime.StartAsync(new("holding"), Token);
        await first.UntilAsync(async () => (await first.Instances.ListAsync(new() { DefinitionId = "inner" }, Token)).Items is [{ SubStatus: WorkflowSubStatus.Suspended }]);
        await first.Runtime.PauseAsync(run, Token);
        await UntilThePauseWaitsAsync(first);
        await first.Runtime.CancelAsync(run, Token);
        await first.StopAsync();

        var second = await StartAsync(first.Folder);
        await second.Runtime.PublishEventAsync("Go", cancellationToken: Token);
        await second.UntilAsync(async () => (await second.Instances.GetAsync(run, Token)).FinishedAt is not null);

        (await second.Instances.GetAsync(run, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Cancelled);
        _probes.Ran.ShouldBe(["Hold", "Inner", "Release"]);
        await second.StopAsync();
        Directory.Delete(first.Folder, recursive: true);
    }

    [Fact]
    public async Task A_pause_waits_for_the_end_of_the_hold()
    {
        await using var runtime = await StartAsync();
        var run = await runtime.StartRunAsync(Definition("holding", Sequence(Probe("Hold"), Event("Wait", "Go"), Probe("Release"), Probe("After"))));
        await runtime.UntilAsync(async () => (await runtime.Instances.GetAsync(run, Token)).SubStatus == WorkflowSubStatus.Suspended);

        await runtime.Runtime.PauseAsync(run, Token);
        await UntilThePauseWaitsAsync(runtime);
        await runtime.Runtime.PublishEventAsync("Go", cancellationToken: Token);

        await runtime.UntilAsync(async () => (await runtime.Instances.GetAsync(run, Token)).IsPaused);
        _probes.Ran.ShouldBe(["Hold", "Release"]);
    }

    [Fact]
    public async Task A_cancel_of_a_grandchild_waits_for_the_hold_and_then_cancels_the_holder()
    {
        await using var runtime = await StartAsync();
        await runtime.Definitions.ImportAsync(Definition("inner", Sequence(Event("Wait", "Go"), Probe("Inner"))).ToJsonString(), Token);
        await runtime.Definitions.ImportAsync(Definition("phase", Sequence(Execute("inner"))).ToJsonString(), Token);
        var run = await runtime.StartRunAsync(
            Definition("holding", Sequence(Probe("Hold"), Execute("phase"), Probe("Release"), Event("Never", "Never"))));
        await runtime.UntilAsync(async () => await InnerAsync() is [{ SubStatus: WorkflowSubStatus.Suspended }]);

        await runtime.Runtime.CancelAsync((await InnerAsync())[0].Id, Token);
        await runtime.UntilAsync(async () => (await WarningsAsync(runtime, run)).Any());
        await runtime.Runtime.PublishEventAsync("Go", cancellationToken: Token);

        (await runtime.WaitAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Cancelled);
        _probes.Ran.ShouldBe(["Hold", "Inner", "Release"]);

        async Task<IReadOnlyList<WorkflowInstance>> InnerAsync() =>
            (await runtime.Instances.ListAsync(new() { DefinitionId = "inner" }, Token)).Items;
    }

    [Fact]
    public async Task A_step_that_the_cancel_interrupts_runs_again_and_sees_the_request()
    {
        await using var runtime = await StartAsync();
        var run = await runtime.StartRunAsync(Definition("holding", Sequence(Probe("Hold"), Probe("Long"), Probe("Release"), Probe("After"))));
        await _isInLongStep.Task.WaitAsync(Token);

        await runtime.Runtime.CancelAsync(run, Token);

        (await runtime.WaitAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Cancelled);
        _probes.Ran.Distinct().ShouldBe(["Hold", "Long", "Release"]);
        (await WarningsAsync(runtime, run)).ShouldBe(["The cancel waits for a safe point. Data is moving."]);
    }

    [Fact]
    public async Task A_run_with_an_incident_is_cancelled_at_once()
    {
        await using var runtime = await StartAsync();
        var run = await runtime.RunAsync(Definition("holding", Sequence(Probe("Hold"), Probe("Fail"), Probe("Release"))));

        await runtime.Runtime.CancelAsync(run.Id, Token);

        (await runtime.WaitAsync(run.Id)).SubStatus.ShouldBe(WorkflowSubStatus.Cancelled);
        (await WarningsAsync(runtime, run.Id)).ShouldBe(["The run was cancelled before a safe point. Data is moving."]);
    }

    private static JsonObject Probe(string id) => Activity("Test.Probe", id);

    private static JsonObject Execute(string definition) =>
        Activity("Elsa.ExecuteWorkflow", "Execute", ("workflowDefinitionId", Literal(definition)), ("waitForCompletion", Literal(true)));

    private static Task UntilThePauseWaitsAsync(TestRuntime runtime) => runtime.UntilAsync(async () =>
    {
        var holder = (await runtime.Instances.ListAsync(new() { DefinitionId = "holding" }, Token)).Items[0];
        return (await WarningsAsync(runtime, holder.Id)).Any(warning => warning!.StartsWith("The pause waits", StringComparison.Ordinal));
    });

    private static async Task<IEnumerable<string?>> WarningsAsync(TestRuntime runtime, string run) =>
        (await runtime.Instances.JournalAsync(run, cancellationToken: Token)).Items.Where(entry => entry.EventName == "Warning").Select(entry => entry.Message);

    private Task<TestRuntime> StartAsync(string? folder = null) => TestRuntime.StartAsync(folder: folder, configure: services => services.AddSingleton(_probes));

    private async Task<object?> DoAsync(string id, object? value, ActivityExecutionContext context)
    {
        var workflow = context.WorkflowExecutionContext;
        if (id is "Hold" or "Release")
            workflow.SetProperty("CancelHold", id == "Hold" ? "Data is moving." : "");
        if (id == "Long" && workflow.GetProperty<string>("CancelRequested") is null)
        {
            _isInLongStep.TrySetResult();
            await new TaskCompletionSource().Task.WaitAsync(context.CancellationToken);
        }

        return id == "Fail" ? throw new InvalidOperationException("It is stuck.") : value;
    }
}
