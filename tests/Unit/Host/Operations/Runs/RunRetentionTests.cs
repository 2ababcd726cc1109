using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Host.Tests.Operations.Runs;

public sealed class RunRetentionTests
{
    private const string Parent = """{"definitionId":"parent","root":{"id":"c","type":"Elsa.ExecuteWorkflow","version":1,"workflowDefinitionId":{"typeName":"String","expression":{"type":"Literal","value":"child"}},"waitForCompletion":{"typeName":"Boolean","expression":{"type":"Literal","value":true}}}}""";
    private const string Child = """{"definitionId":"child","root":{"id":"s","type":"Elsa.SetName","version":1,"value":{"typeName":"String","expression":{"type":"Literal","value":"done"}}}}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Runs_go_to_the_archive_with_what_they_dispatched_when_they_are_old_or_too_many()
    {
        await using var server = await TestServer.StartAsync();
        var (definitions, runtime, instances, changes) = (server.Services.GetRequiredService<IWorkflowDefinitions>(), server.Services.GetRequiredService<IWorkflowRuntime>(), server.Services.GetRequiredService<IWorkflowInstances>(), server.Services.GetRequiredService<ChangeLog>());
        await definitions.ImportAsync(Child, Token);
        await definitions.ImportAsync(Parent, Token);
        var runs = new List<string>();
        for (var number = 0; number < 3; number++)
        {
            runs.Add(await runtime.StartAsync(new StartRequest("parent"), Token));
            await runtime.WaitAsync(runs[^1], Token);
        }

        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        using var archive = new TemporaryFolder();
        using var retention = new RunRetention(instances, server.Services.GetRequiredService<RunDetails>(), new(instances, changes), clock, new() { Days = 30, Most = 2, Archive = archive.Path }, server.Services.GetRequiredService<FrequentBackupRuns>(), [], NullLogger<RunRetention>.Instance);
        await retention.DeleteOldAsync(Token);
        (await instances.ListAsync(new(), Token)).Items.Select(run => run.RootInstanceId).Distinct().ShouldBe(runs.Skip(1), ignoreOrder: true);

        clock.Advance(TimeSpan.FromDays(31));
        await retention.DeleteOldAsync(Token);
        (await instances.ListAsync(new(), Token)).TotalCount.ShouldBe(0);
        var archived = Directory.GetFiles(archive.Path, "*.json", SearchOption.AllDirectories).Select(file => JsonNode.Parse(File.ReadAllText(file))!["run"]!["id"]!.ToString());
        archived.ShouldBe(runs, ignoreOrder: true);
        Directory.GetFiles(archive.Path, "*.json", SearchOption.AllDirectories).ShouldAllBe(file => File.ReadAllText(file).StartsWith("{\"format\":1,"));
    }

    [Fact]
    public async Task Run_that_an_admin_deletes_takes_its_children_with_it()
    {
        await using var server = await TestServer.StartAsync();
        var runtime = server.Services.GetRequiredService<IWorkflowRuntime>();
        foreach (var definition in new[] { Child, Parent })
            await server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(definition, Token);
        var run = await runtime.StartAsync(new StartRequest("parent"), Token);
        await runtime.WaitAsync(run, Token);

        var admin = await server.TokenAsync(AccessRole.Admin);
        using var answer = await server.SendAsync(HttpMethod.Delete, $"/elsa/api/workflow-instances/{run}", null, admin);

        answer.StatusCode.ShouldBe(HttpStatusCode.NoContent);
        (await server.Services.GetRequiredService<IWorkflowInstances>().ListAsync(new(), Token)).Items.ShouldBeEmpty();
    }

    [Fact]
    public async Task Schedules_that_find_nothing_to_do_displace_no_run_and_are_kept_for_a_day()
    {
        await using var server = await TestServer.StartAsync();
        var (runtime, instances) = (server.Services.GetRequiredService<IWorkflowRuntime>(), server.Services.GetRequiredService<IWorkflowInstances>());
        foreach (var definition in new[] { Child, Parent.Replace("parent", "cluster-backup"), Child.Replace("child", "os-maintenance") })
            await server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(definition, Token);
        var runs = new List<string>();
        foreach (var workflow in new[] { "child", "cluster-backup", "os-maintenance", "os-maintenance" })
        {
            runs.Add(await runtime.StartAsync(new StartRequest(workflow), Token));
            await runtime.WaitAsync(runs[^1], Token);
        }

        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddHours(25));
        using var retention = ActivatorUtilities.CreateInstance<RunRetention>(server.Services, clock, new RetentionSettings { Most = 2 });
        await retention.DeleteOldAsync(Token);
        (await instances.ListAsync(new() { Ids = runs }, Token)).Items.Select(run => run.Id).ShouldBe(runs.Take(2), ignoreOrder: true);
    }
}
