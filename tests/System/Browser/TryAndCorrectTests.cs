using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Masterplan.Browser;

public sealed class TryAndCorrectTests(Chromium chromium) : BrowserTests
{
    private const string Rest = """
        {"definitionId": "rest", "name": "Rest a node", "options": {"incidentStrategyType": "ContinueWithIncidentsStrategy"},
         "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Worker", "type": "String"}],
         "root": {"id": "Flow", "type": "Elsa.Flowchart", "activities": [
          {"id": "List", "name": "List", "type": "Masterplan.ListNodes", "metadata": {"designer": {"position": {"x": 0, "y": 0}}}},
          {"id": "Count", "type": "Elsa.RunJavaScript", "metadata": {"designer": {"position": {"x": 260, "y": 0}}},
           "script": {"typeName": "String", "expression": {"type": "Literal", "value": "return 4710 + getOutputFrom('List', 'Nodes').length"}}},
          {"id": "Cordon", "type": "Masterplan.CordonNode", "metadata": {"designer": {"position": {"x": 520, "y": 0}}},
           "node": {"typeName": "String", "expression": {"type": "Literal", "value": "${input:Worker}"}}}],
          "connections": [{"source": {"activity": "List", "port": "Done"}, "target": {"activity": "Count", "port": "In"}},
           {"source": {"activity": "Count", "port": "Done"}, "target": {"activity": "Cordon", "port": "In"}}]}}
        """;

    [Fact]
    public async Task A_mistyped_node_is_corrected_on_the_page_of_its_run_and_the_ended_run_fills_the_form_again()
    {
        await PrepareAsync();
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Operator, 1280, 900);
        var page = window.Page;
        await page.GotoAsync("/clusters/demo/workflows/rest");
        (await page.EvalOnSelectorAsync<string[]>("[name=Worker]", "field => [...field.list.options].map(one => one.value)")).ShouldContain("demo-worker-1");
        await page.FillAsync("[name=Worker]", "demo-wroker-1");
        await page.ClickAsync("text=Show what will happen");
        (await page.InnerTextAsync(".plan")).ShouldContain("Node 'demo-wroker-1': It does not exist.");
        await window.ShootAsync("own-plan");
        await page.ClickAsync("button:text-is('Start')");

        await page.WaitForSelectorAsync(".failure :text(\"comes from the run's input 'Worker'\")");
        await page.ClickAsync("summary:text('Correct inputs')");
        await page.FillAsync("#ask-correct [name=Worker]", "demo-worker-1");
        await window.ShootAsync("correct-input");
        await page.ClickAsync("#ask-correct button");
        await page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
        await window.ShootAsync("corrected-run");

        await page.ClickAsync("text=Run again");
        (await page.InputValueAsync("[name=Worker]")).ShouldBe("demo-worker-1");
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_tab_Test_shows_outputs_errors_and_plans()
    {
        await PrepareAsync();
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.OpenAsync("rest");

        await TestAsync(window, "Count");
        await ShowsAsync(window, "lacks the output 'Nodes' of the step 'List'", "test-error");
        await TestAsync(window, "List");
        await ShowsAsync(window, "certificatesExpireAt", "test-outputs");
        await TestAsync(window, "Count");
        await ShowsAsync(window, "4711", "test-script");
        (await page.InnerTextAsync(Designer.Pane)).ShouldNotContain("lacks the output");

        await TestAsync(window, "Cordon");
        await page.FillAsync("dialog [name=Worker]", "worker-1");
        await page.ClickAsync("dialog button[value=run]");
        await ShowsAsync(window, "This is the step's plan", "test-plan");

        // The new step is only in a draft, which Studio is still saving.
        var added = await designer.AddAsync("Actions", "Get objects", 300, 40);
        await designer.WriteAsync(added, "Kind", "namespaces");
        await TestAsync(window, added);
        await ShowsAsync(window, "kube-system", "test-new-step");
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_new_step_has_a_readable_name_marked_inputs_and_folded_retries()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        var id = await designer.CreateAsync("Readable");
        await designer.AddAsync("Actions", "Drain node", 150, 80);
        var second = await designer.AddAsync("Actions", "Drain node", 450, 80);
        await designer.WriteAsync(second, "Node", "worker-1");

        (await page.Locator("[data-required] .mud-input-label").AllTextContentsAsync()).ShouldBe(["Node"]);
        await Assertions.Expect(page.Locator($"{Designer.Pane} label:text-is('Deadline')")).ToBeHiddenAsync();
        await Assertions.Expect(page.Locator($"{Designer.Pane} .mud-checkbox:has-text('May fail')")).ToBeHiddenAsync();
        await window.ShootAsync("new-step");
        await page.RunAndWaitForRequestFinishedAsync(
            () => designer.WriteAsync(second, "Deadline", "00:42:00"), new() { Predicate = request => request.PostData?.Contains("00:42:00") == true });

        await Assertions.Expect(page.Locator(".x6-node .activity-label")).ToHaveTextAsync(["Drain node", "Drain node 2"]);
        var steps = DefinitionNodes.All((await Definitions.FindAsync(id, cancellationToken: Token))!.Document["root"]).Skip(1);
        steps.Select(DefinitionNodes.NameOf).ShouldBe(["Drain node", "Drain node 2"], ignoreOrder: true);
        window.Errors.ShouldBeEmpty();
    }

    private static async Task TestAsync(Window window, string step)
    {
        await new Designer(window).SelectAsync(step);
        await window.Page.ClickAsync($"{Designer.Pane} .mud-tab:has-text('Test')");
        await window.Page.ClickAsync($"{Designer.Pane} button:has-text('Start')");
    }

    private static async Task ShowsAsync(Window window, string text, string picture)
    {
        await window.Page.Locator($"{Designer.Pane} td", new() { HasText = text }).First.ScrollIntoViewIfNeededAsync();
        await window.ShootAsync(picture);
    }

    private async Task PrepareAsync()
    {
        const string Spec = """
            {masters: {count: 1}, workers: {count: 1}, addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}}
            """;
        var runtime = Server.Services.GetRequiredService<IWorkflowRuntime>();
        var input = new Dictionary<string, object?> { ["Cluster"] = "demo", ["Spec"] = Spec };
        var bootstrap = await runtime.StartAsync(new("cluster-bootstrap") { Input = input, CorrelationId = "demo" }, Token);
        await Definitions.ImportAsync(Rest, Token);
        (await runtime.WaitAsync(bootstrap, Token)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }
}
