using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities;

public sealed class FlowchartTests
{
    [Theory]
    [InlineData(null, true)]
    [InlineData("WaitAll", false)]
    [InlineData("WaitAllActive", true)]
    [InlineData("WaitAny", true)]
    public async Task Branch_that_is_not_taken_holds_up_only_a_join_that_waits_for_all(string? mode, bool joinRuns)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var meeting = mode is null ? Write("M", "joined") : Join("M", mode);
        var run = await runtime.RunAsync(Definition("dead", Chart(
            [Activity("Elsa.Start", "S"), Decision("D", "true"), Write("A", "a"), Write("B", "b"), meeting, Write("After", "after")],
            "S->D", "D:True->A", "D:False->B", "A->M", "B->M", "M->After")));

        run.SubStatus.ShouldBe(joinRuns ? WorkflowSubStatus.Finished : WorkflowSubStatus.Suspended);
        runtime.Lines.ShouldBe(joinRuns ? mode is null ? ["a", "joined", "after"] : ["a", "after"] : ["a"]);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("WaitAll")]
    [InlineData("WaitAllActive")]
    [InlineData("WaitAny")]
    public async Task Join_of_two_branches_runs_once(string? mode)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var meeting = mode is null ? Write("M", "joined") : Join("M", mode);
        var run = await runtime.RunAsync(Definition("both", Chart(
            [Fork("F", "x", "y"), Write("A", "a"), Write("B", "b"), meeting, Write("After", "after")],
            "F:x->A", "F:y->B", "A->M", "B->M", "M->After")));

        run.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        runtime.Lines.Count(line => line == "after").ShouldBe(1);
    }

    [Theory]
    [InlineData("Stream", "a joined")]
    [InlineData("Merge", "a")]
    [InlineData("Converge", "a")]
    public async Task Merge_mode_decides_whether_a_branch_may_be_left_out(string mode, string lines)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var meeting = Write("M", "joined");
        meeting["customProperties"] = new JsonObject { ["mergeMode"] = mode };
        await runtime.RunAsync(Definition("merge", Chart(
            [Decision("D", "true"), Write("A", "a"), Write("B", "b"), meeting], "D:True->A", "D:False->B", "A->M", "B->M")));

        runtime.Lines.ShouldBe(lines.Split(' '));
    }

    [Theory]
    [InlineData("Race", false)]
    [InlineData("Cascade", true)]
    public async Task Merge_mode_decides_whether_the_slower_branch_continues(string mode, bool continues)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var meeting = Write("M", "joined");
        meeting["customProperties"] = new JsonObject { ["mergeMode"] = mode };
        await runtime.RunAsync(Definition("first", Chart(
            [Fork("F", "x", "y"), Write("A", "a"), Write("B", "b"), Write("C", "c"), Write("D", "d"), meeting],
            "F:x->A", "F:y->B", "A->M", "B->C", "C->D", "D->M")));

        runtime.Lines.Where(line => line is "joined" or "d").ShouldBe(continues ? ["joined", "d"] : ["joined"]);
    }

    [Fact]
    public async Task Container_runs_its_body_before_the_next_activity()
    {
        await using var runtime = await TestRuntime.StartAsync();
        await runtime.RunAsync(Definition("container", Chart(
            [Activity("Elsa.FlowNode", "N", ("body", Write("A", "a"))), Activity("Elsa.FlowNode", "Empty"), Write("B", "b")], "N->Empty", "Empty->B")));

        runtime.Lines.ShouldBe(["a", "b"]);
    }

    [Fact]
    public async Task Race_cancels_the_branch_that_waits_and_goes_on_once()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Definition("race", Chart(
            [Fork("F", "x", "y"), Event("E", "never"), Write("A", "a"), Join("M", "WaitAny"), Write("After", "after")],
            "F:x->E", "F:y->A", "E->M", "A->M", "M->After")));

        run.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        runtime.Lines.ShouldBe(["a", "after"]);
        (await runtime.Instances.BookmarksAsync(run.Id, TestContext.Current.CancellationToken)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Join_waits_for_the_branch_that_waits()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var id = await runtime.StartRunAsync(Definition("wait", Chart(
            [Fork("F", "x", "y"), Event("E", "Paid"), Write("A", "a"), Join("M", "WaitAll"), Write("After", "after")],
            "F:x->E", "F:y->A", "E->M", "A->M", "M->After")));
        await runtime.UntilSuspendedAsync(id);
        runtime.Lines.ShouldBe(["a"]);

        (await runtime.Runtime.PublishEventAsync("Paid", cancellationToken: TestContext.Current.CancellationToken)).ShouldBe(1);

        (await runtime.WaitAsync(id)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        runtime.Lines.ShouldBe(["a", "after"]);
    }

    [Fact]
    public async Task Loop_goes_back_until_the_decision_says_otherwise()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Definition(
            "loop",
            Chart([Set("Inc", "n", "getN() + 1"), Fork("F", "x", "y"), Write("A", "a"), Write("B", "b"), Join("J", "WaitAll"), Decision("D", "getN() < 3"), Write("End", "end")],
                "Inc->F", "F:x->A", "F:y->B", "A->J", "B->J", "J->D", "D:True->Inc", "D:False->End"),
            variables: ["n:Int32=0"]));

        run.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        runtime.Lines.ShouldBe(["a", "b", "a", "b", "a", "b", "end"]);
    }

    [Fact]
    public async Task Inner_loop_starts_anew_in_each_pass_of_the_outer()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Definition(
            "nested",
            Chart([Set("Outer", "o", "getO() + 1"), Set("Reset", "i", "0"), Set("Inner", "i", "getI() + 1"), WriteJs("W", "`${getO()}.${getI()}`"), Decision("More", "getI() < 2"), Decision("Again", "getO() < 2")],
                "Outer->Reset", "Reset->Inner", "Inner->W", "W->More", "More:True->Inner", "More:False->Again", "Again:True->Outer"),
            variables: ["o:Int32=0", "i:Int32=0"]));

        run.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        runtime.Lines.ShouldBe(["1.1", "1.2", "2.1", "2.2"]);
    }

    [Fact]
    public async Task End_cancels_the_other_branch()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Definition("end", Chart(
            [Fork("F", "x", "y"), Event("E", "never"), Write("A", "a"), Activity("Elsa.End", "End")],
            "F:x->E", "F:y->A", "A->End")));

        run.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        var journal = await runtime.Instances.JournalAsync(run.Id, cancellationToken: TestContext.Current.CancellationToken);
        journal.Items.ShouldContain(entry => entry.ActivityId == "E" && entry.EventName == "Canceled");
    }
}
