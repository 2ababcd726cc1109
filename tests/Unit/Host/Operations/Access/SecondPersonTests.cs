using System.Net;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class SecondPersonTests(TwoClusters fixture) : IClassFixture<TwoClusters>
{
    private const string Prod = """{"Cluster": "prod"}""";
    private const string AdminKey = """{"role": "Admin"}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IWorkflowRuntime Runtime => fixture.Server.Services.GetRequiredService<IWorkflowRuntime>();

    [Fact]
    public async Task The_starter_approves_neither_in_person_nor_with_a_key_nor_with_a_key_of_that_key()
    {
        var admin = await fixture.Server.TokenAsync(AccessRole.Admin);
        var key = await fixture.KeyAsync(AdminKey);
        var id = await fixture.ApprovalOfAsync(await fixture.StartAsync(await fixture.PublishAsync(TwoClusters.Ask()), key, Prod));

        foreach (var same in new[] { admin, key, await fixture.KeyAsync(AdminKey, creator: key) })
        {
            (await ApproveAsync(id, same)).ShouldBe(HttpStatusCode.Forbidden, "is the first one");
            (await fixture.PostAsync($"/approvals/{id}/approve", "{}", same)).ShouldBe(HttpStatusCode.Forbidden, "second person");
        }

        (await ApproveAsync(id, await fixture.Server.TokenAsync(AccessRole.Operator))).ShouldBe(HttpStatusCode.OK, "\"approved\"");
    }

    [Fact]
    public async Task A_cluster_without_the_rule_lets_the_starter_approve()
    {
        var admin = await fixture.Server.TokenAsync(AccessRole.Admin);
        var run = await fixture.StartAsync(await fixture.PublishAsync(TwoClusters.Ask()), admin, """{"Cluster": "staging"}""");

        (await ApproveAsync(await fixture.ApprovalOfAsync(run), admin)).ShouldBe(HttpStatusCode.OK, "\"approved\"");
    }

    [Fact]
    public async Task A_run_that_no_person_has_started_needs_two()
    {
        var start = new StartRequest(await fixture.PublishAsync(TwoClusters.Ask())) { Input = { ["Cluster"] = "prod" } };
        var id = await fixture.ApprovalOfAsync(await Runtime.StartAsync(start, Token));
        var admin = await fixture.Server.TokenAsync(AccessRole.Admin);

        (await ApproveAsync(id, admin)).ShouldBe(HttpStatusCode.OK, "\"open\"");
        (await ApproveAsync(id, await fixture.KeyAsync(AdminKey))).ShouldBe(HttpStatusCode.Forbidden, "is the first one");
        (await ApproveAsync(id, await fixture.Server.TokenAsync(AccessRole.Operator))).ShouldBe(HttpStatusCode.OK, "\"approved\"");
    }

    [Fact]
    public async Task A_key_without_a_known_creator_is_no_second_person()
    {
        var admin = await fixture.Server.TokenAsync(AccessRole.Admin);
        var id = await fixture.ApprovalOfAsync(await fixture.StartAsync(await fixture.PublishAsync(TwoClusters.Ask()), admin, Prod));

        var old = await fixture.Server.Accounts.AddKeyAsync("old", AccessRole.Operator);

        (await ApproveAsync(id, old)).ShouldBe(HttpStatusCode.Forbidden, "is not known");
    }

    [Fact]
    public async Task The_caller_of_a_rejected_workflow_is_not_skipped()
    {
        var admin = await fixture.Server.TokenAsync(AccessRole.Admin);
        var child = Literal(await fixture.PublishAsync(TwoClusters.Ask()));
        var call = Activity("Elsa.ExecuteWorkflow", "call", ("workflowDefinitionId", child), ("waitForCompletion", Literal(true)));
        var run = await fixture.StartAsync(await fixture.PublishAsync(call), admin, Prod);

        (await fixture.PostAsync($"/api/approvals/{await fixture.ApprovalOfAsync(run)}/reject", "{}", admin)).ShouldBe(HttpStatusCode.OK);
        await Runtime.WaitAsync(run, Token);

        (await fixture.PostAsync($"/api/runs/{run}/skip", "{}", admin)).Status.ShouldBeOneOf(HttpStatusCode.Forbidden, HttpStatusCode.Conflict);
        (await fixture.GetAsync($"/api/runs/{run}/result", admin)).Status.ShouldBe(HttpStatusCode.InternalServerError);
    }

    [Theory]
    [InlineData("prod", HttpStatusCode.Forbidden)]
    [InlineData("staging", HttpStatusCode.Conflict)]
    public async Task A_step_that_has_failed_to_ask_is_not_skipped(string cluster, HttpStatusCode status)
    {
        var admin = await fixture.Server.TokenAsync(AccessRole.Admin);
        var ask = Activity("Masterplan.WaitForApproval", "ask", ("subject", Input("JavaScript", "' '")));
        var run = await fixture.StartAsync(await fixture.PublishAsync(ask), admin, $$"""{"Cluster": "{{cluster}}"}""");
        await Runtime.WaitAsync(run, Token);

        (await fixture.PostAsync($"/api/runs/{run}/skip", "{}", admin)).ShouldBe(status);
    }

    private Task<Reply> ApproveAsync(string id, string key) => fixture.PostAsync($"/api/approvals/{id}/approve", "{}", key);
}
