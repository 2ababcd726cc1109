using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Operations.Access;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Host.Tests.Operations.Runs.Reservations;

public sealed class ActiveRunsTests
{
    private const string Waiting = """
        {"definitionId":"NAME","root":{"id":"go","type":"Elsa.Event","version":1,"eventName":{"typeName":"String","expression":{"type":"Literal","value":"Go"}}}}
        """;

    private const string Idle = """{"definitionId":"os-maintenance","root":{"id":"end","type":"Elsa.End","version":1}}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_run_waits_after_a_minute_without_a_step_and_status_shows_every_run()
    {
        await using var server = await TestServer.StartAsync();
        var registry = server.Services.GetRequiredService<ClusterRegistry>();
        await registry.AcceptAsync("demo", "masters: { count: 1 }", Token);
        await registry.RememberAsync("demo", "demo-master-1", row => row.ConfiguredAt = DateTimeOffset.UnixEpoch, Token);
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        var runs = ActivatorUtilities.CreateInstance<ActiveRuns>(server.Services, clock);
        var backup = await StartWaitingAsync(server, "etcd-backup");
        var upgrade = await StartWaitingAsync(server, "cluster-upgrade");

        (await runs.MayStartAsync("certificate-renewal", "demo", Token)).ShouldBeFalse();
        clock.SetUtcNow(TimeProvider.System.GetUtcNow().AddMinutes(1));
        (await runs.MayStartAsync("certificate-renewal", "demo", Token)).ShouldBeTrue();
        foreach (var cluster in new[] { await GetAsync(server, "/api/clusters/demo"), (await GetAsync(server, "/api/clusters"))[0]! })
        {
            cluster["run"]!["id"]!.ToString().ShouldBe(upgrade);
            cluster["runs"]!.AsArray().Select(run => run!["id"]!.ToString()).ShouldBe([upgrade, backup]);
        }
    }

    [Fact]
    public async Task A_scheduled_run_without_work_says_so_and_is_listed_only_on_request()
    {
        await using var server = await TestServer.StartAsync();
        await server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(Idle, Token);
        var runtime = server.Services.GetRequiredService<IWorkflowRuntime>();
        var run = await runtime.StartAsync(new("os-maintenance"), Token);
        await runtime.WaitAsync(run, Token);

        (await GetAsync(server, "/api/runs"))["runs"]!.AsArray().ShouldBeEmpty();
        (await GetAsync(server, "/api/runs?all=true"))["runs"]![0]!["isIdle"]!.GetValue<bool>().ShouldBeTrue();
        (await GetAsync(server, $"/api/runs/{run}"))["run"]!["isIdle"]!.GetValue<bool>().ShouldBeTrue();
    }

    private static async Task<string> StartWaitingAsync(TestServer server, string workflow)
    {
        await server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(Waiting.Replace("NAME", workflow), Token);
        var request = new StartRequest(workflow) { CorrelationId = "demo", Input = { ["Cluster"] = "demo" } };
        var run = await server.Services.GetRequiredService<IWorkflowRuntime>().StartAsync(request, Token);
        var instances = server.Services.GetRequiredService<IWorkflowInstances>();
        await TwoClusters.UntilAsync(async () => (await instances.BookmarksAsync(run, Token)).Count > 0);
        return run;
    }

    private static async Task<JsonNode> GetAsync(TestServer server, string path)
    {
        using var answer = await server.SendAsync(HttpMethod.Get, path, null, await server.TokenAsync(AccessRole.Viewer));
        return JsonNode.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token))!;
    }
}
