using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Operations.Runs.Webhooks;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Masterplan.Browser;

/// <summary>Ordinary tasks, from an empty canvas to the end of their run.</summary>
[Trait("Length", "long")]
public sealed partial class TaskTests(Chromium chromium) : BrowserTests
{
    private const string Succeeded = "#head .state:has-text('succeeded')";
    private const string Patch = "v1.36.9";

    private const string Report = "({ full: variables.Results.filter(one => parseInt(one.output) > 80).map(one => one.node), "
        + "down: variables.Results.filter(one => !one.succeeded).map(one => one.node) })";

    private const string Disks = """
        results:
        - {step: RunCommand1, node: worker-1, error: unreachable}
        - {step: RunCommand1, node: worker-2, output: "41%"}
        - {step: RunCommand1, node: worker-3, output: "93%"}
        """;

    [Fact]
    public async Task Nightly_report_of_four_steps_and_one_script_names_the_full_worker_while_another_is_down()
    {
        await BootstrapAsync("demo", workers: 3);
        await using var chat = await Receiver.StartAsync();
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.CreateAsync("Disks");
        await designer.DeclareAsync("Results");

        var cron = await designer.AddAsync("Scheduling", "Cron", 40, 60);
        var loop = await designer.AddAsync("A kit for clusters", "For each node", 300, 60);
        var send = await designer.AddAsync("HTTP", "HTTP Request (flow)", 400, 260);
        await designer.ConnectAsync(cron, "Done", loop);
        await designer.ConnectAsync(loop, "Done", send);
        await designer.WriteAsync(cron, "Cron Expression", "0 2 * * *");
        await designer.ChooseAsync(loop, "Cluster", "demo");
        await designer.CheckAsync(loop, "Only read");
        await designer.CheckAsync(loop, "Continue past failed nodes");
        await designer.BindAsync(loop, "Results", "Results");
        await AddressAsync(designer, send, chat);
        await designer.ScriptAsync(send, "Content", Report);
        await window.ShootAsync("task-report");
        await designer.CreateBodyAsync(loop);
        var measure = await designer.AddAsync("Actions", "Run command", 200, 120);
        await designer.WriteAsync(measure, "Command", "df --output=pcent / | tail -n 1");
        await designer.LeaveAsync(loop);
        await designer.PublishAsync();

        await OpenFormAsync(page, "demo", "Disks");
        await page.GetByLabel("Mocks").FillAsync(Disks);
        await page.ClickAsync("text=Show what will happen");
        await page.ClickAsync("button:text-is('Start')");

        await page.WaitForSelectorAsync($"{Succeeded}, #head .state:has-text('suspended')");
        await window.ShootAsync("task-report-run");
        chat.HasMore.ShouldBeTrue(await page.InnerTextAsync("main"));
        (await chat.NextAsync()).Body.ToJsonString().ShouldBe("""{"full":["demo-worker-3"],"down":["demo-worker-1"]}""");
        chat.HasMore.ShouldBeFalse();
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Staged_upgrade_needs_no_script_and_reaches_production_only_after_the_approval()
    {
        await Task.WhenAll(BootstrapAsync("staging", workers: 1), BootstrapAsync("prod", workers: 1));
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.CreateAsync("Stages");

        var first = await designer.AddAsync("Actions", "Run operation", 80, 60);
        var check = await designer.AddAsync("Actions", "Check health", 480, 60);
        var ask = await designer.AddAsync("Actions", "Wait for approval", 80, 240);
        var second = await designer.AddAsync("Actions", "Run operation", 480, 240);
        await designer.ConnectAsync(first, "Succeeded", check);
        await designer.ConnectAsync(check, "Healthy", ask);
        await designer.ConnectAsync(ask, "Approved", second);
        await designer.ChooseAsync(check, "Cluster", "staging");
        await designer.ChooseAsync(ask, "Cluster", "prod");
        await designer.WriteAsync(ask, "Subject", "Upgrade production");
        foreach (var (step, cluster) in new[] { (first, "staging"), (second, "prod") })
        {
            await designer.ChooseAsync(step, "Cluster", cluster);
            await designer.ChooseAsync(step, "Operation", "cluster-upgrade");
            await page.FillAsync(".operation-inputs [name=version]", Patch);
        }

        await designer.PublishAsync();
        (await designer.CloseNoticeAsync()).ShouldContain("The run stops if the step 'Wait for approval' ends with 'Rejected'");
        await window.ShootAsync("task-stages");
        await OpenFormAsync(page, "staging", "Stages");
        await page.ClickAsync("text=Show what will happen");
        await page.ClickAsync("button:text-is('Start')");
        await page.WaitForSelectorAsync("button:text-is('Approve')");
        var run = page.Url;
        (await VersionAsync("staging")).ShouldBe(Patch);
        (await VersionAsync("prod")).ShouldNotBe(Patch);

        await page.ClickAsync("button:text-is('Approve')");
        await page.GotoAsync(run);
        await page.WaitForSelectorAsync(Succeeded);
        (await VersionAsync("prod")).ShouldBe(Patch);
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Typo_is_corrected_and_the_run_continues_without_repeating_its_first_step()
    {
        await BootstrapAsync("demo", workers: 1);
        await using var chat = await Receiver.StartAsync();
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        var id = await designer.CreateAsync("Typo");

        var send = await designer.AddAsync("HTTP", "HTTP Request (flow)", 40, 100);
        var command = await designer.AddAsync("Actions", "Run command", 540, 100);
        await designer.ConnectAsync(send, "Done", command);
        await AddressAsync(designer, send, chat);
        await designer.WriteAsync(send, "Content", """{"event": "begun"}""");
        await designer.WriteAsync(command, "Node", "demo-wroker-1");
        await designer.WriteAsync(command, "Command", "uptime");
        await designer.PublishAsync();
        await OpenFormAsync(page, "demo", "Typo");
        await page.ClickAsync("text=Show what will happen");
        await page.ClickAsync("button:text-is('Start')");
        await page.WaitForSelectorAsync("#head .state:has-text('suspended')");
        var run = page.Url;

        await designer.OpenAsync(id);
        await designer.WriteAsync(command, "Node", "demo-worker-1");
        await designer.PublishAsync();
        await page.GotoAsync(run);
        await window.ShootAsync("task-typo");
        await page.ClickAsync("#do-retry-latest button.primary");

        await page.WaitForSelectorAsync(Succeeded);
        (await chat.NextAsync()).Event.ShouldBe("begun");
        chat.HasMore.ShouldBeFalse();
        window.Errors.ShouldBeEmpty();
    }

    private static async Task AddressAsync(Designer designer, string request, Receiver receiver)
    {
        await designer.WriteAsync(request, "Url", receiver.Url);
        await designer.ChooseAsync(request, "Method", "POST");
    }

    private static async Task OpenFormAsync(IPage page, string cluster, string workflow)
    {
        await page.GotoAsync($"/clusters/{cluster}");
        await page.ClickAsync("summary:has-text('Workflows')");
        await page.ClickAsync($".menu a:text-is('{workflow}')");
    }

    private async Task<string> VersionAsync(string cluster) =>
        (await Server.Services.GetRequiredService<ClusterRegistry>().FindAsync(cluster, Token))!.Version;

    private async Task BootstrapAsync(string cluster, int workers)
    {
        var runtime = Server.Services.GetRequiredService<IWorkflowRuntime>();
        var input = new Dictionary<string, object?> { ["Cluster"] = cluster, ["Spec"] = $"masters: {{count: 1}}\nworkers: {{count: {workers}}}" };
        var run = await runtime.StartAsync(new("cluster-bootstrap") { Input = input, CorrelationId = cluster }, Token);
        (await runtime.WaitAsync(run, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }
}
