using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class WaitingCallersTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private static readonly (string, string) Patient = ("Prefer", "wait=150");

    private readonly TestServer _server = shared.Server;
    private readonly string _id = $"wait-{Guid.NewGuid():N}";
    private string _key = "";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Start => $"POST /workflows/{_id}";

    private JsonObject Pause => Activity("Elsa.Event", "pause", ("eventName", Literal(_id)));

    private static JsonObject Fail => Activity("Masterplan.FailRun", "fail", ("message", Literal("The image is bad.")));

    private static JsonObject Conflict => Activity(
        "Elsa.WriteHttpResponse", "out", ("statusCode", Literal("Conflict")), ("content", Literal("rolled back")),
        ("responseHeaders", Input("Object", """{"X-Version": "7", "Set-Cookie": "session=hidden"}""")));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_answer_after_a_wait_reaches_the_caller_and_each_repetition(bool isSetByAuthor)
    {
        await PublishAsync(isSetByAuthor ? "00:02:30" : null, Pause, Conflict);
        (string, string)[] headers = [("Idempotency-Key", "build-7"), .. isSetByAuthor ? [] : new[] { Patient }];

        var first = CallAsync(Start, headers);
        var run = await ContinueAsync();

        ((await first).Status, (await first).Text).ShouldBe((HttpStatusCode.Conflict, "rolled back"));
        var result = await CallAsync($"GET /api/runs/{run}/result", Patient);
        (result.Status, $"{result.Json["status"]}", $"{result.Json["answer"]!["content"]}")
            .ShouldBe((HttpStatusCode.InternalServerError, "succeeded", "rolled back"));
        result.Text.ShouldContain("X-Version");
        result.Text.ShouldNotContain("hidden");
        var repeated = await CallAsync(Start, ("Idempotency-Key", "build-7"));
        (repeated.Status, repeated.Text).ShouldBe((HttpStatusCode.Conflict, "rolled back"));
    }

    [Theory]
    [InlineData("output", HttpStatusCode.OK, "succeeded", null)]
    [InlineData("fail", HttpStatusCode.InternalServerError, "failed", "The image is bad.")]
    [InlineData("incident", HttpStatusCode.InternalServerError, "suspended", "Step 'Fault' failed: Broken")]
    public async Task Each_route_that_starts_or_reads_a_run_waits_for_its_result(string end, HttpStatusCode status, string word, string? problem)
    {
        var last = end switch
        {
            "output" => Activity("Elsa.SetOutput", "set", ("outputName", Literal("Version")), ("outputValue", Literal("v7"))),
            "fail" => Fail,
            _ => Activity("Elsa.Fault", "fault", ("message", Literal("Broken"))),
        };
        var pause = Activity("Elsa.Delay", "pause", ("timeSpan", Literal("00:00:00.05")));
        await PublishAsync(timeout: null, pause, last);
        await SaveAsync($"{_id}-plain", pause.DeepClone().AsObject(), last.DeepClone().AsObject());
        _key = await _server.TokenAsync(AccessRole.Operator);
        var elsa = $"POST /elsa/api/workflow-definitions/{_id}-plain";

        foreach (var route in (string[])[Start, $"{elsa}/dispatch", $"{elsa}/execute", $"{elsa}/bulk-dispatch"])
        {
            var answer = await CallAsync(route, Patient);
            var result = answer.Json["result"].ShouldNotBeNull(answer.Text);
            (answer.Status, $"{result["status"]}", (string?)result["problem"]).ShouldBe((status, word, problem), route);
            ((string?)result["outputs"]?["Version"]).ShouldBe(end == "output" ? "v7" : null);
            foreach (var reading in (string[])["/api/runs/ID", "/api/runs/ID/summary", "/api/runs/ID/result", "/elsa/api/workflow-instances/ID"])
                (await CallAsync($"GET {reading.Replace("ID", $"{result["run"]}")}", Patient)).Status.ShouldBe(status, reading);
        }
    }

    [Fact]
    public async Task A_wait_that_ends_first_leads_to_the_result_which_only_the_workflows_key_may_read()
    {
        await PublishAsync(timeout: null, Pause, Fail);

        var early = await CallAsync(Start, ("Prefer", "wait=0"));

        (early.Status, $"{early.Json["result"]!["status"]}").ShouldBe((HttpStatusCode.Accepted, "under way"));
        $"{early.Json["links"]!["result"]}".ShouldBe(early.Location);
        var waiting = CallAsync($"GET {early.Location}", Patient);
        var run = await ContinueAsync();
        $"{(await waiting).Json["problem"]}".ShouldBe("The image is bad.");
        (await CallAsync($"GET /api/runs/{run}", Patient)).Status.ShouldBe(HttpStatusCode.Forbidden);

        await AsAdminAsync("/elsa/api/workflow-definitions", Save($"{_id}-b", null, Endpoint("in", $"{_id}-b", starts: true)));
        _key = await KeyAsync($"{_id}-b");
        (await CallAsync($"GET {early.Location}")).Status.ShouldBe(HttpStatusCode.Forbidden);
        _key = "";
        (await CallAsync($"GET {early.Location}")).Status.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Theory]
    [InlineData("")]
    [InlineData("wait=soon")]
    public async Task Without_a_wait_the_caller_gets_the_run_when_a_step_waits(string preference)
    {
        await PublishAsync(timeout: null, Pause, Conflict);

        var answer = await CallAsync(Start, ("Prefer", preference));

        (answer.Status, $"{answer.Json["subStatus"]}", answer.Json["result"]).ShouldBe((HttpStatusCode.Accepted, "Suspended", null));
    }

    [Fact]
    public async Task A_cancel_is_awaited_and_the_audit_log_has_the_start_while_its_caller_waits()
    {
        await PublishAsync(timeout: null, Pause);
        var waiting = CallAsync(Start, Patient);
        var run = await SuspendedRunAsync();
        _key = await _server.TokenAsync(AccessRole.Admin);
        await UntilAsync(async () => (await CallAsync("GET /api/audit")).Text.Contains(run));

        (await CallAsync($"POST /api/runs/{run}/cancel", Patient)).Status.ShouldBe(HttpStatusCode.OK);

        ((await waiting).Status, $"{(await waiting).Json["result"]!["status"]}").ShouldBe((HttpStatusCode.InternalServerError, "cancelled"));
    }

    [Fact]
    public async Task A_removed_key_gets_no_result()
    {
        await PublishAsync(timeout: null, Pause, Conflict);
        var waiting = CallAsync(Start, Patient);
        await SuspendedRunAsync();
        (await _server.SendAsync(HttpMethod.Delete, $"/api/keys/{_id}", token: await _server.TokenAsync(AccessRole.Admin))).EnsureSuccessStatusCode();

        await ContinueAsync();

        (await waiting).Status.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Callers_of_an_open_endpoint_are_limited_and_learn_only_the_status()
    {
        await AsAdminAsync("/elsa/api/workflow-definitions", Save(_id, null, Endpoint("in", _id, starts: true), Pause, Fail));
        var callers = _server.Services.GetRequiredService<WaitingCallers>();
        await UntilAsync(() => Task.FromResult(callers.Count == 0));
        var waiting = Enumerable.Range(0, WaitingCallers.MostAnonymous).Select(_ => CallAsync(Start, Patient, ("Idempotency-Key", "same"))).ToList();
        await UntilAsync(() => Task.FromResult(callers.Count == waiting.Count));

        (await CallAsync(Start, Patient)).Status.ShouldBe(HttpStatusCode.ServiceUnavailable);

        await ContinueAsync();
        var answers = await Task.WhenAll(waiting);
        answers.ShouldAllBe(answer => answer.Status == HttpStatusCode.InternalServerError && !answer.Text.Contains("image"));
    }

    [Fact]
    public async Task A_success_after_a_failure_says_so_in_lists_details_and_pages()
    {
        var always = Activity("Masterplan.Always", "always", ("body", Activity("Elsa.Fault", "fault", ("message", Literal("Broken")))));
        var save = JsonNode.Parse(Save(_id, null, Endpoint("in", _id, starts: true), always, Activity("Elsa.End", "end")))!;
        save["model"]!["root"]!["connections"]![1]!["source"]!["port"] = "Failed";
        await AsAdminAsync("/elsa/api/workflow-definitions", save.ToJsonString());
        _key = await _server.TokenAsync(AccessRole.Operator);

        var run = $"{(await CallAsync(Start, Patient)).Json["run"]}";

        foreach (var route in (string[])["/api/runs", $"/api/runs/{run}", $"/api/runs/{run}/summary", $"/api/runs/{run}/result"])
            (await CallAsync($"GET {route}")).Text.ShouldContain("\"handledFailure\":\"The step 'Fault' failed: Broken\"", customMessage: route);
        foreach (var page in (string[])["/runs", $"/runs/{run}"])
            (await CallAsync($"GET {page}")).Text.ShouldContain("succeeded after a failure", customMessage: page);
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var guard = new CancellationTokenSource(TestServer.Guard, TimeProvider.System);
        while (!await condition())
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, guard.Token);
    }

    private async Task<string> SuspendedRunAsync()
    {
        var instances = _server.Services.GetRequiredService<IWorkflowInstances>();
        var filter = new InstanceFilter { DefinitionId = _id, SubStatuses = [Runtime.Authoring.WorkflowSubStatus.Suspended] };
        await UntilAsync(async () => (await instances.ListAsync(filter, Token)).TotalCount > 0);
        return (await instances.ListAsync(filter, Token)).Items.ShouldHaveSingleItem().Id;
    }

    private async Task<string> ContinueAsync()
    {
        var run = await SuspendedRunAsync();
        await _server.Services.GetRequiredService<IWorkflowRuntime>().PublishEventAsync(_id, cancellationToken: Token);
        return run;
    }

    private async Task PublishAsync(string? timeout, params JsonObject[] steps)
    {
        var endpoint = Endpoint("in", _id, starts: true, ("authorize", Literal(true)), ("requestTimeout", Literal(timeout)));
        await SaveAsync(_id, [endpoint, .. steps]);
        _key = await KeyAsync(_id);
    }

    private async Task SaveAsync(string id, params JsonObject[] steps)
    {
        var save = JsonNode.Parse(Save(id, new() { ["incidentStrategyType"] = "ContinueWithIncidentsStrategy" }, steps))!;
        save["model"]!["outputs"] = JsonNode.Parse("""[{"name": "Version", "type": "String"}]""");
        await AsAdminAsync("/elsa/api/workflow-definitions", save.ToJsonString());
    }

    private async Task<string> KeyAsync(string workflow) =>
        $"{JsonNode.Parse(await AsAdminAsync($"/api/keys/{workflow}", $$"""{"role": "Operator", "workflow": "{{workflow}}"}"""))!["key"]}";

    private async Task<string> AsAdminAsync(string path, string body)
    {
        using var answer = await _server.SendAsync(HttpMethod.Post, path, body, await _server.TokenAsync(AccessRole.Admin));
        var text = await answer.Content.ReadAsStringAsync(Token);
        answer.IsSuccessStatusCode.ShouldBeTrue(text);
        return text;
    }

    private async Task<Answer> CallAsync(string route, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new(route.Split(' ')[0]), route.Split(' ')[1]);
        if (request.Method == HttpMethod.Post)
            request.Content = new StringContent(route.EndsWith("bulk-dispatch") ? """{"count": 2}""" : "{}", Encoding.UTF8, "application/json");
        if (_key.Length > 0)
            request.Headers.Authorization = new("Bearer", _key);
        foreach (var (name, value) in headers)
            request.Headers.TryAddWithoutValidation(name, value);
        using var answer = await _server.Client.SendAsync(request, Token);
        return new(answer.StatusCode, await answer.Content.ReadAsStringAsync(Token), $"{answer.Headers.Location}");
    }

    private sealed record Answer(HttpStatusCode Status, string Text, string Location)
    {
        public JsonNode Json => JsonNode.Parse(Text)!;
    }
}
