using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Execution;

public sealed class VersionChangesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("a->x x->b", "a->x x->b", "a x b")]
    [InlineData("a->x x->b", "a->x x->c c->b x->b", "a x c b")]
    [InlineData("a->b a->x x->c b->c", "a->b a->x x->c b->c c->d", "a b x c d")]
    [InlineData("a->x x->b", "a->b", "'x' is active, but was removed")]
    [InlineData("a->x", "a->b b->x", "'b' now comes before")]
    [InlineData("a->x", "b->a a->x", "'b' now comes before")]
    [InlineData("a->b b->x", "a->x x->b", "'b' has finished, and would run again")]
    [InlineData("a->x", "a->b c->x", "'x' is active, but the run's first step does not lead")]
    [InlineData("a->b a->x x->c b->c", "a->b a->x b->c", "'c' is joining branches")]
    [InlineData("a->w a->x", "a->w a->x", "'w' is under way, so its input 'Event Name' cannot change")]
    public async Task Run_continues_with_the_correction_or_the_refusal_names_the_step(string first, string second, string result)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Version(first, "typo()"));
        await runtime.Definitions.ImportAsync(Version(second, "'x'").ToJsonString(), Token);
        (await runtime.Instances.IncidentsAsync(run.Id, cancellationToken: Token)).ShouldHaveSingleItem().NewerVersion.ShouldBe(2);

        var refusal = await Record.ExceptionAsync(() => runtime.Runtime.RetryLatestAsync(run.Id, Token));

        var after = await runtime.WaitAsync(run.Id);
        if (result.StartsWith('\''))
        {
            refusal.ShouldBeOfType<RunStateException>().Message.ShouldContain(result);
            (after.Version, after.UpdatedAt).ShouldBe((1, run.UpdatedAt));
        }
        else
            (refusal, after.Version, after.SubStatus, string.Join(' ', runtime.Lines)).ShouldBe((null, 2, WorkflowSubStatus.Finished, result));
    }

    [Fact]
    public async Task Correction_of_a_child_sees_new_variables_and_the_outputs_of_finished_steps()
    {
        await using var runtime = await TestRuntime.StartAsync();
        await PublishAsync("typo()", []);
        var call = Activity("Elsa.ExecuteWorkflow", "Call", ("workflowDefinitionId", Literal("child")), ("waitForCompletion", Literal(true)));
        var run = await runtime.RunAsync(Definition("parent", call));
        (await Should.ThrowAsync<RunStateException>(runtime.Runtime.RetryLatestAsync(run.Id, Token))).Message.ShouldContain("Publish the correction");

        await PublishAsync("getOutputFrom('First') + variables.Added", ["Added:Int32=2"]);
        await runtime.Runtime.RetryLatestAsync(run.Id, Token);

        (await runtime.WaitAsync(run.Id)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        runtime.Lines.ShouldBe(["42"]);

        Task PublishAsync(string script, string[] variables)
        {
            var steps = Sequence(Activity("Elsa.RunJavaScript", "First", ("script", Literal("40"))), WriteJs("x", script));
            return runtime.Definitions.ImportAsync(Definition("child", steps, variables).ToJsonString(), Token);
        }
    }

    private static JsonObject Version(string lines, string script)
    {
        var steps = lines.Split([" ", "->"], StringSplitOptions.None).Distinct().Select(id =>
        {
            var step = id switch { "x" => WriteJs(id, script), "w" => Event(id, script), _ => Write(id, id) };
            step["metadata"] = new JsonObject { ["displayText"] = id };
            return step;
        });
        return Definition("mine", Chart([.. steps], lines.Split(' ')));
    }
}
