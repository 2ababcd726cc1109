using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Host.Tests.Operations.Runs.Webhooks;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Masterplan.Browser;

public sealed class ViewerTests(Chromium chromium) : BrowserTests
{
    private const string Request = """{"cluster":"demo","spec":{"masters":{"count":1},"workers":{"count":4},"addOns":{"coreDns":false,"metricsServer":false,"ingress":"none","volumes":false}}}""";
    private const string Small = """{"cluster":"demo","webhook":"URL","spec":{"masters":{"count":1},"workers":{"count":0},"addOns":{"coreDns":false,"metricsServer":false,"ingress":"none","volumes":false}}}""";

    /// <summary>The text of a step that has failed at least twice, and says when it is tried again.</summary>
    private const string Retrying = """
        () => [...document.querySelectorAll('.lane li:has(.error)')].map(step => step.textContent)
          .find(text => /\d+ attempts/.test(text) && /Next attempt at \d\d:\d\d:\d\d UTC/.test(text) && /Attempt 2: /.test(text))
        """;

    [Fact]
    [Trait("Length", "long")]
    public async Task A_bootstrap_is_watched_from_first_to_last_step_through_an_incident_that_the_page_retries()
    {
        using var faults = Server.InjectAfter("CheckCloud", "quota", "etcd-port-busy");
        using var started = await Server.SendAsync(HttpMethod.Post, "/workflows/cluster-bootstrap", Request, await Server.TokenAsync(AccessRole.Operator));
        var run = (string)JsonNode.Parse(await started.Content.ReadAsStringAsync(Token))!["run"]!;
        await using var viewer = await Window.OpenAsync(chromium, Server, AccessRole.Viewer, 2000, 1400);
        await using var page = await Window.OpenAsync(chromium, Server, AccessRole.Operator, 1280, 900);
        await viewer.Page.GotoAsync($"/studio/workflows/instances/{run}/view");
        await viewer.Page.EvaluateAsync("window.sameDocument = true");
        await page.Page.GotoAsync($"/runs/{run}");
        await page.Page.WaitForSelectorAsync(".incidents li.open:has-text('quota')");
        await page.ShootAsync("run-incident");
        Server.Inject("etcd-port-busy");
        await page.Page.ClickAsync("#actions button:has-text('Retry')");
        await page.Page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
        await page.Page.WaitForSelectorAsync(".incidents li:has-text('retried')");
        await page.Page.Locator(".lane summary", new() { HasText = "Steps of demo-master-1" }).ClickAsync();
        await page.ShootAsync("run-succeeded");
        await viewer.Page.WaitForSelectorAsync(".x6-node[data-cell-id='End'] .mud-badge", new() { State = WaitForSelectorState.Attached });
        (await viewer.Page.EvaluateAsync<bool>("window.sameDocument")).ShouldBeTrue();
        await viewer.ShootAsync("viewer-succeeded");
        await viewer.Page.ClickAsync("text=Open filtered logs");
        await viewer.Page.WaitForSelectorAsync("#timeline .lane");
        viewer.Errors.Concat(page.Errors).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_step_that_fails_shows_its_attempts_its_error_and_its_next_retry_and_is_done_in_the_end()
    {
        var nodes = new ClosedNodes();
        await using var server = await TestServer.StartWithCloudAsync(speed: 60, nodes.Replace);
        await using var receiver = await Receiver.StartAsync();
        await UseNodesBeforeTheyBootAsync(server);
        using var started = await server.SendAsync(HttpMethod.Post, "/workflows/cluster-bootstrap", Small.Replace("URL", receiver.Url, StringComparison.Ordinal), await server.TokenAsync(AccessRole.Operator));
        var run = (string)JsonNode.Parse(await started.Content.ReadAsStringAsync(Token))!["run"]!;
        await using var page = await Window.OpenAsync(chromium, server, AccessRole.Viewer, 1280, 900);
        await page.Page.GotoAsync($"/runs/{run}");
        var step = await (await page.Page.WaitForFunctionAsync(Retrying)).JsonValueAsync<string>();
        await page.Page.EvaluateAsync("document.querySelectorAll('.lane details').forEach(details => details.open = true)");
        await page.ShootAsync("run-retrying");
        nodes.Open();
        step.ShouldContain("Node 'demo-master-1'");
        await CheckViewerAsync(server, run);
        await page.Page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
        await page.Page.WaitForSelectorAsync("#webhook .state:has-text('notified')");
        await page.ShootAsync("run-told");
        page.Errors.ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_viewer_opens_on_the_step_that_the_address_names_also_in_a_child_run()
    {
        await using var viewer = await Window.OpenAsync(chromium, Server, AccessRole.Viewer, 1440, 900);
        var token = await Server.TokenAsync(AccessRole.Operator);
        using var events = Server.Services.GetRequiredService<IRunEvents>().Subscribe();
        using var started = await Server.SendAsync(HttpMethod.Post, "/workflows/cluster-bootstrap", Request, token);
        var phase = "";
        await foreach (var happened in events.ReadAllAsync(Token))
        {
            phase = happened.InstanceId;
            if (happened is { ActivityId: "ResourcesReady", EventName: "Completed" })
                break;
        }

        // The second step is the body of a loop, which has no place of its own in the drawing.
        foreach (var (step, selected) in new[] { ("ReserveElasticIp", "ReserveElasticIp"), ("CreateAntiAffinityGroup", "AntiAffinity") })
        {
            await viewer.Page.GotoAsync($"/studio/workflows/instances/{phase}/view?activity={step}");
            await viewer.Page.WaitForSelectorAsync($"main[data-placed] .x6-node-selected[data-cell-id='{selected}']");
            await viewer.Page.Locator(".mud-table, .mud-simple-table", new() { HasText = selected }).First.WaitForAsync();
        }

        viewer.Errors.ShouldBeEmpty();
    }

    /// <summary>Replaces the waits for a new node with a step that fails each second until the node answers.</summary>
    private static async Task UseNodesBeforeTheyBootAsync(TestServer server)
    {
        var definitions = server.Services.GetRequiredService<IWorkflowDefinitions>();
        var launch = (await definitions.FindAsync("node-launch", cancellationToken: Token))!.Document;
        var step = launch["root"]!["activities"]!.AsArray().Single(activity => (string?)activity!["id"] == "WaitForBoot")!.AsObject();
        step["type"] = "Masterplan.AttachPrivateNetworks";
        step.Remove("answered");
        foreach (var (input, time) in new[] { ("deadline", "1.00:00:00"), ("firstDelay", "00:01:00"), ("ceiling", "00:01:00") })
            step[input]!["expression"]!["value"] = time;
        launch["variables"]!.AsArray().Single(variable => (string?)variable!["id"] == "answered")!["value"] = "true";
        await definitions.ImportAsync(launch.ToJsonString(), Token);
        var first = (await definitions.FindAsync("bootstrap-first-master", cancellationToken: Token))!.Document;
        first["root"]!["activities"]!.AsArray().Single(activity => (string?)activity!["id"] == "IsDue")!["condition"]!["expression"]!["value"] = "false";
        await definitions.ImportAsync(first.ToJsonString(), Token);
    }

    /// <summary>Studio also shows the error, the number of the attempt and the time of the next one.</summary>
    private async Task CheckViewerAsync(TestServer server, string run)
    {
        using var told = await server.SendAsync(HttpMethod.Get, $"/api/runs/{run}", token: await server.TokenAsync(AccessRole.Viewer));
        var failing = JsonNode.Parse(await told.Content.ReadAsStringAsync(Token))!["steps"]!.AsArray().First(step => step!["attempts"]!.AsArray().Any(attempt => ((string)attempt!).StartsWith("Attempt 2: Node 'demo-master-1'", StringComparison.Ordinal)))!;
        await using var viewer = await Window.OpenAsync(chromium, server, AccessRole.Viewer, 2000, 1400);
        await viewer.Page.GotoAsync($"/studio/workflows/instances/{failing["instance"]}/view");
        await Window.RepeatAsync(async () =>
        {
            // Studio ignores a click on what is selected already, even if it has closed the event since.
            await viewer.Page.Locator(".mud-timeline-item").First.ClickAsync();
            await viewer.Page.Locator(".mud-timeline-item", new() { HasText = (string)failing["name"]! }).Filter(new() { HasText = "Attempt failed" }).First.ClickAsync();
            await viewer.Page.Locator(".mud-tab:text-is('Event')").DispatchEventAsync("click", options: new() { Timeout = Window.Soon });
        });
        await viewer.Page.Locator("elsa-workflow-instance-viewer", new() { HasTextRegex = new Regex(@"Attempt \d+: Node 'demo-master-1'.*Next attempt in \d") }).WaitForAsync();
        await viewer.ShootAsync("viewer-retrying");
        viewer.Errors.ShouldBeEmpty();
    }

    /// <summary>Nodes that refuse connections until the test has seen the retries.</summary>
    private sealed class ClosedNodes
    {
        private volatile bool _isOpen;

        public void Open() => _isOpen = true;

        public void Replace(IServiceCollection services)
        {
            var type = services.Last(service => service.ServiceType == typeof(INodeConnector)).ImplementationType!;
            services.AddSingleton(type);
            services.AddSingleton<INodeConnector>(provider => new Connector(this, (INodeConnector)provider.GetRequiredService(type)));
        }

        private sealed class Connector(ClosedNodes nodes, INodeConnector inner) : INodeConnector
        {
            public Task<INode> OpenAsync(NodeTarget target, CancellationToken cancellationToken = default) => nodes._isOpen
                ? inner.OpenAsync(target, cancellationToken)
                : throw new NodeException($"Node '{target.Name}' refuses the connection.", isTransient: true);
        }
    }
}
