using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Browser;

/// <summary>Follows docs/tasks/draw-operations.md with the mouse. <c>PICTURES=docs/images</c> replaces its picture.</summary>
[Trait("Length", "long")]
public sealed class AddWorkerPictureTests(Chromium chromium) : BrowserTests
{
    private const string Kit = "A kit for clusters";

    [Fact]
    public async Task A_workflow_that_adds_a_worker_is_drawn_on_an_empty_canvas()
    {
        var runtime = Server.Services.GetRequiredService<IWorkflowRuntime>();
        var input = new Dictionary<string, object?> { ["Cluster"] = "demo", ["Spec"] = "masters: {count: 1}\nworkers: {count: 1}" };
        var bootstrap = await runtime.StartAsync(new("cluster-bootstrap") { Input = input, CorrelationId = "demo" }, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));

        await designer.CreateAsync("Add one worker");
        (await page.InnerTextAsync(".mud-expand-panel-header")).Trim().ShouldBe(Kit);
        await DrawAsync(designer);
        if (Environment.GetEnvironmentVariable("PICTURES") is { Length: > 0 } folder)
            await page.ScreenshotAsync(new() { Path = Path.Combine(folder, "add-one-worker.png") });
        await designer.PublishAsync();

        (await runtime.WaitAsync(bootstrap, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        await page.GotoAsync("/clusters/demo");
        await page.ClickAsync("summary:has-text('Workflows')");
        await page.ClickAsync(".menu a:text-is('Add one worker')");
        await page.ClickAsync("text=Show what will happen");
        (await page.InnerTextAsync("main")).ShouldContain("demo-worker-2");
        await page.ClickAsync("button:text-is('Start')");
        await page.WaitForSelectorAsync("#head .state:has-text('succeeded')");

        var worker = await Server.Services.GetRequiredService<ClusterRegistry>().NodeAsync("demo", "demo-worker-2", Token);
        worker.ConfiguredAt.ShouldNotBeNull();
        window.Errors.ShouldBeEmpty();
    }

    private static async Task DrawAsync(Designer designer)
    {
        var loop = await designer.AddAsync(Kit, "For each node", 600, 100);
        var plan = await designer.AddAsync(Kit, "Plan cluster", 60, 60);
        var check = await designer.AddAsync(Kit, "Check cloud", 330, 60);
        await designer.ConnectAsync(plan, "Done", check);
        await designer.ConnectAsync(check, "Done", loop);
        await designer.WriteAsync(plan, "More workers", "1");
        await designer.CheckAsync(loop, "New nodes");

        await designer.CreateBodyAsync(loop);
        var launch = await designer.AddAsync(Kit, "Launch node", 60, 60);
        var issue = await designer.AddAsync(Kit, "Issue certificates", 330, 60);
        var configure = await designer.AddAsync(Kit, "Configure node", 620, 60);
        await designer.ConnectAsync(launch, "Done", issue);
        await designer.ConnectAsync(issue, "Done", configure);
    }
}
