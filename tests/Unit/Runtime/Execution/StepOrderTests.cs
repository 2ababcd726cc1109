using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class StepOrderTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static MatrixTheoryData<string, string> WaysPastStops => new(
        ["End", "Break", "Finish", "Complete", "FlowJoin"],
        ["verdict", "fault", "script", "body", "child", "grandchild", "children", "failed child"]);

    [Theory]
    [MemberData(nameof(WaysPastStops))]
    public async Task Parallel_branch_cannot_cancel_a_step_that_has_stopped_the_run(string way, string stop)
    {
        await using var runtime = await TestRuntime.StartAsync();
        await PublishChildrenAsync(runtime);
        string[] race = way == "FlowJoin" ? ["No->Last"] : [];
        var chart = Chart(
            [Activity("Elsa.Start", "Go"), Stop(stop), Event("Other", "other"), Activity($"Elsa.{way}", "Last")],
            ["Go->No", "Go->Other", "Other->Last", .. race]);
        var run = await runtime.StartRunAsync(Definition("stops", chart));
        await runtime.UntilAsync(async () => await OpenIncidentAsync() is not null);
        var first = await OpenIncidentAsync();

        await runtime.Runtime.PublishEventAsync("other", instanceId: run, cancellationToken: Token);

        await runtime.UntilAsync(async () => (await runtime.Instances.ExecutionsAsync(run, isCompleted: true, cancellationToken: Token))
            .Any(step => step.ActivityId == "Other"));
        await runtime.IdleAsync(run);
        (await runtime.Instances.GetAsync(run, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Suspended);

        await runtime.Runtime.RetryAsync(run, cancellationToken: Token);
        await runtime.UntilAsync(async () => await OpenIncidentAsync() is { } incident && incident != first);

        await runtime.Runtime.SkipAsync(run, cancellationToken: Token);
        await runtime.UntilAsync(async () => (await runtime.Instances.GetAsync(run, Token)).Status == WorkflowStatus.Finished);
        (await runtime.Instances.GetAsync(run, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);

        async Task<string?> OpenIncidentAsync() => (await runtime.Instances.OpenIncidentsAsync(Token)).SingleOrDefault()?.Id;
    }

    [Fact]
    public async Task Break_ends_a_loop_that_was_retried()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var loop = Activity("Elsa.While", "Loop", ("condition", Js("getWorkflowDefinitionVersion() > 1 || typo()")));
        loop["body"] = Activity("Elsa.Break", "Out");
        var definition = Definition("loop", Sequence(loop));
        var run = await runtime.RunAsync(definition);
        definition["description"] = "Second version";
        await runtime.Definitions.ImportAsync(definition.ToJsonString(), Token);

        await runtime.Runtime.RetryLatestAsync(run.Id, Token);

        (await runtime.WaitAsync(run.Id)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }

    [Theory]
    [InlineData("// getOutputFrom('No', 'Answer')", false)]
    [InlineData("/* it's\n getOutputFrom('No', 'Answer') */ 1", false)]
    [InlineData("'http://' + getOutputFrom('No', 'Answer')", true)]
    public void Comment_reads_no_verdict(string script, bool isRead)
    {
        var step = Activity("Test.SaysNo", "No");
        var drawing = new WorkflowDrawing(Definition("reads", Sequence(step, WriteJs("Next", script))));

        new VerdictHandling(drawing.Find(step)!, new SaysNo().Verdict).IsRead.ShouldBe(isRead);
    }

    private static JsonObject Stop(string kind) => kind switch
    {
        "verdict" => Activity("Test.SaysNo", "No"),
        "fault" => Activity("Elsa.Fault", "No"),
        "script" => WriteJs("No", "typo()"),
        "body" => Always("No", Activity("Elsa.Fault", "Inner"), cleanUp: null),
        "children" => Activity("Elsa.BulkDispatchWorkflows", "No", ("workflowDefinitionId", Literal("child")), ("items", Js("[1]"))),
        _ => Activity("Elsa.ExecuteWorkflow", "No", ("workflowDefinitionId", Literal(kind)), ("waitForCompletion", Literal(true))),
    };

    private static async Task PublishChildrenAsync(TestRuntime runtime)
    {
        JsonObject[] children =
        [
            Definition("child", Stop("fault")),
            Definition("grandchild", Stop("child")),
            Definition("failed child", Stop("fault"), incidents: "FaultStrategy"),
        ];
        foreach (var child in children)
            await runtime.Definitions.ImportAsync(child.ToJsonString(), Token);
    }
}

[Activity("Test", "Test")]
public sealed class SaysNo : Activity, IGivesVerdict
{
    public StepVerdict Verdict => new(StepVerdict.Done, "No") { Outputs = ["Answer"] };

    protected override void Execute(ActivityExecutionContext context) => throw new UnhandledOutcomeException("No", "No");
}
