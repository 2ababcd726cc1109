using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Definitions;

public sealed class RevisionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Missing_child_is_awaited_while_a_revision_may_still_publish_it()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var call = Activity("Elsa.ExecuteWorkflow", "C", ("workflowDefinitionId", Literal("child")), ("waitForCompletion", Literal(true)));
        var run = "";

        await runtime.Definitions.ReviseAsync(async revision =>
        {
            await revision.PublishAsync(Definition("parent", Sequence(Write("W", "parent"), call)));
            run = await runtime.Runtime.StartAsync(new("parent"), Token);
            await runtime.UntilAsync(() => Task.FromResult(runtime.Lines.Length > 0));
            await revision.PublishAsync(Definition("other", Write("W", "other")));
            await revision.PublishAsync(Definition("child", Write("W", "child")));
        }, Token);

        (await runtime.WaitAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        runtime.Lines.ShouldBe(["parent", "child"]);
    }

    [Fact]
    public async Task Version_and_its_draft_are_stored_together_or_not_at_all()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var draft = Definition("flow", Write("W", "draft"));
        var (good, bad) = (Definition("flow", Write("W", "published")), Definition("flow", Activity("No.Such", "W")));

        await Should.ThrowAsync<DefinitionException>(runtime.Definitions.ReviseAsync(one => one.PublishWithDraftAsync(bad, draft), Token));
        await runtime.Definitions.ReviseAsync(revision => revision.PublishWithDraftAsync(good, draft), Token);

        var versions = await runtime.Definitions.VersionsAsync("flow", Token);
        versions.Select(one => (one.Version, one.IsPublished, one.IsLatest)).ShouldBe([(1, true, false), (2, false, true)], ignoreOrder: true);
        await runtime.WaitAsync(await runtime.Runtime.StartAsync(new("flow"), Token));
        runtime.Lines.ShouldBe(["published"]);
    }

    [Fact]
    public async Task Start_of_a_workflow_that_the_revision_does_not_publish_fails_at_its_end()
    {
        await using var runtime = await TestRuntime.StartAsync();
        Task start = Task.CompletedTask;

        await runtime.Definitions.ReviseAsync(async revision =>
        {
            start = runtime.Runtime.StartAsync(new("absent"), Token);
            await revision.PublishAsync(Definition("other", Write("W", "other")));
            start.IsCompleted.ShouldBeFalse();
        }, Token);

        await Should.ThrowAsync<DefinitionNotFoundException>(start);
    }
}
