using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities;

public sealed class FailRunTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("body", "first last")]
    [InlineData("clean-up", "work first last")]
    [InlineData("after", "work first last")]
    public async Task The_run_fails_with_the_message_after_its_clean_ups(string place, string lines)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var cleanUp = Sequence(Write("First", "first"), At("clean-up"), Write("Last", "last"));
        var body = Chart([At("body"), Write("Work", "work")], "At body->Work");
        (cleanUp["id"], body["id"]) = ("CleanUp", "Body");
        var root = Chart([Always("a", body, cleanUp), At("after"), Write("Next", "next"), Write("Caught", "caught")],
            "a->At after", "At after->Next", "a:Failed->Caught");

        var run = await runtime.RunAsync(Definition("fails", root, inputs: ["Why:String"]), new() { ["Why"] = "It is broken." });

        (run.SubStatus, string.Join(' ', runtime.Lines)).ShouldBe((WorkflowSubStatus.Faulted, lines));
        (await runtime.Instances.IncidentsAsync(run.Id, includeResolved: true, cancellationToken: Token))
            .ShouldHaveSingleItem().Message.ShouldBe("No. It is broken.");
        (await runtime.Instances.OpenIncidentsAsync(Token)).ShouldBeEmpty();

        JsonObject At(string here) => here == place
            ? Activity("Masterplan.FailRun", $"At {here}", ("message", Literal("No. ${input:Why}")))
            : Activity("Elsa.SetName", $"At {here}", ("value", Literal(here)));
    }

    [Theory]
    [InlineData("Elsa.Fault", false, "The step 'Fault' failed: Out of order")]
    [InlineData("Elsa.Fault", true, "The step 'Fault' failed: Out of order")]
    [InlineData("Elsa.Start", true, null)]
    public async Task A_success_keeps_the_failure_that_it_or_its_child_has_handled(string step, bool isInChild, string? failure)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var body = step == "Elsa.Fault" ? Activity(step, "Body", ("message", Literal("Out of order"))) : Activity(step, "Body");
        var handling = Definition("handles", Chart([Always("a", body, cleanUp: null), Write("Next", "next")], "a:Failed->Next"));
        await runtime.Definitions.ImportAsync(handling.ToJsonString(), Token);
        var call = Activity("Elsa.DispatchWorkflow", "Call", ("workflowDefinitionId", Literal("handles")), ("waitForCompletion", Literal(true)));

        var run = await runtime.RunAsync(isInChild ? Definition("calls", call) : handling);

        run.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        (await runtime.Instances.ListAsync(new() { RootsOnly = true }, Token)).Items.ShouldHaveSingleItem().HandledFailure.ShouldBe(failure);
    }
}
