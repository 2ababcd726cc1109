using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Runs;
using Masterplan.Server.SignIn;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class WorkflowAccessTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private const string Definitions = "/elsa/api/workflow-definitions";
    private readonly TestServer _server = shared.Server;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("execute")]
    [InlineData("dispatch")]
    [InlineData("bulk-dispatch")]
    public async Task Only_an_admin_starts_at_or_behind_an_endpoint_for_admins(string route)
    {
        var id = await PublishAsync($"guarded-{route}", "Admin");
        foreach (var trigger in new[] { "in", "out" })
            (await StartAsync(AccessRole.Operator, id, route, "triggerActivityId", trigger)).ShouldBe(HttpStatusCode.Forbidden);
        (await SendAsync(AccessRole.Operator, $"{Definitions}/{id}/execute?triggerActivityId=out")).ShouldBe(HttpStatusCode.Forbidden);
        (await _server.Services.GetRequiredService<IWorkflowInstances>().ListAsync(new() { DefinitionId = id }, Token)).Items.ShouldBeEmpty();
        (await StartAsync(AccessRole.Admin, id, route, "triggerActivityId", "in")).ShouldBe(HttpStatusCode.OK);
    }

    [Theory]
    [InlineData("Operator", HttpStatusCode.OK)]
    [InlineData("-1", HttpStatusCode.Forbidden)]
    public async Task An_operator_starts_at_a_trigger_whose_policy_allows_it(string policy, HttpStatusCode status) =>
        (await StartAsync(AccessRole.Operator, await PublishAsync($"for{policy}", policy), "dispatch", "triggerActivityId", "in"))
            .ShouldBe(status);

    [Theory]
    [InlineData("execute")]
    [InlineData("dispatch")]
    [InlineData("bulk-dispatch")]
    public async Task Only_an_admin_runs_a_version_that_is_not_published(string route)
    {
        var id = await PublishAsync($"versions-{route}", "Admin");
        await PublishAsync(id, "Operator");
        (await StartAsync(AccessRole.Operator, id, route, "versionOptions", "Latest")).ShouldBe(HttpStatusCode.OK);
        var draft = JsonNode.Parse(Save(id, null, Response("out", "'draft'")))!;
        draft["publish"] = false;
        (await SendAsync(AccessRole.Admin, Definitions, draft.ToJsonString())).ShouldBe(HttpStatusCode.OK);
        foreach (var version in new[] { "Latest", "Draft", "LatestOrPublished", "AllVersions", "1", "3" })
            (await StartAsync(AccessRole.Operator, id, route, "versionOptions", version)).ShouldBe(HttpStatusCode.Forbidden, version);
        (await SendAsync(AccessRole.Operator, $"{Definitions}/{id}/execute?versionOptions=Latest")).ShouldBe(HttpStatusCode.Forbidden);
        (await StartAsync(AccessRole.Operator, id, route, "versionOptions", "2")).ShouldBe(HttpStatusCode.OK);
        (await StartAsync(AccessRole.Admin, id, route, "versionOptions", "Draft")).ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task Only_an_admin_completes_a_waiting_endpoint_as_a_task()
    {
        var runtime = _server.Services.GetRequiredService<IWorkflowRuntime>();
        var run = await runtime.StartAsync(new(await PublishAsync("waiting", "Admin")), Token);
        var waits = _server.Services.GetRequiredService<IHttpWaits>();
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1), TimeProvider.System);
        while ((await waits.WaitsAsync(run, cancellationToken: Token)).Count == 0)
            await poll.WaitForNextTickAsync(patience.Token);
        var task = $"/elsa/api/tasks/{(await waits.WaitsAsync(run, cancellationToken: Token)).Single().BookmarkId}/complete";
        (await SendAsync(AccessRole.Operator, task, "{}")).ShouldBe(HttpStatusCode.Forbidden);
        (await SendAsync(AccessRole.Admin, task, "{}")).ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task Only_an_admin_skips_the_incident_of_an_endpoint()
    {
        var options = new JsonObject { ["incidentStrategyType"] = "ContinueWithIncidentsStrategy" };
        var endpoint = Endpoint("in", "broken", inputs: ("path", Input("JavaScript", "null.path")));
        (await SendAsync(AccessRole.Admin, Definitions, Save("broken", options, endpoint))).ShouldBe(HttpStatusCode.OK);
        var runtime = _server.Services.GetRequiredService<IWorkflowRuntime>();
        var run = await runtime.StartAsync(new("broken"), Token);
        await runtime.WaitAsync(run, Token);
        (await SendAsync(AccessRole.Operator, $"/api/runs/{run}/skip", "{}")).ShouldBe(HttpStatusCode.Forbidden);
        (await SendAsync(AccessRole.Operator, $"/runs/{run}/skip", "{}")).ShouldBe(HttpStatusCode.Forbidden);
        (await SendAsync(AccessRole.Admin, $"/api/runs/{run}/skip", "{}")).ShouldBe(HttpStatusCode.Accepted);
    }

    /// <summary>A workflow can run commands on nodes, read any object, and use stored secrets.</summary>
    [Theory]
    [InlineData("POST", Definitions)]
    [InlineData("POST", $"{Definitions}/import")]
    [InlineData("PUT", $"{Definitions}/any/import")]
    [InlineData("POST", $"{Definitions}/import-files")]
    [InlineData("POST", $"{Definitions}/any/publish")]
    [InlineData("POST", $"{Definitions}/any/revert/1")]
    [InlineData("POST", $"{Definitions}/any/update-references")]
    [InlineData("POST", "/elsa/api/bulk-actions/publish/workflow-definitions/by-definition-ids")]
    [InlineData("POST", "/api/workflows/apply")]
    [InlineData("POST", "/api/workflows/cluster-backup/shipped")]
    [InlineData("POST", "/shipped-workflows/cluster-backup/take")]
    public async Task Only_an_admin_saves_or_publishes_any_workflow(string method, string path)
    {
        var token = await _server.TokenAsync(AccessRole.Operator);
        using var answer = await _server.SendAsync(new(method), path, token: token);
        answer.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    private async Task<string> PublishAsync(string id, string policy)
    {
        var endpoint = Endpoint("in", id, starts: true, ("authorize", Literal(true)), ("policy", Literal(policy)));
        var save = Save(id, null, endpoint, Activity("Elsa.End", "out"));
        (await SendAsync(AccessRole.Admin, Definitions, save)).ShouldBe(HttpStatusCode.OK);
        return id;
    }

    private Task<HttpStatusCode> StartAsync(AccessRole role, string id, string route, string field, string value) =>
        SendAsync(role, $"{Definitions}/{id}/{route}", new JsonObject { [field] = value, ["count"] = 1 }.ToJsonString());

    private async Task<HttpStatusCode> SendAsync(AccessRole role, string path, string? body = null)
    {
        var token = _server.Services.GetRequiredService<Tokens>().For(_server.Accounts.Find($"{role}")!).Access;
        using var answer = await _server.SendAsync(body is null ? HttpMethod.Get : HttpMethod.Post, path, body, token);
        return answer.StatusCode;
    }
}
