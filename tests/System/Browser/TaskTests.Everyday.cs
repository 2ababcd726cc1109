using System.Net;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Operations.Runs.Webhooks;
using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Definitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Masterplan.Browser;

public sealed partial class TaskTests
{
    private const string Shop = """
        {"definitionId": "shop", "inputs": [{"name": "Cluster", "type": "String"}],
         "root": {"id": "Apply", "type": "Masterplan.ApplyObjects", "manifest": {"expression": {"type": "Literal", "value":
          "{apiVersion: apps/v1, kind: Deployment, metadata: {name: shop}, spec: {selector: {matchLabels: {app: shop}},
            template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: web, image: 'nginx:1'}]}}}}"}}}}
        """;

    private const string CollectRestarts = "variables.Restarts = (variables.Restarts ?? []).concat(getOutputFrom('GetObjects1', 'Objects')"
        + ".filter(pod => pod.status.containerStatuses[0].restartCount > 5).map(pod => variables.CurrentCluster + '/' + pod.metadata.name))";

    private const string Pods = """
        results:
        - {step: GetObjects1, objects: [{metadata: {name: calm}, status: {containerStatuses: [{restartCount: 1}]}}]}
        - {step: GetObjects1, cluster: prod, objects: [{metadata: {name: web}, status: {containerStatuses: [{restartCount: 9}]}}]}
        """;

    private IWorkflowRuntime Runtime => Server.Services.GetRequiredService<IWorkflowRuntime>();

