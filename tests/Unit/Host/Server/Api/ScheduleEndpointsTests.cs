using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class ScheduleEndpointsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_users_schedule_is_listed_paused_run_and_resumed()
    {
        await using var server = await TestServer.StartAsync();
        await PublishAsync(server, Cron("night"));
        var listed = await FindAsync(server, "report");
        $"{listed["rule"]}".ShouldBe("0 3 * * * UTC");
        listed["last"].ShouldBeNull();

        (await PostAsync(server, "report/pause", HttpStatusCode.OK))["nextAt"].ShouldBeNull();
        var run = $"{(await PostAsync(server, "report/run", HttpStatusCode.Accepted))["run"]}";
        await server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run, Token);
        var paused = await FindAsync(server, "report");
        ($"{paused["last"]!["id"]}", $"{paused["last"]!["status"]}", (bool)paused["isPaused"]!).ShouldBe((run, "succeeded", true));

        using var runs = await server.SendAsync(HttpMethod.Get, "/api/runs", token: await server.TokenAsync(AccessRole.Viewer));
        $"{JsonNode.Parse(await runs.Content.ReadAsStringAsync(Token))!["runs"]![0]!["workflow"]}".ShouldBe("report");

        $"{(await PostAsync(server, "report/resume", HttpStatusCode.OK))["nextAt"]}".ShouldBe($"{listed["nextAt"]}");
        var audit = await server.Services.GetRequiredService<AuditLog>().ReadAsync(null, 0, 100, Token);
        audit.Select(entry => entry.Detail).ShouldContain("Pause the schedule 'report' (report)");
    }

    [Fact]
    public async Task Each_schedule_of_a_workflow_has_its_own_id_and_viewers_steer_none()
    {
        await using var server = await TestServer.StartAsync();
        await PublishAsync(server, Cron("night"), Cron("noon"));

        $"{(await PostAsync(server, "report/pause", HttpStatusCode.BadRequest))["detail"]}".ShouldContain("report:night, report:noon");
        await PostAsync(server, "reports/pause", HttpStatusCode.NotFound);
        await PostAsync(server, "report:noon/pause", HttpStatusCode.OK);
        using var refused = await server.SendAsync(HttpMethod.Post, "/api/schedules/report:night/pause", token: await server.TokenAsync(AccessRole.Viewer));

        refused.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        ((bool)(await FindAsync(server, "report:night"))["isPaused"]!).ShouldBeFalse();
        ((bool)(await FindAsync(server, "report:noon"))["isPaused"]!).ShouldBeTrue();
    }

    [Theory]
    [InlineData("Elsa.Cron")]
    [InlineData("Elsa.Timer")]
    [InlineData("Elsa.StartAt")]
    public async Task The_designer_gives_new_steps_a_deadline_and_shows_none_for_existing_ones(string type)
    {
        await using var server = await TestServer.StartAsync();

        using var answer = await server.SendAsync(HttpMethod.Get, $"/elsa/api/descriptors/activities/{type}", token: await server.TokenAsync(AccessRole.Viewer));

        var descriptor = JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!;
        $"{descriptor["constructionProperties"]!["StartingDeadline"]!["expression"]!["value"]}".ShouldBe("1h");
        descriptor["inputs"]!.AsArray().Single(input => $"{input!["name"]}" == "StartingDeadline")!["defaultValue"].ShouldBeNull();
    }

    private static JsonObject Cron(string id) => EndpointFlow.Activity("Elsa.Cron", id,
        ("cronExpression", EndpointFlow.Literal("0 3 * * *")), ("customProperties", new JsonObject { ["canStartWorkflow"] = true }));

    private static async Task PublishAsync(TestServer server, params JsonObject[] activities)
    {
        var body = EndpointFlow.Save("report", null, activities);
        using var answer = await server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions", body, await server.TokenAsync(AccessRole.Admin));
        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    private static async Task<JsonNode> FindAsync(TestServer server, string id)
    {
        using var answer = await server.SendAsync(HttpMethod.Get, "/api/schedules", token: await server.TokenAsync(AccessRole.Viewer));
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!.AsArray().Single(schedule => $"{schedule!["id"]}" == id)!;
    }

    private static async Task<JsonNode> PostAsync(TestServer server, string path, HttpStatusCode expected)
    {
        using var answer = await server.SendAsync(HttpMethod.Post, $"/api/schedules/{path}", token: await server.TokenAsync(AccessRole.Operator));
        answer.StatusCode.ShouldBe(expected);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!;
    }
}
