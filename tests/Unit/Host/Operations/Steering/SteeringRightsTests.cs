using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Operations.Access;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Steering;

/// <summary>The rights of whoever sets a run moving hold for the runs that this run moves in turn.</summary>
public sealed class SteeringRightsTests(SteeredServer fixture) : IClassFixture<SteeredServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("unrelated", false)]
    [InlineData("unrelated", true)]
    [InlineData("own", false)]
    [InlineData("own", true)]
    [InlineData(null, false)]
    public async Task A_published_event_has_the_rights_of_its_runs_starter(string? limit, bool isCorrelated)
    {
        var trial = await fixture.NewTrialAsync();
        await trial.CreateElsewhereAsync();
        await trial.PublishAsync(Wait(trial.Workflow));
        var input = $$"""{"correlationId": "{{trial.Workflow}}", "input": {{trial.StartingInput}} }""";
        var waiting = await ExecuteAsync(trial, trial.Workflow, input, await trial.KeyAsync(AccessRole.Admin));
        await trial.PublishAsync($"{trial.Workflow}-sender", [Publish(trial.Workflow, isCorrelated ? trial.Workflow : null)]);

        var key = await trial.KeyAsync(AccessRole.Operator, limit == "own" ? trial.Cluster : limit);
        var sender = await ExecuteAsync(trial, $"{trial.Workflow}-sender", "{}", key);
        await fixture.Get<IWorkflowRuntime>().WaitAsync(sender, Token);

        if (limit == "unrelated")
        {
            var journal = await trial.SendAsync(new($"/elsa/api/workflow-instances/{sender}/journal") { Method = HttpMethod.Get }, key);
            journal.Text.ShouldContain("was not delivered");

            // The run handles its requests in order, so it has had the event by the time that it is paused.
            await fixture.Get<IWorkflowRuntime>().PauseAsync(waiting, Token);
            await fixture.Get<IWorkflowRuntime>().WaitAsync(waiting, Token);
            (await fixture.Runs.BookmarksAsync(waiting, Token)).ShouldHaveSingleItem().ActivityId.ShouldBe("wait");
        }
        else
            await TwoClusters.UntilAsync(async () => await trial.WasStoppedAsync() || await trial.HasArrivedAsync());

        (await trial.HasArrivedAsync()).ShouldBe(limit is null);
    }

    [Theory]
    [InlineData("Elsa.DispatchWorkflow", true)]
    [InlineData("Elsa.DispatchWorkflow", false)]
    [InlineData("Elsa.ExecuteWorkflow", true)]
    [InlineData("Elsa.PublishEvent", false)]
    public async Task The_limit_of_whoever_continues_a_run_passes_to_the_runs_that_it_starts(string step, bool waits)
    {
        var trial = await fixture.NewTrialAsync();
        await trial.CreateElsewhereAsync();
        var trigger = Wait($"{trial.Workflow}-start");
        trigger["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        await trial.PublishAsync(step == "Elsa.PublishEvent" ? [trigger] : []);
        var call = step == "Elsa.PublishEvent"
            ? Publish($"{trial.Workflow}-start", correlationId: null)
            : Activity(step, "call", ("workflowDefinitionId", Literal(trial.Workflow)), ("waitForCompletion", Literal(waits)));
        await trial.PublishAsync($"{trial.Workflow}-parent", [Wait(trial.Workflow), call]);
        var parent = await trial.StartAsync($"{trial.Workflow}-parent");

        var sent = await trial.SendAsync(Event(trial, parent), await trial.KeyAsync(AccessRole.Operator, limit: trial.Cluster));

        sent.Status.ShouldBe(HttpStatusCode.OK, sent.Text);
        await TwoClusters.UntilAsync(async () => await trial.WasStoppedAsync() || await trial.HasArrivedAsync());
        (await trial.HasArrivedAsync()).ShouldBeFalse();
    }

    [Fact]
    public async Task A_retry_by_somebody_with_the_rights_lifts_the_limit()
    {
        var trial = await fixture.NewTrialAsync();
        await trial.CreateElsewhereAsync();
        await trial.PublishAsync(Wait(trial.Workflow));
        var run = await trial.StartAsync();
        await trial.SendAsync(Event(trial, run), await trial.KeyAsync(AccessRole.Operator, limit: trial.Cluster));
        await TwoClusters.UntilAsync(trial.WasStoppedAsync);

        var retried = await trial.SendAsync(new($"/api/runs/{run}/retry"), await trial.KeyAsync(AccessRole.Operator));

        retried.Status.ShouldBe(HttpStatusCode.Accepted, retried.Text);
        await TwoClusters.UntilAsync(trial.HasArrivedAsync);
    }

    [Fact]
    public async Task Each_stage_can_have_an_approver_of_its_own()
    {
        var trial = await fixture.NewTrialAsync();
        await trial.CreateElsewhereAsync();
        var work = Activity("Masterplan.WaitForOtherRuns", "work", ("cluster", Literal(trial.Elsewhere)));
        await trial.PublishAsync(trial.Workflow, [TwoClusters.Ask(), trial.AskElsewhere(), work]);
        var run = await trial.StartAsync();

        foreach (var cluster in new[] { trial.Cluster, trial.Elsewhere })
        {
            var desk = fixture.Get<ApprovalDesk>();
            await TwoClusters.UntilAsync(async () => (await desk.ListAsync(cluster, isOpenOnly: true, Token)).Count > 0);
            var approval = (await trial.ApprovalsAsync(cluster))[0].Id;
            var key = await trial.KeyAsync(AccessRole.Operator, limit: cluster);
            (await trial.SendAsync(new($"/api/approvals/{approval}/approve", "{}"), key)).Status.ShouldBe(HttpStatusCode.OK);
        }

        (await fixture.Get<IWorkflowRuntime>().WaitAsync(run, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }

    [Fact]
    public async Task Steering_one_clusters_part_of_a_shipped_schedule_limits_no_other_part()
    {
        var trial = await fixture.NewTrialAsync();
        await trial.CreateElsewhereAsync();
        await trial.PublishAsync(WorkflowIds.RepairCheck, [Wait(trial.Workflow)]);
        var start = new StartRequest(WorkflowIds.RepairCheck) { Input = { ["Cluster"] = trial.Cluster } };
        var run = await fixture.Get<IWorkflowRuntime>().StartAsync(start, Token);

        var sent = await trial.SendAsync(Event(trial, run), await trial.KeyAsync(AccessRole.Operator, limit: trial.Cluster));

        sent.Status.ShouldBe(HttpStatusCode.OK, sent.Text);
        fixture.Get<SteeringLimits>().Find(run).ShouldBeNull();
    }

    [Theory]
    [InlineData("retry")]
    [InlineData("retry-alike")]
    [InlineData("skip")]
    public async Task An_operator_does_not_continue_what_only_an_admin_may_start(string action)
    {
        var trial = await fixture.NewTrialAsync();
        await trial.PublishAsync("cluster-unprotect", [Activity("Elsa.RunJavaScript", "fail", ("script", Literal("throw 'no'")))]);
        var start = new StartRequest("cluster-unprotect") { Input = { ["Cluster"] = trial.Cluster }, CorrelationId = trial.Cluster };
        var run = await fixture.Get<IWorkflowRuntime>().StartAsync(start, Token);
        await fixture.Get<IWorkflowRuntime>().WaitAsync(run, Token);

        var refused = await trial.SendAsync(new($"/api/runs/{run}/{action}"), await trial.KeyAsync(AccessRole.Operator));
        var accepted = await trial.SendAsync(new($"/api/runs/{run}/{action}"), await trial.KeyAsync(AccessRole.Admin));

        (refused.Status, accepted.Status).ShouldBe((HttpStatusCode.Forbidden, HttpStatusCode.Accepted), refused.Text);
    }

    private static JsonObject Wait(string name) => Activity("Elsa.Event", "wait", ("eventName", Literal(name)));

    private static JsonObject Publish(string name, string? correlationId) =>
        Activity("Elsa.PublishEvent", "publish", ("eventName", Literal(name)), ("correlationId", Literal(correlationId)));

    private static Call Event(Trial trial, string run) => new($"/elsa/api/events/{trial.Workflow}/trigger", $$"""{"workflowInstanceId": "{{run}}"}""");

    /// <summary>Returns when the run waits or has ended.</summary>
    private async Task<string> ExecuteAsync(Trial trial, string workflow, string body, string key)
    {
        var started = await trial.SendAsync(new($"/elsa/api/workflow-definitions/{workflow}/dispatch", body), key);
        var run = $"{JsonNode.Parse(started.Text)!["workflowInstanceId"]}";
        await TwoClusters.UntilAsync(async () =>
            (await fixture.Runs.BookmarksAsync(run)).Count > 0 || (await fixture.Runs.GetAsync(run)).FinishedAt is not null);
        return run;
    }
}
