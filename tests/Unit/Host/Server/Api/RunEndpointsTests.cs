using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Monitoring.Nodes;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class RunEndpointsTests : IAsyncLifetime
{
    private const string Waiting = """
        {"definitionId":"waits","root":{"id":"flow","type":"Elsa.Flowchart","version":1,"activities":[
          {"id":"go","type":"Elsa.Event","version":1,"eventName":{"typeName":"String","expression":{"type":"Literal","value":"Go"}}}],"connections":[]}}
        """;

    private const string Failing = """
        {"definitionId":"fails","options":{"incidentStrategyType":"ContinueWithIncidentsStrategy"},"root":{"id":"flow","type":"Elsa.Flowchart","version":1,"activities":[
          {"id":"fault","type":"Elsa.Fault","version":1,"message":{"typeName":"String","expression":{"type":"Literal","value":"No luck"}}}],"connections":[]}}
        """;

    private TestServer server = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IWorkflowRuntime Runtime => server.Services.GetRequiredService<IWorkflowRuntime>();

    public async ValueTask InitializeAsync() => server = await TestServer.StartWithCloudAsync();

    public ValueTask DisposeAsync() => server.DisposeAsync();

    [Fact]
    public async Task Runs_are_listed_in_pages_by_cluster_and_status()
    {
        var runs = new List<string>();
        foreach (var cluster in new[] { "one", "two", "two" })
            runs.Add(await StartAsync(Waiting, cluster));
        await Runtime.CancelAsync(runs[2], Token);
        await Runtime.WaitAsync(runs[2], Token);
        (await RunsAsync("")).ShouldBe([runs[2], runs[1], runs[0]]);
        (await RunsAsync("?page=1&pageSize=2")).ShouldBe([runs[0]]);
        (await RunsAsync("?cluster=two")).ShouldBe([runs[2], runs[1]]);
        (await RunsAsync("?cluster=two&status=under-way")).ShouldBe([runs[1]]);
        (await RunsAsync("?status=cancelled")).ShouldBe([runs[2]]);
        (await SendAsync(HttpMethod.Get, "/api/runs?status=odd")).Status.ShouldBe(HttpStatusCode.BadRequest);
        (await SendAsync(HttpMethod.Get, "/api/runs?page=minus")).Body!["errors"]!["page"].ShouldNotBeNull();
    }

    [Fact]
    public async Task A_run_is_paused_resumed_and_cancelled_and_says_why_when_it_cannot_be()
    {
        var run = await StartAsync(Waiting, "one");
        (await SendAsync(HttpMethod.Post, $"/api/runs/{run}/resume")).Status.ShouldBe(HttpStatusCode.Conflict);
        (await SendAsync(HttpMethod.Post, $"/api/runs/{run}/pause")).Status.ShouldBe(HttpStatusCode.Accepted);
        (await Runtime.WaitAsync(run, Token)).IsPaused.ShouldBeTrue();
        (await SendAsync(HttpMethod.Post, $"/api/runs/{run}/pause")).Body!["detail"]!.ToString().ShouldContain("is paused");
        (await SendAsync(HttpMethod.Post, $"/api/runs/{run}/resume")).Status.ShouldBe(HttpStatusCode.Accepted);
        (await SendAsync(HttpMethod.Post, $"/api/runs/{run}/cancel")).Status.ShouldBe(HttpStatusCode.Accepted);
        await Runtime.WaitAsync(run, Token);
        var (status, body) = await SendAsync(HttpMethod.Post, $"/api/runs/{run}/cancel");
        status.ShouldBe(HttpStatusCode.Conflict);
        body!["detail"]!.ToString().ShouldContain("has been cancelled at");
        (await SendAsync(HttpMethod.Post, "/api/runs/none/cancel")).Status.ShouldBe(HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task An_incident_is_told_and_skipped()
    {
        var run = await StartAsync(Failing, "one");
        (await Runtime.WaitAsync(run, Token)).Status.ShouldBe(WorkflowStatus.Running);
        var told = (await SendAsync(HttpMethod.Get, $"/api/runs/{run}")).Body!;
        ((int)told["run"]!["incidents"]!).ShouldBe(1);
        told["incidents"]![0]!["message"]!.ToString().ShouldContain("No luck");
        (await SendAsync(HttpMethod.Post, $"/api/runs/{run}/skip")).Status.ShouldBe(HttpStatusCode.Accepted);
        (await Runtime.WaitAsync(run, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }

    [Fact]
    public async Task All_incidents_with_one_cause_are_retried_at_once()
    {
        var runs = new List<string>();
        foreach (var message in new[] { "Node 'a-1' has no disk", "Node 'b-2' has no disk", "No luck" })
        {
            runs.Add(await StartAsync(Failing.Replace("No luck", message), message));
            await Runtime.WaitAsync(runs[^1], Token);
        }

        (await SendAsync(HttpMethod.Post, $"/api/runs/{runs[0]}/retry-alike")).Status.ShouldBe(HttpStatusCode.Accepted);
        foreach (var run in runs)
            await Runtime.WaitAsync(run, Token);
        (await Task.WhenAll(runs.Select(async run => (await SendAsync(HttpMethod.Get, $"/api/runs/{run}")).Body!["incidents"]!.AsArray().Count))).ShouldBe([2, 2, 1]);
    }

    [Fact]
    public async Task An_internal_error_has_the_exit_code_of_a_bug_and_keeps_its_message_in_the_log()
    {
        await server.DisposeAsync();
        server = await TestServer.StartWithCloudAsync(replace: services =>
        {
            // The watches would meet the fault first, at the server's start.
            services.Remove(services.Single(service => service.ImplementationType == typeof(ActivityWatch)));
            services.Remove(services.Single(service => service.ImplementationType == typeof(FreePortWatch)));
            services.AddSingleton<RunSteering>(_ => throw new ArgumentException("sesame"));
        });

        var answer = await SendAsync(HttpMethod.Post, "/api/runs/any/retry");

        answer.Status.ShouldBe(HttpStatusCode.InternalServerError);
        $"{answer.Body?["exitCode"]}".ShouldBe("1");
        $"{answer.Body}".ShouldNotContain("sesame");
    }

    [Fact]
    public async Task A_viewer_sees_runs_and_steers_none()
    {
        var run = await StartAsync(Waiting, "one");
        (await SendAsync(HttpMethod.Get, $"/api/runs/{run}", AccessRole.Viewer)).Status.ShouldBe(HttpStatusCode.OK);
        foreach (var action in new[] { "pause", "resume", "retry", "skip", "cancel" })
            (await SendAsync(HttpMethod.Post, $"/api/runs/{run}/{action}", AccessRole.Viewer)).Status.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task A_step_that_was_added_in_Studio_is_shown_with_its_output()
    {
        var run = await StartAsync("""{"definitionId":"greets","root":{"id":"flow","type":"Elsa.Sequence","version":1,"activities":[{"id":"hello","type":"Elsa.WriteLine","version":1,"text":{"typeName":"String","expression":{"type":"Literal","value":"Hello"}}}]}}""", "three");
        await Runtime.WaitAsync(run, Token);
        var step = (await SendAsync(HttpMethod.Get, $"/api/runs/{run}")).Body!["steps"]!.AsArray().ShouldHaveSingleItem()!;
        ((string?)step["status"], (string?)step["output"]).ShouldBe(("completed", "Hello"));
    }

    [Fact]
    public async Task The_document_describes_every_path_and_the_page_shows_it()
    {
        var document = (await SendAsync(HttpMethod.Get, "/api/openapi.json")).Body!;
        $"{document["openapi"]}".ShouldStartWith("3.1.");
        document["paths"]!.AsObject().Where(path => path.Value!.ToJsonString().Contains("anyOf")).Select(path => path.Key)
            .ShouldBeEmpty("These routes declare another type than they return.");
        $"{document["components"]!["schemas"]!["RunLine"]!["description"]}".ShouldStartWith("The status is `under way`");
        document["paths"]!.AsObject().Select(path => path.Key).ShouldBe(
            ["/api/clusters", "/api/clusters/{name}", "/api/clusters/{name}/certificates", "/api/clusters/{name}/backups", "/api/clusters/{name}/backups/fetch", "/api/clusters/{name}/backups/{id}/diff", "/api/clusters/{name}/plan", "/api/clusters/{name}/apply-plan", "/api/doctor", "/api/clusters/{name}/nodes/{node}/logs", "/api/clusters/{name}/nodes/{node}/ssh", "/api/clusters/{name}/nodes/{node}/console", "/api/clusters/{name}/dry-run/{workflow}", "/api/clusters/{name}/artifacts", "/api/clusters/{name}/volumes", "/api/clusters/{name}/losses", "/api/clusters/{name}/locks/{holder}", "/api/clusters/{name}/registries/{host}", "/api/clusters/{name}/secrets", "/api/clusters/{name}/secrets/{secret}", "/api/clusters/{name}/kubeconfig", "/api/clusters/{name}/kubeconfig/sign-in", "/api/clusters/{name}/ssh-key", "/api/clusters/{name}/upgrade-check", "/api/runs", "/api/runs/{id}", "/api/runs/{id}/events", "/api/runs/{id}/result", "/api/runs/{id}/summary", "/api/audit", "/api/audit/check",
             "/api/clusters/{name}/backups/{id}/archive", "/api/clusters/{name}/written-out", "/api/clusters/{name}/forget",
             "/api/selftest", "/api/selftest/plan", "/api/selftest/close",
             "/api/schedules", "/api/schedules/{id}/pause", "/api/schedules/{id}/resume", "/api/schedules/{id}/run",
             "/api/schedules/{id}/dry-run",
             "/api/approvals", "/api/approvals/{id}", "/api/approvals/{id}/approve", "/api/approvals/{id}/reject",
             "/api/notifications", "/api/notifications/channels/{name}", "/api/notifications/channels/{name}/test", "/api/clusters/{name}/support-bundle",
             "/api/key-ring", "/api/key-ring/rotate", "/api/key-ring/complete", "/api/clusters/{name}/audit-logs", "/api/clusters/{name}/audit-logs/{log}",
             "/api/host", "/api/users", "/api/users/{name}", "/api/users/{name}/password", "/api/users/{name}/own-password", "/api/users/{name}/role", "/api/users/{name}/credentials", "/api/users/{name}/clusters", "/api/groups", "/api/groups/clusters", "/api/keys", "/api/keys/{name}", "/api/keys/{name}/credentials",
             "/api/runs/{id}/retry-latest", "/api/runs/{id}/force-cancel", "/api/runs/{id}/dismiss",
             "/api/runs/{id}/pause", "/api/runs/{id}/resume", "/api/runs/{id}/retry", "/api/runs/{id}/retry-alike", "/api/runs/{id}/skip", "/api/runs/{id}/cancel", "/api/workflows/{id}/shipped",
             "/api/workflows", "/api/workflows/updates", "/api/workflows/{id}/difference", "/api/workflows/{id}/keep", "/api/workflows/{id}/merge", "/api/clusters/{name}/reboot-lock/{machine}", "/api/clusters/{name}/spec",
             "/api/clusters/{name}/spec/revisions", "/api/clusters/{name}/spec/diff",
             "/api/workflows/apply", "/api/workflows/export", "/api/workflows/templates", "/api/clusters/{name}/dry-run",
             "/api/clusters/{name}/upgrade-outlook", "/api/clusters/{name}/runs", .. Operation.Ids.Select(id => $"/workflows/{id}")],
            ignoreOrder: true);
        document["paths"]!["/api/clusters/{name}/kubeconfig"]!["get"]!["description"]!.ToString().ShouldBe("For admins.");
        using var page = await server.SendAsync(HttpMethod.Get, "/api", token: await server.TokenAsync(AccessRole.Viewer));
        (await page.Content.ReadAsStringAsync(Token)).ShouldContain("/api/runs/{id}/events");
    }

    private async Task<string> StartAsync(string definition, string cluster)
    {
        var id = (await server.Services.GetRequiredService<Runtime.Definitions.IWorkflowDefinitions>().ImportAsync(definition, Token)).DefinitionId;
        return await Runtime.StartAsync(new(id) { CorrelationId = cluster }, Token);
    }

    private async Task<IEnumerable<string>> RunsAsync(string query) => (await SendAsync(HttpMethod.Get, "/api/runs" + query)).Body!["runs"]!.AsArray().Select(run => (string)run!["id"]!);

    private async Task<(HttpStatusCode Status, JsonNode? Body)> SendAsync(HttpMethod method, string path, AccessRole role = AccessRole.Operator)
    {
        using var answer = await server.SendAsync(method, path, token: await server.TokenAsync(role));
        var text = await answer.Content.ReadAsStringAsync(Token);
        return (answer.StatusCode, text.StartsWith('{') || text.StartsWith('[') ? JsonNode.Parse(text) : null);
    }
}
