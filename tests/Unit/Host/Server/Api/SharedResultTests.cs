using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Server.Exports;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Api;

[Trait("Needs", "system")]
public sealed class SharedResultTests(DatabaseServer postgres) : IClassFixture<DatabaseServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_limited_key_gets_the_answer_of_its_run_from_another_host_on_PostgreSQL()
    {
        var database = await postgres.NewDatabaseAsync();
        await using var one = await TestServer.StartSharedAsync(database);
        await using var other = await TestServer.StartSharedAsync(database);
        var save = Save(
            "deploy", null, Endpoint("in", "deploy", starts: true, ("authorize", Literal(true))),
            Activity("Elsa.Event", "pause", ("eventName", Literal("go"))),
            Activity("Elsa.WriteHttpResponse", "out", ("statusCode", Literal("Conflict")), ("content", Literal("rolled back"))));
        await one.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(JsonNode.Parse(save)!["model"]!.ToJsonString(), Token);
        var key = await one.Accounts.AddKeyAsync("ci", AccessRole.Operator, "deploy");

        var started = await CallAsync(one, key, HttpMethod.Post, "/workflows/deploy", wait: 0);
        var run = $"{JsonNode.Parse(started.Text)!["run"]}";
        var result = CallAsync(other, key, HttpMethod.Get, $"/api/runs/{run}/result", wait: 150);
        var repeated = CallAsync(other, key, HttpMethod.Post, "/workflows/deploy", wait: 150);
        await one.Services.GetRequiredService<IWorkflowRuntime>().PublishEventAsync("go", instanceId: run, cancellationToken: Token);

        started.Status.ShouldBe(HttpStatusCode.Accepted);
        (await repeated).ShouldBe((HttpStatusCode.Conflict, "rolled back"));
        $"{JsonNode.Parse((await result).Text)!["answer"]!["content"]}".ShouldBe("rolled back");
    }

    private static async Task<(HttpStatusCode Status, string Text)> CallAsync(
        TestServer host, string key, HttpMethod method, string path, int wait)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Headers.Authorization = new("Bearer", key);
        request.Headers.Add("Idempotency-Key", "build-7");
        request.Headers.Add("Prefer", $"wait={wait}");
        using var answer = await host.Client.SendAsync(request, Token);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync(Token));
    }
}
