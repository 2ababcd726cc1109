using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

public sealed class WorkflowCallsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task No_route_takes_a_workflow_from_its_caller()
    {
        await using var server = await TestServer.StartAsync();
        var version = (await PublishAsync(server, "child", Activity("Elsa.End", "end")))["workflowDefinition"]!["id"];
        await PublishAsync(server, "caller", Activity("Elsa.Event", "wait", ("eventName", Literal("go"))), Starts("child"));
        var body = $$"""{"definitionIds": ["child"], "ids": ["{{version}}"]}""";
        string[] requests =
        [
            "DELETE workflow-definitions/child",
            "DELETE workflow-definitions/child/version/1",
            $"DELETE workflow-definition-versions/{version}",
            "POST workflow-definitions/child/retract",
            "POST bulk-actions/delete/workflow-definitions/by-definition-id",
            "POST bulk-actions/delete/workflow-definitions/by-id",
            "POST bulk-actions/retract/workflow-definitions/by-definition-ids",
        ];

        foreach (var request in requests)
            (await SendAsync(server, request, body, HttpStatusCode.Conflict)).ShouldMatch("started by .{1,6}caller", request);

        var run = await server.Services.GetRequiredService<IWorkflowRuntime>().StartAsync(new("caller"), Token);
        await PublishAsync(server, "caller", Activity("Elsa.End", "end"));
        (await SendAsync(server, requests[0], body, HttpStatusCode.Conflict)).ShouldContain(run);
        await SendAsync(server, $"{requests[0]}?force=true", body, HttpStatusCode.NoContent);
    }

    [Fact]
    public async Task Publishing_finds_a_missing_child_and_a_circle_whose_members_can_go_together()
    {
        await using var server = await TestServer.StartAsync();

        WarningOf(await PublishAsync(server, "a", Starts("b"))).ShouldContain("'b', which is not published");
        await PublishAsync(server, "b", Starts("c"));
        WarningOf(await PublishAsync(server, "c", Starts("a"))).ShouldContain("c → a → b → c");

        const string All = """{"definitionIds": ["a", "b", "c"]}""";
        await SendAsync(server, "POST bulk-actions/delete/workflow-definitions/by-definition-id", All, HttpStatusCode.OK);
    }

    [Fact]
    public void Shipped_workflows_have_no_circle_and_no_missing_child()
    {
        var shipped = Release.OfProgram().Workflows;
        var calls = new WorkflowCalls(shipped.Select(workflow => workflow.Document));

        shipped.SelectMany(workflow => calls.WarningsFor(workflow.Id)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Publishing_names_the_stops_and_a_verdict_that_is_never_tested()
    {
        await using var server = await TestServer.StartAsync();
        await server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("demo", "", TestContext.Current.CancellationToken);
        var stored = JsonNode.Parse("""{"memoryReference": {"id": "d"}}""");
        var ask = Activity("Masterplan.WaitForApproval", "Ask", ("cluster", Literal("demo")), ("subject", Literal("Go?")), ("decision", stored));
        var save = JsonNode.Parse(Save("asks", null, ask, Activity("Elsa.End", "end")))!;
        save["model"]!["variables"] = JsonNode.Parse("""[{"id": "d", "name": "Decision", "typeName": "String"}]""");

        var answer = JsonNode.Parse(await SendAsync(server, "POST workflow-definitions", $"{save}", HttpStatusCode.OK))!;

        $"{answer["stops"]![0]}".ShouldBe("The run stops if the step 'Ask' ends with 'Rejected' or 'Expired'.");
        WarningOf(answer).ShouldContain("stores its outcome in 'Decision', which no decision tests");
    }

    private static string WarningOf(JsonNode answer) => $"{answer["warnings"]!.AsArray().ShouldHaveSingleItem()}";

    private static JsonObject Starts(string id) => Activity("Elsa.DispatchWorkflow", "start", ("workflowDefinitionId", Literal(id)));

    private static async Task<JsonNode> PublishAsync(TestServer server, string id, params JsonObject[] steps) =>
        JsonNode.Parse(await SendAsync(server, "POST workflow-definitions", Save(id, null, steps), HttpStatusCode.OK))!;

    private static async Task<string> SendAsync(TestServer server, string request, string body, HttpStatusCode expected)
    {
        var words = request.Split(' ');
        using var answer = await server.SendAsync(new(words[0]), $"/elsa/api/{words[1]}", body, await server.TokenAsync(AccessRole.Admin));
        var text = await answer.Content.ReadAsStringAsync(Token);
        answer.StatusCode.ShouldBe(expected, $"{request}: {text}");
        return text;
    }
}
