using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Browser;

public sealed class UpdateTests(Chromium chromium) : BrowserTests
{
    private const string Asking = """
        {"definitionId":"ask","root":{"id":"Ask","type":"Masterplan.WaitForApproval","version":1,
          "cluster":{"typeName":"String","expression":{"type":"Literal","value":"demo"}},
          "subject":{"typeName":"String","expression":{"type":"Literal","value":"Upgrade demo"}}}}
        """;

    private IWorkflowRuntime Runtime => Server.Services.GetRequiredService<IWorkflowRuntime>();

    [Fact]
    public async Task Approvals_come_and_go_while_a_reason_is_typed()
    {
        await Server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("demo", "", Token);
        await Definitions.ImportAsync(Asking, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Operator);
        var page = window.Page;
        await page.GotoAsync("/approvals");

        var mine = await Runtime.StartAsync(new("ask"), Token);
        await page.FillAsync($".approval:has([href='/runs/{mine}']) [name=reason]", "Half a thou");
        var other = await Runtime.StartAsync(new("ask"), Token);
        await page.WaitForSelectorAsync($".approval [href='/runs/{other}']");
        await window.ShootAsync("approvals");
        await Runtime.CancelAsync(other, Token);
        await page.WaitForSelectorAsync($"#closed [href='/runs/{other}']");

        (await page.Locator(".approval").CountAsync()).ShouldBe(1);
        (await page.EvaluateAsync<string>("document.activeElement.value")).ShouldBe("Half a thou");
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_list_for_admins_gains_a_row_and_keeps_the_new_key_and_the_typed_name()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        var page = window.Page;
        await page.GotoAsync("/admin/keys");
        await page.FillAsync("[name=name]", "first");
        await page.ClickAsync("main button.primary");
        var key = await page.InnerTextAsync("#shown-once");
        await page.FillAsync("[name=name]", "thi");

        await page.EvaluateAsync("fetch('/admin/keys', { method: 'POST', body: new URLSearchParams('name=second&role=Viewer') })");

        await page.WaitForSelectorAsync("#row-second");
        (await page.InnerTextAsync("#shown-once"), await page.InputValueAsync("[name=name]")).ShouldBe((key, "thi"));
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task An_applied_cluster_shows_its_usage_folds_its_passed_tests_and_lists_the_run_once()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1280, 900);
        var page = window.Page;
        await page.GotoAsync("/clusters/new");
        await page.FillAsync("[name=name]", "demo");
        await page.ClickAsync(".presets >> text=Trial");
        await page.WaitForSelectorAsync(".presets [aria-current]:has-text('Trial')");
        (await page.InputValueAsync("[name=name]")).ShouldBe("demo");
        await StartAsync(window);
        await page.GotoAsync("/clusters/demo");
        await page.ClickAsync("#spec a:has-text('Apply spec')");
        await page.WaitForURLAsync("**/apply");
        await page.FillAsync("[data-path='workers.count']", "2");
        await StartAsync(window);

        await page.GotoAsync("/runs?cluster=demo");
        var runs = await page.Locator("#runs .lead").AllInnerTextsAsync();
        runs.Where(run => run is "Apply spec" or "Bootstrap cluster" or "Add workers").ShouldBe(["Apply spec", "Bootstrap cluster"]);

        await page.GotoAsync("/clusters/demo");
        await page.WaitForSelectorAsync(@"[aria-label=Masters] td[data-label=Memory]:text-matches('^\\d+%$')");
        await page.WaitForSelectorAsync("#passed-tests > summary:has-text('tests passed')");
        (await page.Locator("#traffic dd .good:visible").CountAsync()).ShouldBe(0);
        await window.ShootAsync("cluster-usage");
        await page.ClickAsync("#passed-tests > summary");
        (await page.Locator("#traffic dd .good:visible").CountAsync()).ShouldBeGreaterThan(1);
        window.Errors.ShouldBeEmpty();
    }

    private static async Task StartAsync(Window window)
    {
        await window.Page.ClickAsync("text=Show what will happen");
        await window.Page.ClickAsync("button[name=start]");
        await window.Page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
    }
}
