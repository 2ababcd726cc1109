using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Operations.Access;
using Masterplan.Host.Tests.Server.Pages;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Steering;

/// <summary>The workflow's last step fails until its input Note is 'right'.</summary>
public sealed class InputCorrectionTests(SteeredServer fixture) : IClassFixture<SteeredServer>
{
    private const string Right = """{"inputs": {"note": "right"}}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(AccessRole.Operator, "says")]
    [InlineData(AccessRole.Admin, "decides")]
    internal async Task The_failed_step_gets_the_new_value_and_finished_steps_stay_done(AccessRole role, string situation)
    {
        var (trial, run) = await SuspendAsync(situation);

        var answer = await trial.SendAsync(new($"/api/runs/{run}/retry", Right), await trial.KeyAsync(role));

        answer.Status.ShouldBe(HttpStatusCode.Accepted, answer.Text);
        await TwoClusters.UntilAsync(async () => (await fixture.Runs.GetAsync(run)).SubStatus == WorkflowSubStatus.Finished);
        (await fixture.Runs.GetAsync(run, Token)).Input["Note"].ShouldBe("right");
        (await fixture.Runs.ExecutionsAsync(run, cancellationToken: Token)).Single(step => step.ActivityId == "first").ExecutionCount.ShouldBe(1);
        var audit = await fixture.Get<AuditLog>().ReadAsync(trial.Cluster, 0, 1, Token);
        (audit[0].Run, audit[0].Detail).ShouldBe((run, "Retry a run with corrected inputs: Note: wrong -> right"));
    }

    [Theory]
    [InlineData("says", AccessRole.Admin, """{"inputs": {"Nite": "a", "Count": "many", "Cluster": "b"}}""", 400, "Nite.*no such input.*Count.*whole number.*Cluster")]
    [InlineData("says", AccessRole.Viewer, Right, 403, "")]
    [InlineData("decides", AccessRole.Operator, Right, 403, "may have checked its old value")]
    [InlineData("superseded", AccessRole.Operator, Right, 403, "because it is not published")]
    [InlineData("old records", AccessRole.Admin, Right, 503, "a test says so")]
    [InlineData("approved", AccessRole.Admin, Right, 409, "is for its present inputs")]
    [InlineData("loops", AccessRole.Admin, Right, 409, "is under way, and has used the input")]
    [InlineData("calls", AccessRole.Admin, Right, 409, "keeps its inputs")]
    internal async Task A_refused_correction_changes_nothing(string situation, AccessRole role, string body, int status, string reason)
    {
        var (trial, run) = await SuspendAsync(situation);
        var incident = (await fixture.Runs.IncidentsAsync(run, cancellationToken: Token)).Single().Id;

        var answer = await trial.SendAsync(new($"/api/runs/{run}/retry", body), await trial.KeyAsync(role));

        ((int)answer.Status).ShouldBe(status, answer.Text);
        answer.Text.ShouldMatch(reason);
        (await fixture.Runs.GetAsync(run, Token)).Input["Note"].ShouldBe("wrong");
        (await fixture.Runs.IncidentsAsync(run, cancellationToken: Token)).Single().Id.ShouldBe(incident);
    }

    [Fact]
    public async Task An_operation_takes_no_correction_but_its_form_is_filled_again()
    {
        var trial = await fixture.NewTrialAsync();
        var admin = await trial.KeyAsync(AccessRole.Admin);
        var input = new Dictionary<string, object?> { ["Cluster"] = trial.Cluster, ["Workers"] = -7 };
        var run = await fixture.Get<Masterplan.Runtime.Runs.IWorkflowRuntime>().StartAsync(new("worker-add") { Input = input, CorrelationId = trial.Cluster }, Token);
        await TwoClusters.UntilAsync(async () => (await fixture.Runs.IncidentsAsync(run)).Count > 0);

        var answer = await trial.SendAsync(new($"/api/runs/{run}/retry", """{"inputs": {"Workers": "5"}}"""), admin);
        await trial.SendAsync(new($"/api/runs/{run}/cancel"), admin);
        await TwoClusters.UntilAsync(async () => (await fixture.Runs.GetAsync(run)).FinishedAt is not null);

        (answer.Status, answer.Text.Contains("not an operation")).ShouldBe((HttpStatusCode.Conflict, true));
        var form = $"/clusters/{trial.Cluster}/{Operation.Find("worker-add")!.Page}?again={run}";
        (await fixture.Server.PageAsync($"/runs/{run}", AccessRole.Operator)).ShouldContain(form);
        (await fixture.Server.PageAsync($"/runs/{run}", AccessRole.Viewer)).ShouldNotContain("Run again");
        (await fixture.Server.PageAsync(form, AccessRole.Operator)).ShouldContain("value=\"-7\"");
    }

    private static JsonObject Failing() => Activity("Elsa.RunJavaScript", "last", ("script", Literal("if (input.Note != 'right') throw 'no'")));

    private async Task<(Trial Trial, string Run)> SuspendAsync(string situation)
    {
        var trial = await fixture.NewTrialAsync();
        await trial.PublishAsync($"{trial.Workflow}-child", [Failing()]);
        JsonObject[] steps = situation switch
        {
            "decides" => [Activity("Elsa.If", "first", ("condition", Input("JavaScript", "getNote() == 'forbidden'"))), Failing()],
            "approved" => [TwoClusters.Ask(), Failing()],
            "loops" => [Activity("Elsa.ForEach", "first", ("items", Literal("""["${input:Note}"]""")), ("body", Failing()))],
            "calls" => [Activity("Elsa.ExecuteWorkflow", "first", ("workflowDefinitionId", Literal($"{trial.Workflow}-child")), ("waitForCompletion", Literal(true)))],
            _ => [Activity("Elsa.SetName", "first", ("value", Literal("For ${input:Note}"))), Failing()],
        };
        var model = JsonNode.Parse(Save(trial.Workflow, new() { ["incidentStrategyType"] = "ContinueWithIncidentsStrategy" }, steps))!["model"]!;
        model["inputs"] = JsonNode.Parse("""[{"name": "Cluster", "type": "String"}, {"name": "Note", "type": "String"}, {"name": "Count", "type": "Int32"}]""");
        await fixture.Get<IWorkflowDefinitions>().ImportAsync(model.ToJsonString());

        var admin = await trial.KeyAsync(AccessRole.Admin);
        var started = await trial.SendAsync(new($"/api/clusters/{trial.Cluster}/runs", $$"""{"workflow": "{{trial.Workflow}}", "inputs": {"Note": "wrong"} }"""), admin);
        var run = $"{JsonNode.Parse(started.Text)!["run"]}";
        if (situation == "approved")
        {
            await TwoClusters.UntilAsync(async () => (await trial.ApprovalsAsync(trial.Cluster)).Count > 0);
            await trial.SendAsync(new($"/api/approvals/{(await trial.ApprovalsAsync(trial.Cluster))[0].Id}/approve", "{}"), admin);
        }

        await TwoClusters.UntilAsync(async () => (await fixture.Runs.IncidentsAsync(run)).Count > 0);
        if (situation == "superseded")
            await trial.PublishAsync(trial.Workflow, [Failing()]);
        if (situation == "old records")
            fixture.Outdate(trial.Cluster);
        return (trial, run);
    }
}
