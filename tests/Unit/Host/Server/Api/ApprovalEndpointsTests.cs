using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Server.Pages;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class ApprovalEndpointsTests
{
    private const string Spec = "workers: {count: 2, autoscale: {min: 1, max: 5}}\naddOns: {autoscaler: 'example.org:8443'}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_operator_approves_once_and_the_run_and_the_audit_log_name_the_person()
    {
        await using var server = await StartAsync();
        var (run, id) = await AskAsync(server);
        await Registry(server).AcceptAsync("demo", Spec.Replace("count: 2", "count: 3", StringComparison.Ordinal), Token);

        (await DecideAsync(server, id, "approve", AccessRole.Viewer)).ShouldBe(HttpStatusCode.Forbidden);
        (await DecideAsync(server, "other", "approve")).ShouldBe(HttpStatusCode.NotFound);
        (await DecideAsync(server, id, "approve")).ShouldBe(HttpStatusCode.OK);

        (await EndAsync(server, run, id)).Outcome().ShouldBe("was approved by Operator. Looks good.");
        (await DecideAsync(server, id, "reject", AccessRole.Admin)).ShouldBe(HttpStatusCode.Conflict);
        var audit = await server.Services.GetRequiredService<AuditLog>().ReadAsync("demo", 0, 10, Token);
        var entry = audit.Single(line => line.Outcome == "done" && line.Who != $"run {run}");
        (entry.Who, entry.Run, entry.Detail).ShouldBe(("Operator", run, $"Approve {id}: Upgrade demo. Plan: <b>Drain</b> all nodes. Reason: Looks good."));
    }

    [Fact]
    public async Task The_page_shows_the_plan_to_all_and_lets_operators_reject_it()
    {
        await using var server = await StartAsync();
        var (run, id) = await AskAsync(server);
        var page = await server.PageAsync("/approvals");
        page.Text().ShouldContain("<b>Drain</b> all nodes. A rejection stops the run.");
        page.ShouldNotContain($"{id}/reject");
        (await server.PageAsync($"/runs/{run}", AccessRole.Operator)).Text().ShouldMatch("waits for approval .* Approve Reject Workflow");

        (await server.SubmitAsync($"/approvals/{id}/reject", AccessRole.Operator, ("reason", "Not today."))).Location.ShouldBe($"/runs/{run}");

        (await EndAsync(server, run, id)).Status.ShouldBe("rejected");
        (await server.PageAsync("/approvals")).Text().ShouldContain("rejected by Operator Not today.");
        (await server.PageAsync("/clusters/demo")).Text().ShouldContain("Upgrade demo: rejected by Operator Not today.");
        (await server.PageAsync("/")).Text().ShouldContain("was rejected demo Operator rejected 'Upgrade demo'. Reason: Not today. Open run");
        (await server.PageAsync($"/runs/{run}")).Text().ShouldContain("The plan was not approved.");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_is_void_when_the_version_or_the_spec_has_changed(bool isVersion)
    {
        await using var server = await StartAsync();
        var (run, id) = await AskAsync(server);
        await (isVersion ? Registry(server).SetVersionAsync("demo", new(1, 36, 9), Author.Unknown, Token) : Registry(server).AcceptAsync("demo", $"{Spec}\nbackup: {{keep: 3}}", Token));

        (await DecideAsync(server, id, "approve")).ShouldBe(HttpStatusCode.Conflict);

        (await EndAsync(server, run, id)).Outcome().ShouldStartWith("has expired. The cluster's version or spec has changed");
    }

    [Fact]
    public async Task It_expires_by_itself_and_ends_with_its_run()
    {
        await using var server = await StartAsync("00:00:00.2");
        var runtime = server.Services.GetRequiredService<IWorkflowRuntime>();
        await runtime.WaitAsync(await runtime.StartAsync(new("ask"), Token), Token);
        (await Desk(server).ListAsync(null, isOpenOnly: false, Token)).ShouldHaveSingleItem().Outcome().ShouldBe("has expired. Nobody decided in time.");

        await PublishAsync(server, "1.00:00:00");
        var (run, id) = await AskAsync(server);
        await runtime.CancelAsync(run, Token);
        await runtime.WaitAsync(run, Token);

        (await DecideAsync(server, id, "approve")).ShouldBe(HttpStatusCode.Conflict);
        (await Desk(server).ReadAsync(id, Token)).Status.ShouldBe("withdrawn");
    }

    private static ClusterRegistry Registry(TestServer server) => server.Services.GetRequiredService<ClusterRegistry>();

    private static ApprovalDesk Desk(TestServer server) => server.Services.GetRequiredService<ApprovalDesk>();

    private static async Task<TestServer> StartAsync(string expires = "1.00:00:00")
    {
        var server = await TestServer.StartAsync();
        await Registry(server).AcceptAsync("demo", Spec, Token);
        await PublishAsync(server, expires);
        return server;
    }

    private static async Task PublishAsync(TestServer server, string expires)
    {
        var step = EndpointFlow.Activity("Masterplan.WaitForApproval", "ask", ("cluster", EndpointFlow.Literal("demo")),
            ("subject", EndpointFlow.Literal("Upgrade demo")), ("plan", EndpointFlow.Literal("<b>Drain</b> all nodes.")), ("expires", EndpointFlow.Literal(expires)));
        using var answer = await server.SendAsync(
            HttpMethod.Post, "/elsa/api/workflow-definitions", EndpointFlow.Save("ask", null, [step]), await server.TokenAsync(AccessRole.Admin));
        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    private static async Task<(string Run, string Id)> AskAsync(TestServer server)
    {
        var run = await server.Services.GetRequiredService<IWorkflowRuntime>().StartAsync(new("ask"), Token);
        var token = await server.TokenAsync(AccessRole.Viewer);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (true)
        {
            using var answer = await server.SendAsync(HttpMethod.Get, "/api/approvals", token: token);
            if (JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!.AsArray() is [var open])
                return (run, $"{open!["id"]}");
            limit.Token.ThrowIfCancellationRequested();
        }
    }

    private static async Task<HttpStatusCode> DecideAsync(TestServer server, string id, string action, AccessRole role = AccessRole.Operator)
    {
        using var answer = await server.SendAsync(HttpMethod.Post, $"/api/approvals/{id}/{action}", """{"reason": "Looks good."}""", await server.TokenAsync(role));
        return answer.StatusCode;
    }

    private static async Task<ApprovalLine> EndAsync(TestServer server, string run, string id)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var ended = await server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run, limit.Token);
        var approval = await Desk(server).ReadAsync(id, Token);
        ended.SubStatus.ShouldBe(approval.Status == "approved" ? WorkflowSubStatus.Finished : WorkflowSubStatus.Faulted);
        return approval;
    }
}
