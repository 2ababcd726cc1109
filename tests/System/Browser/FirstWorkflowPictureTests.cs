using Masterplan.Operations.Access;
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
    public async Task A_workflow_is_drawn_published_and_run_from_Studio_and_from_the_page_of_a_cluster()
    {
        var input = new Dictionary<string, object?> { ["Cluster"] = "demo", ["Spec"] = "masters: {count: 1}\nworkers: {count: 1}" };
        var bootstrap = await Runtime.StartAsync(new("cluster-bootstrap") { Input = input, CorrelationId = "demo" }, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));

        await designer.CreateAsync("Safe backup");
        var check = await designer.AddAsync("Actions", "Wait for control plane", 120, 180);
        var backup = await designer.AddAsync("Actions", "Back up etcd", 500, 180);
        await designer.ConnectAsync(check, "Done", backup);
        await designer.WriteAsync(check, "Deadline", "00:02:00");
        await TakeAsync(page, "steps");

        await designer.PublishAsync();
        (await Runtime.WaitAsync(bootstrap, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        var run = await RunAsync(page, "demo");
        (await Runtime.WaitAsync(run, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);

        await page.GotoAsync($"/studio/workflows/instances/{run}/view");
        await page.WaitForSelectorAsync($"main[data-placed] .x6-node[data-cell-id='{backup}'] .mud-badge");
        await RunAsActionAsync(page, "Safe backup");
        await TakeAsync(page, "run");
        window.Errors.ShouldBeEmpty();
    }

    private static async Task RunAsActionAsync(IPage page, string workflow)
    {
        await page.GotoAsync("/clusters/demo");
        await page.ClickAsync("summary:has-text('Workflows')");
        await page.ClickAsync($".menu a:text-is('{workflow}')");
        await page.ClickAsync("text=Show what will happen");
        await page.ClickAsync("button:text-is('Start')");
        await page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
    }

    private static async Task<string> RunAsync(IPage page, string cluster)
    {
        await page.ClickAsync(".mud-toolbar button.mud-success-text");
        await page.FillAsync("dialog [name=Cluster]", cluster);
        await page.ClickAsync("dialog button[value=run]");
        (await page.InnerTextAsync("dialog:has-text('Start this plan?') pre")).ShouldContain(cluster);
        await page.ScreenshotAsync(new() { Path = Tests.Support.Repository.PathOf("artifacts", "screenshots", "designer-plan.png") });
        var answer = await page.RunAndWaitForResponseAsync(
            () => page.ClickAsync("dialog button[value=start]"), response => response.Url.Contains("/execute", StringComparison.Ordinal));
        return (await answer.HeaderValueAsync("x-elsa-workflow-instance-id")).ShouldNotBeNull();
    }

    private static async Task TakeAsync(IPage page, string name)
    {
        if (Environment.GetEnvironmentVariable("PICTURES") is { Length: > 0 } folder)
            await page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"first-workflow-{name}.png") });
    }
}
