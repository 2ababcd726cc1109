using System.Net;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Server.Api;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Pages.Schedules;

public sealed class RunNowTests(BuiltCluster built) : IClassFixture<BuiltCluster>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private TestServer Server => built.Server;

    [Fact]
    public async Task Each_schedule_of_a_workflow_shows_its_own_plan_and_starts_nothing()
    {
        await PublishAsync("hours", ("Night", "worker-remove", """{\"workers\": 0}"""), ("Day", "worker-add", """{\"workers\": 2}"""));

        var night = await Server.SubmitAsync("/schedules/hours:Night/run", AccessRole.Operator);
        var day = await Server.SubmitAsync("/schedules/hours:Day/run", AccessRole.Operator);

        night.Page.Text().ShouldMatch("Cluster 'demo' .* Losses .*demo-worker-1.* Accept the losses and start");
        day.Page.Text().ShouldMatch("Cluster 'demo' .*demo-worker-2.* Start Back");
        day.Page.Text().ShouldNotMatch("Losses|Not previewed");
        (await RunsAsync("hours")).ShouldBe(0);
    }

    [Fact]
    public async Task A_schedule_that_can_tear_down_asks_for_the_name()
    {
        await PublishAsync("end", ("Once", "cluster-teardown", ""));

        var refused = await Server.SubmitAsync("/schedules/end/run", AccessRole.Operator, ("start", "yes"), ("name", "prod"));

        refused.Status.ShouldBe(HttpStatusCode.BadRequest);
        refused.Page.Text().ShouldMatch("Nothing was started. Type 'demo' to continue.* Losses");
        (await RunsAsync("end")).ShouldBe(0);
    }

    [Fact]
    public async Task A_shipped_schedule_plans_the_clusters_that_are_due()
    {
        var plans = Server.Services.GetRequiredService<SchedulePlans>();
        await using var database = await Server.Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>().CreateDbContextAsync(Token);
        await database.Backups.ExecuteDeleteAsync(Token);

        var backup = await plans.ReadAsync(WorkflowIds.Backup, Token);
        var renewal = await plans.ReadAsync(WorkflowIds.Renewal, Token);

        backup.Plans.ShouldHaveSingleItem().Cluster.ShouldBe("demo");
        renewal.Plans.ShouldBeEmpty();
    }

    private async Task<long> RunsAsync(string workflow) =>
        (await Server.Services.GetRequiredService<IWorkflowInstances>().ListAsync(new() { DefinitionId = workflow }, Token)).TotalCount;

    private async Task PublishAsync(string id, params (string Name, string Operation, string Inputs)[] schedules)
    {
        var steps = schedules.Select(one => $$"""
            {"id": "{{one.Name}}", "type": "Elsa.Cron", "customProperties": {"canStartWorkflow": true},
             "cronExpression": {"expression": {"type": "Literal", "value": "0 20 * * *"} } },
            {"id": "Do{{one.Name}}", "type": "Masterplan.RunOperation", "cluster": {"expression": {"type": "Literal", "value": "demo"} },
             "operation": {"expression": {"type": "Literal", "value": "{{one.Operation}}"} },
             "inputs": {"expression": {"type": "Literal", "value": "{{one.Inputs}}"} } }
            """);
        var lines = schedules.Select(one => $$"""
            {"source": {"activity": "{{one.Name}}", "port": "Done"}, "target": {"activity": "Do{{one.Name}}"} }
            """);
        var workflow = $$"""
            {"definitionId": "{{id}}", "root": {"id": "All", "type": "Elsa.Flowchart",
             "activities": [{{string.Join(',', steps)}}], "connections": [{{string.Join(',', lines)}}]} }
            """;
        await Server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(workflow, Token);
    }
}
