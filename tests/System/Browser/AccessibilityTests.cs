using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Browser;

/// <summary>Our pages against axe's rules: the Web Content Accessibility Guidelines as far as a program can check them, and what it calls good practice.</summary>
public sealed class AccessibilityTests(Chromium chromium) : BrowserTests
{
    private const string Request = """{"cluster":"demo","spec":{"masters":{"count":1},"workers":{"count":1},"addOns":{"coreDns":false,"metricsServer":false,"ingress":"none","volumes":false}}}""";

    private const string Failing = """
        {"definitionId":"failing","name":"Check the disks","options":{"incidentStrategyType":"ContinueWithIncidentsStrategy"},
         "root":{"id":"Read","type":"Elsa.WriteLine","version":1,
          "text":{"typeName":"String","expression":{"type":"JavaScript","value":"missing.disk"}}}}
        """;

    /// <summary>What breaks a rule, one line each. What Studio's elements draw is not ours.</summary>
    private const string Broken = """
        async () => (await axe.run({ exclude: [['.studio > :not(h1, .kinds)']] }, { resultTypes: ['violations'] })).violations
          .flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.html.slice(0, 160)} ${node.failureSummary.replaceAll('\n', ' ')}`))
        """;

    [Fact]
    public async Task No_page_breaks_a_rule()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        await CheckAsync(window, "/", "first");
        var run = await window.Page.EvaluateAsync<string>($"async () => (await (await fetch('/workflows/cluster-bootstrap', {{ method: 'POST', headers: {{ 'content-type': 'application/json' }}, body: '{Request}' }})).json()).run");
        await window.Page.WaitForSelectorAsync("#cluster-demo");
        await CheckAsync(window, "/clusters/demo", "building", "#history li");
        await CheckAsync(window, $"/runs/{run}", "run", "#head .state:has-text('succeeded')");
        await CheckAsync(window, "/", "built", "#cluster-demo .state:has-text('Healthy')");
        await CheckAsync(window, "/clusters/demo", "cluster", ".etcd:has-text('leader')");
        await CheckAsync(window, "/clusters/demo/nodes/demo-worker-1", "node", "[aria-label=Pods]");
        await CheckAsync(window, "/clusters/demo/nodes/demo-worker-1/logs?unit=kubelet", "logs", "samp");
        await CheckAsync(window, "/clusters/demo/undelete", "undelete");
        await CheckAsync(window, "/clusters/demo/upgrade", "upgrade", "select");
        await CheckAsync(window, "/clusters/demo/teardown", "teardown");
        await window.Page.FillAsync("[name=typedName]", "demo");
        await window.Page.ClickAsync("text=Show what will happen");
        await CheckAsync(window, null, "losses", ".plan");
        await CheckAsync(window, "/admin/users", "users", "tbody tr");
        await CheckAsync(window, "/schedules", "schedules", "tbody tr");
        await window.Page.ClickAsync("#schedule-cluster-backup button:has-text('Run now')");
        await CheckAsync(window, null, "run-now", "[name=start]");
        await CheckAsync(window, "/timeline", "timeline", ".agenda");
        await CheckAsync(window, "/runs", "runs");
        await CheckAsync(window, "/runs/none", "not-found");
        await CheckAsync(window, "/api", "api");
        await CheckAsync(window, "/audit", "audit");
        await CheckAsync(window, "/account", "account");
        await CheckAsync(window, "/studio/workflows/definitions", "definitions", "elsa-workflow-definition-list table tbody tr");
        await window.Page.Context.ClearCookiesAsync();
        await CheckAsync(window, "/login", "login");
    }

    [Fact]
    public async Task No_form_breaks_a_rule()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        await window.Page.GotoAsync("/clusters/new");
        await window.Page.FillAsync("[name=name]", "demo");
        await window.Page.ClickAsync("text=Add a worker pool");
        await CheckAsync(window, null, "new");
        await window.Page.ClickAsync("text=Show what will happen");
        await CheckAsync(window, null, "plan", ".plan");
    }

    [Fact]
    public async Task No_page_of_a_failure_or_of_many_clusters_breaks_a_rule()
    {
        var registry = Server.Services.GetRequiredService<ClusterRegistry>();
        await registry.AcceptAsync("large", "workers: {count: 237}", Token);
        for (var number = 1; number < 10; number++)
            await registry.AcceptAsync($"team-{number}", "", Token);
        await Definitions.ImportAsync(Failing, Token);
        var runtime = Server.Services.GetRequiredService<IWorkflowRuntime>();
        var run = await runtime.StartAsync(new("failing"), Token);
        await runtime.WaitAsync(run, Token);

        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        await CheckAsync(window, "/", "attention", ".findings");
        await CheckAsync(window, "/clusters/large", "large", ".squares", opensAll: false);
        await CheckAsync(window, $"/runs/{run}", "failure", ".failure");
    }

    /// <summary>Without a path, checks the page that is shown. Opens all that can be opened, except menus, which cover the page.</summary>
    private static async Task CheckAsync(Window window, string? path, string name, string selector = "main", bool opensAll = true)
    {
        if (path is not null)
            await window.Page.GotoAsync(path);
        await window.Page.WaitForSelectorAsync(selector);
        await window.Page.WaitForLoadStateAsync();
        if (opensAll)
            await window.Page.EvaluateAsync("document.querySelectorAll('main details:not(.menu, [open]) > summary').forEach(one => one.click())");
        await window.Page.EvaluateAsync(await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "axe.min.js"), Token));
        await window.OnEachScreenAsync(async width =>
        {
            var broken = await window.Page.EvaluateAsync<string[]>(Broken);
            if (broken.Length > 0 || Environment.GetEnvironmentVariable("SCREENSHOTS") == "1")
                await window.ShootAsync($"accessibility-{name}-{width}");

            broken.ShouldBeEmpty(name);
            if (await window.Page.Locator("main.studio").CountAsync() == 0)
                (await window.Page.EvaluateAsync<int>("document.documentElement.scrollWidth")).ShouldBeLessThanOrEqualTo(width, name);
        });
    }
}
