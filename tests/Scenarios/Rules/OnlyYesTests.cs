using System.Text.Json.Nodes;
using Masterplan.Operations.Runs;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.Scheduling;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Rules;

/// <summary>Only a yes approves. <c>SkippedVerdictTests</c> has each step with a verdict.</summary>
public sealed class OnlyYesTests
{
    private static JsonObject Question => Runbook.Step("WaitForApproval", new { subject = "May it run?" });

    private static JsonObject Work => Runbook.Step("Elsa.Delay", new { timeSpan = "00:00:01" }).Named("Work");

    public static MatrixTheoryData<string, string> Steerings =>
        new(["it cannot ask", "a child is rejected", "a child is cancelled", "a child expires"], RunAction.All.Select(action => action.Name));

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Steerings))]
    public async Task No_steering_takes_a_run_past_an_approval_that_it_lacks(string lack, string action)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var (desk, run) = await SuspendAsync(stage, lack);

        var answer = await desk.SteerAsync(run, action);
        await Task.Delay(TimeSpan.FromMinutes(1), stage.Clock, Desk.Token);

        ((int)answer).ShouldBeOneOf(200, 202, 204, 409);
        (await stage.StatusOfAsync(run)).ShouldNotBe("succeeded");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("a loss", true)]
    [InlineData("a loss", false)]
    [InlineData("Wait for approval", true)]
    [InlineData("Wait for approval", false)]
    public async Task The_old_spec_does_not_revive_an_expired_approval(string asker, bool isSeen)
    {
        const string Fields = Desk.Bare + "\nsecondPerson: true";
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: Fields));
        await Runbook.PublishAsync(stage, Question, Work);
        var desk = await Desk.OpenAsync(stage);
        var run = asker == "a loss" ? await desk.StartAsync("cluster-teardown", []) : await desk.StartOwnAsync();
        var question = (await desk.QuestionAsync(run)).ShouldNotBeNull();

        await stage.SucceedAsync($"bootstrap demo --spec {stage.Spec(more: $"{Fields}\nbackup: {{keep: 9}}")}");
        if (isSeen)
            (await stage.SucceedAsync($"approvals show {question["id"]}")).Summary["status"].ShouldBe("expired");
        await stage.SucceedAsync($"bootstrap demo --spec {stage.Spec(more: Fields)}");

        var late = await stage.RunAsync("approvals", "approve", question["id"], "--reason", "late");
        late.ExitCode.ShouldNotBe(0);
        late.Errors.ShouldContain("has expired");
    }

    private static async Task<(Desk Desk, string Run)> SuspendAsync(Stage stage, string lack)
    {
        var isInChild = lack != "it cannot ask";
        var first = isInChild
            ? Runbook.Step("Elsa.ExecuteWorkflow", new { workflowDefinitionId = "chore", waitForCompletion = true, input = new { Cluster = "demo" } })
            : Runbook.Step("WaitForApproval", new { subject = "=''" });
        await stage.PublishChoreAsync(Question);
        await Runbook.ImportAsync(stage, Runbook.Chain((first, isInChild ? "Done" : "Approved"), (Work, "Done")));
        var desk = await Desk.OpenAsync(stage);
        var run = await desk.StartOwnAsync();
        if (isInChild)
        {
            var id = (await desk.QuestionAsync(run)).ShouldNotBeNull()["id"];
            if (lack == "a child is rejected")
                await stage.RunAsync("approvals", "reject", id);
            else if (lack == "a child is cancelled")
                await stage.RunAsync("runs", "cancel", (await stage.RunsOfAsync()).Single().Id);
            else
                stage.Pass(TimeSpan.FromHours(25));
        }

        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "suspended");
        return (desk, run);
    }
}