    [Fact]
    public async Task Office_hours_need_two_schedules_and_no_script()
    {
        await BootstrapAsync("demo", workers: 1);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var designer = new Designer(window);
        var id = await designer.CreateAsync("Office hours");

        var triggers = new List<(string Cron, int Workers)>();
        foreach (var (time, workers, y) in new[] { ("0 7 * * MON-FRI", 2, 60), ("0 19 * * *", 1, 200) })
        {
            var cron = await designer.AddAsync("Scheduling", "Cron", 80, y);
            await designer.WriteAsync(cron, "Cron Expression", time);
            var size = await designer.AddAsync("Actions", "Set pool size", 450, y);
            await designer.ChooseAsync(size, "Cluster", "demo");
            await designer.WriteAsync(size, "Workers", $"{workers}");
            await designer.ConnectAsync(cron, "Done", size);
            triggers.Add((cron, workers));
        }

        await Assertions.Expect(window.Page.Locator(".x6-node .is-starting-point")).ToHaveCountAsync(2, new() { Timeout = Window.Patience });
        await window.ShootAsync("task-office-hours");
        await designer.PublishAsync();

        var published = (await Definitions.FindAsync(id, VersionOptions.Published, Token))!.Document;
        Server.Services.GetRequiredService<VersionChecks>().Warnings(published).ShouldBeEmpty();
        DefinitionNodes.All(published["root"]).Count(DefinitionNodes.IsTrigger).ShouldBe(2);
        foreach (var (cron, workers) in triggers)
        {
            await RunToSuccessAsync(new(id) { TriggerActivityId = cron });
            var plan = await Server.Services.GetRequiredService<ClusterRegistry>().PlanAsync("demo", Token);
            plan.Workers.Count.ShouldBe(workers);
        }

        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Deployment_needs_no_script_and_a_bad_image_is_rolled_back_with_its_cause()
    {
        await BootstrapAsync("demo", workers: 1);
        await Definitions.ImportAsync(Shop.ReplaceLineEndings(" "), Token);
        await RunToSuccessAsync(new("shop") { Input = new Dictionary<string, object?> { ["Cluster"] = "demo" } });
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var designer = new Designer(window);
        await designer.CreateAsync("Deploy");

        var request = await designer.AddAsync("HTTP", "HTTP Endpoint", 30, 30);
        await designer.WriteAsync(request, "Path", "shop");
        await designer.WriteAsync(request, "Request Timeout", "00:03:00");
        var read = await AddForShopAsync(designer, "Get objects", 310, 30);
        var apply = await AddImageAsync(designer, "${output:HttpEndpoint1.QueryStringData.image}", 620, 30);
        var wait = await AddForShopAsync(designer, "Wait for condition", 30, 140);
        await designer.WriteAsync(wait, "Condition", "rollout");
        await designer.WriteAsync(wait, "Deadline", "00:05:00");
        var good = await designer.AddAsync("HTTP", "HTTP Response", 450, 140);
        await designer.WriteAsync(good, "Content", "deployed");
        var back = await AddImageAsync(designer, "${output:GetObjects1.Objects.0.spec.template.spec.containers.0.image}", 30, 270);
        var bad = await designer.AddAsync("HTTP", "HTTP Response", 340, 270);
        var fail = await designer.AddAsync("Actions", "Fail run", 640, 270);
        await designer.WriteAsync(fail, "Message", "${output:WaitForCondition1.Error}");
        (string From, string Port, string To)[] lines =
        [
            (request, "Done", read), (read, "Done", apply), (apply, "Done", wait), (wait, "Met", good),
            (wait, "Not met", back), (back, "Done", bad), (bad, "Done", fail),
        ];
        foreach (var (from, port, to) in lines)
            await designer.ConnectAsync(from, port, to);
        await AnswerWithCauseAsync(window, designer, bad);
        await designer.PublishAsync();

        (await DeployAsync("nginx:2")).ShouldBe((HttpStatusCode.OK, "deployed"));
        var (status, text) = await DeployAsync("private.example.org/shop:3");
        status.ShouldBe(HttpStatusCode.InternalServerError, text);
        text.ShouldMatch("^Rolled back. .*ImagePullBackOff");
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Restart_report_reads_each_cluster_and_posts_one_summary()
    {
        await Task.WhenAll(BootstrapAsync("staging", workers: 1), BootstrapAsync("prod", workers: 1));
        await using var chat = await Receiver.StartAsync();
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.CreateAsync("Restarts");
        await designer.DeclareAsync("Restarts");

        var cron = await designer.AddAsync("Scheduling", "Cron", 40, 60);
        await designer.WriteAsync(cron, "Cron Expression", "0 6 * * *");
        var loop = await designer.AddAsync("Actions", "For each cluster", 300, 60);
        var send = await designer.AddAsync("HTTP", "HTTP Request (flow)", 400, 240);
        await designer.ConnectAsync(cron, "Done", loop);
        await designer.ConnectAsync(loop, "Done", send);
        await AddressAsync(designer, send, chat);
        await designer.WriteAsync(send, "Content", """{"restarts": ${variable:Restarts}}""");
        await designer.CreateBodyAsync(loop);
        var pods = await designer.AddAsync("Actions", "Get objects", 80, 100);
        await designer.WriteAsync(pods, "Kind", "pods");
        await designer.WriteAsync(pods, "Namespace", "*");
        var collect = await designer.AddAsync("Scripting", "Run JavaScript", 450, 100);
        await designer.ConnectAsync(pods, "Done", collect);
        await designer.SelectAsync(collect);
        await page.ClickAsync($"{Designer.Pane} .monaco-editor .view-lines");
        await page.Keyboard.InsertTextAsync(CollectRestarts);
        await window.ShootAsync("task-restarts");
        await designer.LeaveAsync(loop);
        await designer.PublishAsync();

        await OpenFormAsync(page, "staging", "Restarts");
        await page.GetByLabel("Mocks").FillAsync(Pods);
        await page.ClickAsync("text=Show what will happen");
        await page.ClickAsync("button:text-is('Start')");

        await page.WaitForSelectorAsync($"{Succeeded}, #head .state:has-text('suspended')");
        chat.HasMore.ShouldBeTrue(await page.InnerTextAsync("main"));
        (await chat.NextAsync()).Body.ToJsonString().ShouldBe("""{"restarts":["prod/web"]}""");
        chat.HasMore.ShouldBeFalse();
        window.Errors.ShouldBeEmpty();
    }

    private static async Task<string> AddForShopAsync(Designer designer, string name, int x, int y)
    {
        var step = await designer.AddAsync("Actions", name, x, y);
        await designer.WriteAsync(step, "Kind", "Deployment");
        await designer.WriteAsync(step, "Object name", "shop");
        return step;
    }

    private static async Task<string> AddImageAsync(Designer designer, string image, int x, int y)
    {
        var step = await designer.AddAsync("Actions", "Apply objects", x, y);
        await designer.WriteAsync(step, "Manifest", $$"""
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: shop}
            spec: {template: {spec: {containers: [{name: web, image: "{{image}}"}]} } }
            """);
        return step;
    }

    private static async Task AnswerWithCauseAsync(Window window, Designer designer, string response)
    {
        await designer.ChooseAsync(response, "Status Code", "500 InternalServerError");
        await designer.FillAsync(response, "Content", "Rolled back. ");
        await window.Page.ClickAsync(".input-list :text('Insert an output')");
        await window.ShootAsync("task-deploy");
        await window.Page.ClickAsync(".input-list :text('WaitForCondition1.Error')");
        await window.Page.Keyboard.PressAsync("Tab");
    }

    private async Task RunToSuccessAsync(StartRequest start)
    {
        var run = await Runtime.StartAsync(start, Token);
        (await Runtime.WaitAsync(run, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }

    private async Task<(HttpStatusCode Status, string Text)> DeployAsync(string image)
    {
        var path = $"/workflows/shop?cluster=demo&image={image}";
        using var answer = await Server.SendAsync(HttpMethod.Get, path, token: await Server.TokenAsync(AccessRole.Operator));
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync(Token));
    }
}
