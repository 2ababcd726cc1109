using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Server.Api;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class AuditDetailTests
{
    private const string Definitions = "/elsa/api/workflow-definitions";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Versions_of_workflows_are_named_and_autosaves_are_recorded_once()
    {
        await using var server = await TestServer.StartAsync();
        var admin = await server.TokenAsync(AccessRole.Admin);
        var draft = JsonNode.Parse(EndpointFlow.Save("report", null, EndpointFlow.Activity("Elsa.End", "end")))!;
        draft["publish"] = false;
        foreach (var (path, times) in new[] { ("", 5), ("/report/publish", 1), ("", 5), ("/report/retract", 1) })
        {
            for (var time = 0; time < times; time++)
                (await server.SendAsync(HttpMethod.Post, Definitions + path, draft.ToJsonString(), admin)).EnsureSuccessStatusCode();
        }

        await server.SendAsync(HttpMethod.Post, Definitions, draft.ToJsonString(), await server.TokenAsync(AccessRole.Operator));

        (await DetailsAsync(server)).ShouldBe(
        [
            "Save the draft 'report' (report) version 1",
            "Publish 'report' (report) version 1",
            "Save the draft 'report' (report) version 2",
            "Retract 'report' (report) version 1",
            $"POST {Definitions}: refused (403)",
        ]);
    }

    [Fact]
    public async Task A_start_names_the_workflows_version_and_what_it_changes()
    {
        await using var cluster = new BuiltCluster();
        await cluster.InitializeAsync();
        var server = cluster.Server;

        await RunAsync(server, "worker-add", """{"cluster": "demo", "workers": 2}""");
        await RunAsync(server, "cluster-upgrade", """{"cluster": "demo", "version": "v1.37.1"}""");

        (await DetailsAsync(server)).ShouldBe(
        [
            "Start 'cluster-bootstrap' version 1 with 1 master, 1 worker, zone: ch-gva-2",
            "Start 'worker-add' version 1 with workers: 1 -> 2, pool: worker",
            "Start 'cluster-upgrade' version 1 with Kubernetes: v1.36.8 -> v1.37.1",
        ]);
    }

    private static async Task RunAsync(TestServer server, string workflow, string body)
    {
        using var answer = await server.SendAsync(HttpMethod.Post, $"/workflows/{workflow}", body, await server.TokenAsync(AccessRole.Operator));
        var run = $"{JsonNode.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token))!["run"]}";
        await server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run, Token);
    }

    /// <summary>Oldest first. An outcome is recorded after the answer, so this waits for the last one.</summary>
    private static async Task<List<string>> DetailsAsync(TestServer server)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        limit.CancelAfter(TimeSpan.FromMinutes(1));
        IReadOnlyList<AuditEntry> entries;
        do
            entries = await server.Services.GetRequiredService<AuditLog>().ReadAsync(null, 0, 100, limit.Token);
        while (entries.Any(entry => entry.Outcome == "no outcome was recorded"));
        return [.. entries.Where(entry => entry.What != "Log in").OrderBy(entry => entry.At).Select(entry => entry.Detail ?? $"{entry.What}: {entry.Outcome}")];
    }
}
