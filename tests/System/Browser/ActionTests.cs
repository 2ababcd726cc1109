using Masterplan.Operations.Access;
using Microsoft.Playwright;

namespace Masterplan.Browser;

/// <summary>What the command line does, done in the browser.</summary>
public sealed class ActionTests(Chromium chromium) : BrowserTests
{
    private const string Written = """
        zone: de-fra-1
        masters:
          count: 1
        addOns:
          volumes: false
        workerPools:
          - name: batch
            instanceType: standard.huge
            labels:
              spot: "true"

        """;

    [Fact]
    public async Task A_cluster_is_created_grown_and_deleted_with_a_plan_before_each_step()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1280, 900);
        var page = window.Page;
        await page.ClickAsync("text=New cluster");
        await page.FillAsync("[name=name]", "web");
        await page.FillAsync("[name=spec]", "masters: { count: 2 }");
        await page.ClickAsync("text=Show what will happen");
        (await page.InnerTextAsync("[role=alert]")).ShouldContain("masters.count");
        await page.FillAsync("[name=spec]", "masters: { count: 1 }\nworkers: { count: 1 }\naddOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }\n");
        await StartAsync(window, "web-master-1, web-worker-1", "Create the cluster");

        await page.GotoAsync("/clusters/new");
        await page.FillAsync("[name=name]", "web");
        await page.ClickAsync("text=Show what will happen");
        (await page.InnerTextAsync("[role=alert]")).ShouldContain("Cluster 'web' exists.");

        await GrowAndShrinkAsync(window);

        await ActAsync(window, "Upgrade");
        (await page.Locator("option").AllInnerTextsAsync()).ShouldContain("v1.37.1");
        await page.ClickAsync("text=Cancel");

        await ActAsync(window, "Tear down");
        await page.FillAsync("[name=typedName]", "wrong");
        await page.ClickAsync("text=Show what will happen");
        (await page.InnerTextAsync("[role=alert]")).ShouldContain("Type the cluster's name, web.");
        await page.FillAsync("[name=typedName]", "web");
        await StartAsync(window, "This cannot be undone", "Accept the losses and start");
        await page.GotoAsync("/");
        await page.WaitForSelectorAsync("text=There is no cluster yet");
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task The_fields_of_a_spec_write_its_yaml_and_never_overwrite_what_was_typed_there()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1280, 900);
        var page = window.Page;
        await page.GotoAsync("/clusters/new");
        await page.FillAsync("[name=name]", "web");
        await page.SelectOptionAsync("[data-path=zone]", "de-fra-1");
        await page.SelectOptionAsync("[data-path='masters.count']", "1");
        await page.UncheckAsync("[data-path='addOns.volumes']");
        await page.ClickAsync("text=Add a worker pool");
        await page.ClickAsync("text=Add a worker pool");
        await page.ClickAsync("[data-pool]:first-child >> text=Remove pool");
        await page.FillAsync("[data-pool] [data-path=name]", "batch");
        await page.SelectOptionAsync("[data-pool] [data-path=instanceType]", "standard.huge");
        await page.ClickAsync("[data-pool] summary");
        await page.FillAsync("[data-pool] [data-path=labels]", "spot=true");
        (await page.InputValueAsync("[name=spec]")).ShouldBe(Written);

        await page.FillAsync("[name=spec]", "# Mine");
        (await page.IsDisabledAsync("[data-path=zone]")).ShouldBeTrue();
        await page.ClickAsync("text=Discard my edits of the YAML");
        await page.ClickAsync("text=Show what will happen");
        (await page.InnerTextAsync(".plan")).ShouldContain("web-batch-1");

        await page.ClickAsync("button:text-is('Back')");
        await page.WaitForSelectorAsync("[data-pool]");
        await page.WaitForLoadStateAsync();
        await page.FillAsync("[data-pool] [data-path=count]", "4");
        (await page.InputValueAsync("[name=spec]")).ShouldBe(Written + "    count: 4\n");
        window.Errors.ShouldBeEmpty();
    }

    private static async Task GrowAndShrinkAsync(Window window)
    {
        await ActAsync(window, "Workers");
        await window.Page.FillAsync("[name=workers]", "2");
        await StartAsync(window, "1 worker is created and joins the cluster", "Start");
        await ActAsync(window, "Remove worker");
        await window.Page.SelectOptionAsync("[name=nodes]", "web-worker-1");
        await StartAsync(window, "web-worker-1 is drained and deleted", "Accept the losses and start");
    }

    /// <summary>Opens the cluster's action once no other run keeps it from starting.</summary>
    private static async Task ActAsync(Window window, string label)
    {
        await window.Page.GotoAsync("/");
        await window.Page.ClickAsync("#cluster-web a:text-is('web')");
        await window.Page.WaitForURLAsync("**/clusters/web");
        await window.Page.ClickAsync($".menu:has(a:text-is('{label}')) > summary");
        await window.Page.ClickAsync($"[aria-label='Actions for web'] a:text-is('{label}')");
        await window.Page.WaitForSelectorAsync("form.action");
    }

    private static async Task StartAsync(Window window, string plan, string button)
    {
        await window.Page.ClickAsync("text=Show what will happen");
        (await window.Page.InnerTextAsync(".plan")).ShouldContain(plan);
        await window.ShootAsync($"plan-{button.Split(' ')[0]}");
        await window.Page.ClickAsync($"button:has-text('{button}')");
        await window.Page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
    }
}

/// <summary>Takes the pictures of the README and the console. <c>PICTURES=docs/images</c> replaces them.</summary>
[Trait("Length", "long")]
public sealed class PictureTests(Chromium chromium) : BrowserTests
{
    [Fact]
    public async Task Cluster_and_designer_are_shown_as_they_are()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1400, 860);
        var page = window.Page;
        foreach (var cluster in new[] { "demo", "shop" })
        {
            await page.GotoAsync("/clusters/new");
            await page.FillAsync("[name=name]", cluster);
            await StartAsync(page);
            await page.GotoAsync($"/clusters/{cluster}/backup");
            await StartAsync(page);
        }

        await page.GotoAsync("/clusters/demo");
        await page.WaitForSelectorAsync("#head .state:has-text('Healthy')");
        await page.WaitForSelectorAsync("text=no OS update is waiting");
        await TakeAsync(window, "cluster");
        await page.GotoAsync("/clusters/shop/upgrade");
        await StartAsync(page);
        await TakeAsync(window, "run");
        await page.GotoAsync("/timeline");
        await TakeAsync(window, "timeline");

        await new Designer(window).OpenAsync("cluster-bootstrap");
        await TakeAsync(window, "designer");
        await new Designer(window).OpenAsync("node-upgrade");
        await TakeAsync(window, "node-upgrade");
        await new Designer(window).CreateAsync("Drain on alert", template: "alert-drain");
        await TakeAsync(window, "runbook");
    }

    private static async Task StartAsync(IPage page)
    {
        await page.ClickAsync("text=Show what will happen");
        await page.ClickAsync("button[name=start]");
        await page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
    }

    private static async Task TakeAsync(Window window, string name)
    {
        await window.ShootAsync($"readme-{name}");
        if (Environment.GetEnvironmentVariable("PICTURES") is { Length: > 0 } folder)
            await window.Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{name}.png") });
    }
}
