using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Server.Pages;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class NamedAuditTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private const string Own = """{"definitionId":"28476a8c","name":"Deploy","root":{"id":"Flow","type":"Elsa.Flowchart"}}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Start '28476a8c' version 2", "Start 'Deploy' (28476a8c) version 2")]
    [InlineData("Show the plan of the schedule '28476a8c'", "Show the plan of the schedule 'Deploy' (28476a8c)")]
    [InlineData("Plan a workflow: 28476a8c", "Plan a workflow: 'Deploy' (28476a8c)")]
    [InlineData("Publish 'Old name' (28476a8c) version 1", "Publish 'Old name' (28476a8c) version 1")]
    [InlineData("Start 'cluster-backup'", "Start 'cluster-backup'")]
    [InlineData("Start 'deleted'", "Start 'deleted'")]
    public async Task The_console_and_the_command_name_a_users_workflow_and_the_stored_line_stays(string stored, string shown)
    {
        var (server, cluster) = (shared.Server, $"{Guid.NewGuid():N}");
        await server.Services.GetRequiredService<IWorkflowDefinitions>().SaveAsync(JsonNode.Parse(Own)!.AsObject(), Token);
        var log = server.Services.GetRequiredService<AuditLog>();
        await log.AddAsync(log.Command(stored) with { Cluster = cluster });

        using var answer = await server.SendAsync(HttpMethod.Get, $"/api/audit?cluster={cluster}", token: await server.TokenAsync(AccessRole.Admin));

        var entry = RuntimeJson.Deserialize<List<AuditEntry>>(await answer.Content.ReadAsStringAsync(Token))!.ShouldHaveSingleItem();
        (entry.What, entry.Action).ShouldBe((stored, shown));
        (await server.PageAsync($"/audit?cluster={cluster}", AccessRole.Admin)).Text().ShouldContain(shown);
    }
}
