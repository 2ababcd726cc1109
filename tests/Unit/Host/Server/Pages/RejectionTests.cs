using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Host.Tests.Server.Api;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Pages;

[Trait("Length", "long")]
public sealed class RejectionTests
{
    private const string Upgraded = """
        kubernetes: {version: v1.36.9}
        masters: {count: 1}
        workers: {count: 1}
        addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false}
        """;

    private const string Own = """
        {"definitionId": "own", "inputs": [{"name": "Cluster", "type": "String"}],
         "options": {"incidentStrategyType": "ContinueWithIncidentsStrategy"},
         "root": {"id": "Upgrade", "type": "Masterplan.RunOperation",
          "operation": {"expression": {"type": "Literal", "value": "cluster-upgrade"}},
          "inputs": {"expression": {"type": "Literal", "value": "{\"version\": \"v1.36.9\"}"}}}}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The question comes between the masters and the workers: in the upgrade itself, or in its child workflow.</summary>
    [Theory]
    [InlineData("cluster-upgrade", "UpgradeMasters", "Roll back")]
    [InlineData("cluster-upgrade", "UpgradeMasters", "Continue")]
    [InlineData("upgrade-workers", "Start", "Roll back")]
    public async Task A_rejected_upgrade_is_one_entry_that_leads_on_or_back(string workflow, string after, string choice)
    {
        await using var built = new BuiltCluster();
        await built.InitializeAsync();
        var server = built.Server;
        await AskAfterAsync(server, workflow, after);
        var run = await StartAsync(server, "/clusters/demo/upgrade", ("version", "v1.36.9"));
        await DecideAsync(server, run, "reject");

        var page = await FirstPageAsync(server);

        page.Text().ShouldContain("1 problem needs attention");
        page.Text().ShouldMatch("was rejected demo Operator rejected 'Workers too\\?'. The cluster is between .* Continue Roll back Open run");
        var form = Regex.Match(page, $"href=\"([^\"]+)\">{choice}<").Groups[1].Value;
        if (choice == "Continue")
        {
            (await server.PageAsync(form, AccessRole.Operator)).ShouldContain("value=\"v1.36.9\" selected");
            await DecideAsync(server, await StartAsync(server, form, ("version", "v1.36.9")), "approve");
        }
        else
        {
            await server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(await StartAsync(server, form), Token);
        }

        (await FirstPageAsync(server)).Text().ShouldContain("Nothing needs attention");
    }

    [Theory]
    [InlineData("/clusters/demo/workflows/own", "")]
    [InlineData("/clusters/demo/apply", Upgraded)]
    public async Task A_run_that_has_started_the_rejected_upgrade_adds_no_entry(string form, string spec)
    {
        await using var built = new BuiltCluster();
        await built.InitializeAsync();
        var server = built.Server;
        await AskAfterAsync(server, "cluster-upgrade", "UpgradeMasters");
        await server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(Own, Token);
        var run = await StartAsync(server, form, ("spec", spec));
        await DecideAsync(server, run, "reject");

        var page = await FirstPageAsync(server);

        page.Text().ShouldMatch("1 problem needs attention.* was rejected .* Continue Roll back Open run");
        page.ShouldContain($"href=\"/runs/{run}#actions\">Continue<");
    }

    private static async Task<string> FirstPageAsync(TestServer server)
    {
        await server.PageAsync("/");
        await server.Services.GetRequiredService<ClusterWatch>().FindAsync("demo", Token, isFresh: true);
        return await server.PageAsync("/", AccessRole.Operator);
    }

    private static async Task<string> StartAsync(TestServer server, string form, params (string, string)[] fields)
    {
        var (_, run, page) = await server.SubmitAsync(form, AccessRole.Operator, [("start", "yes"), .. fields]);
        return run.ShouldNotBeNull(page.Text()).Split('/')[^1];
    }

    private static async Task DecideAsync(TestServer server, string run, string decision)
    {
        using var limit = new CancellationTokenSource(TestServer.Guard);
        var desk = server.Services.GetRequiredService<ApprovalDesk>();
        IReadOnlyList<ApprovalLine> open;
        while ((open = await desk.ListAsync("demo", isOpenOnly: true, limit.Token)).Count == 0)
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, limit.Token);

        await server.SubmitAsync($"/approvals/{open[0].Id}/{decision}", AccessRole.Operator);
        await server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run, limit.Token);
    }

    private static async Task AskAfterAsync(TestServer server, string workflow, string step)
    {
        var definitions = server.Services.GetRequiredService<IWorkflowDefinitions>();
        var document = (await definitions.FindAsync(workflow, VersionOptions.Published, Token))!.Document.DeepClone();
        var lines = document["root"]!["connections"]!.AsArray();
        lines.Single(line => $"{line!["source"]!["activity"]}" == step)!["source"]!["activity"] = "Ask";
        lines.Add(JsonNode.Parse($$"""{"source": {"activity": "{{step}}", "port": "Done"}, "target": {"activity": "Ask"} }"""));
        document["root"]!["activities"]!.AsArray()
            .Add(EndpointFlow.Activity("Masterplan.WaitForApproval", "Ask", ("subject", EndpointFlow.Literal("Workers too?"))));
        await definitions.ImportAsync(document.ToJsonString(), Token);
    }
}
