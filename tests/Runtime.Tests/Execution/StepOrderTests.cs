using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class StepOrderTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("End")]
    [InlineData("Break")]
    [InlineData("Finish")]
    [InlineData("Complete")]
    [InlineData("FlowJoin")]
    public async Task Parallel_branch_cannot_cancel_a_step_that_has_stopped_the_run(string type)
    {
        await using var runtime = await TestRuntime.StartAsync();
        string[] race = type == "FlowJoin" ? ["No->Last"] : [];
        var chart = Chart(
            [Activity("Elsa.Start", "Go"), Activity("Test.SaysNo", "No"), Write("Other", "other"), Activity($"Elsa.{type}", "Last")],
            ["Go->No", "Go->Other", "Other->Last", .. race]);

        var run = await runtime.RunAsync(Definition("stops", chart));
        run.SubStatus.ShouldBe(WorkflowSubStatus.Suspended);

        await runtime.Runtime.RetryAsync(run.Id, cancellationToken: Token);
        (await runtime.WaitAsync(run.Id)).SubStatus.ShouldBe(WorkflowSubStatus.Suspended);

        await runtime.Runtime.SkipAsync(run.Id, cancellationToken: Token);
        (await runtime.WaitAsync(run.Id)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }

    [Theory]
    [InlineData("// getOutputFrom('No', 'Answer')", false)]
    [InlineData("/* it's\n getOutputFrom('No', 'Answer') */ 1", false)]
    [InlineData("'http://' + getOutputFrom('No', 'Answer')", true)]
    public void Comment_reads_no_verdict(string script, bool isRead)
    {
        var step = Activity("Test.SaysNo", "No");
        _ = Sequence(step, WriteJs("Next", script));

        new VerdictHandling(step, new SaysNo().Verdict).IsRead.ShouldBe(isRead);
    }
}

[Activity("Test", "Test")]
public sealed class SaysNo : Activity, IGivesVerdict
{
    public StepVerdict Verdict => new(StepVerdict.Done, "No") { Outputs = ["Answer"] };

    protected override void Execute(ActivityExecutionContext context) => throw new UnhandledOutcomeException("No", "No");
}
