using System.Text.RegularExpressions;
using Masterplan.Host.Access;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Masterplan.Browser;

/// <summary>Follows docs/tasks/first-workflow.md. <c>PICTURES=docs/images</c> replaces its pictures.</summary>
[Trait("Length", "long")]
public sealed class FirstWorkflowPictureTests(Chromium chromium) : BrowserTests
{
    private IWorkflowRuntime Runtime => Server.Services.GetRequiredService<IWorkflowRuntime>();

    [Fact]
    public async Task A_workflow_is_drawn_refused_without_a_cluster_published_and_run()
    {
        var input = new Dictionary<string, object?> { ["Cluster"] = "demo", ["Spec"] = "masters: {count: 1}\nworkers: {count: 1}" };
        var bootstrap = await Runtime.StartAsync(new("cluster-bootstrap") { Input = input, CorrelationId = "demo" }, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));

        await CreateAsync(page, "Safe backup");
        var check = await designer.AddAsync("Kubernetes", "Wait for control plane", 120, 180);
        var backup = await designer.AddAsync("etcd", "Back up etcd", 500, 180);
        await designer.ConnectAsync(check, "Done", backup);
        await designer.WriteAsync(check, "Deadline", "00:02:00");
        await TakeAsync(page, "steps");

        await page.Locator(".mud-toolbar button.mud-primary-text").First.ClickAsync();
        await page.GetByText("The step 'BackupEtcd1' can never get a cluster").First.WaitForAsync();
        await page.Mouse.MoveAsync(600, 550);
        await TakeAsync(page, "refused");
        await page.Locator(".mud-snackbar").First.WaitForAsync(new() { State = WaitForSelectorState.Detached });

        await AddInputAsync(page, "Cluster");
        await designer.PublishAsync();
        (await Runtime.WaitAsync(bootstrap, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        var run = await RunAsync(page, "demo");
        (await Runtime.WaitAsync(run, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);

        await page.GotoAsync($"/studio/workflows/instances/{run}/view");
        await page.WaitForSelectorAsync($"main[data-placed] .x6-node[data-cell-id='{backup}'] .mud-badge");
        await TakeAsync(page, "run");
        window.Errors.ShouldBeEmpty();
    }

    private static async Task CreateAsync(IPage page, string name)
    {
        await page.GotoAsync("/studio/workflows/definitions");
        await page.WaitForSelectorAsync("td:has-text('bootstrap')");
        // Studio closes its dialogs when the list has loaded.
        await Window.RepeatAsync(async () =>
        {
            if (!await page.IsVisibleAsync(".mud-dialog"))
                await page.ClickAsync("button:has-text('Create workflow')", new() { Timeout = Window.Soon });
            await FillAsync(page, "Name", name, Window.Soon);
            await page.ClickAsync(".mud-dialog-actions button:has-text('OK')", new() { Timeout = Window.Soon });
        });
        await page.WaitForSelectorAsync(".x6-graph");
        var strategy = page.Locator(".mud-input-control", new() { Has = page.Locator("label:text-is('Incident handling strategy')") });
        var option = page.Locator(".mud-popover-open .mud-list-item", new() { HasText = "Continue with incidents" });
        await Window.RepeatAsync(async () =>
        {
            if (!await option.IsVisibleAsync())
                await strategy.ClickAsync(new() { Timeout = Window.Soon });
            await option.ClickAsync(new() { Timeout = Window.Soon });
        });
    }

    private static async Task AddInputAsync(IPage page, string name)
    {
        await page.Locator(".mud-tab", new() { HasText = "Input/Output" }).DispatchEventAsync("click");
        await page.ClickAsync("button:has-text('Add input')");
        // The dialog is shown before its types have loaded, and then proposes a name in place of the typed one.
        await Assertions.Expect(Field(page, "Name").Locator("input")).Not.ToBeEmptyAsync(new() { Timeout = Window.Patience });
        await FillAsync(page, "Name", name);
        await FillAsync(page, "Display name", name);
        await Field(page, "Type").ClickAsync();
        await page.Locator(".mud-popover-open [role=option]", new() { HasTextRegex = new Regex(@"^\s*String\s*$") }).ClickAsync();
        await page.Locator(".mud-popover-open").WaitForAsync(new() { State = WaitForSelectorState.Detached });
        await TakeAsync(page, "input");
        await page.ClickAsync(".mud-dialog-actions button:has-text('OK')");
        await page.Locator(".mud-dialog").WaitForAsync(new() { State = WaitForSelectorState.Detached });
    }

    private static async Task<string> RunAsync(IPage page, string cluster)
    {
        await page.ClickAsync(".mud-toolbar button.mud-success-text");
        await page.FillAsync("dialog [name=Cluster]", cluster);
        var answer = await page.RunAndWaitForResponseAsync(
            () => page.ClickAsync("dialog button[value=run]"), response => response.Url.EndsWith("/execute", StringComparison.Ordinal));
        return (await answer.HeaderValueAsync("x-elsa-workflow-instance-id")).ShouldNotBeNull();
    }

    private static ILocator Field(IPage page, string label) =>
        page.Locator(".mud-dialog .mud-input-control").Filter(new() { Has = page.Locator($"label:text-is('{label}')") });

    private static async Task FillAsync(IPage page, string label, string value, float timeout = Window.Patience)
    {
        var field = Field(page, label).Locator("input");
        await field.FillAsync(value, new() { Timeout = timeout });
        await field.PressAsync("Tab", new() { Timeout = timeout });
    }

    private static async Task TakeAsync(IPage page, string name)
    {
        if (Environment.GetEnvironmentVariable("PICTURES") is { Length: > 0 } folder)
            await page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"first-workflow-{name}.png") });
    }
}
