using System.Text.Json.Nodes;
using Masterplan.Operations.Access;
using Microsoft.Playwright;

namespace Masterplan.Browser;

[Trait("Length", "long")]
public sealed class FirstMinutesTests(Chromium chromium) : BrowserTests
{
    private const string Calling = """
        {"definitionId": "calling", "name": "Calling", "root": {"id": "Flow", "type": "Elsa.Flowchart", "activities": [
         {"id": "Call", "type": "Elsa.ExecuteWorkflow",
          "workflowDefinitionId": {"typeName": "String", "expression": {"type": "Literal", "value": "answer"}},
          "waitForCompletion": {"typeName": "Boolean", "expression": {"type": "Literal", "value": true}}}]}}
        """;

    private const string Answer = """
        {"definitionId": "answer", "name": "Answer", "root": {"id": "Flow", "type": "Elsa.Flowchart", "activities": [
         {"id": "Script", "type": "Elsa.RunJavaScript", "script": {"typeName": "String", "expression": {"type": "Literal", "value": "42"}}}]}}
        """;

    private const string OpenItems = """
        [...document.querySelectorAll('.mud-panel-expanded [draggable=true]')]
          .sort((one, other) => one.getBoundingClientRect().top - other.getBoundingClientRect().top).map(item => item.textContent.trim())
        """;

    [Fact]
    public async Task Kit_is_open_in_order_the_search_knows_everyday_words_and_a_test_shows_its_output_first()
    {
        await Definitions.ImportAsync(Answer, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.OpenAsync("answer");

        await page.WaitForSelectorAsync(".mud-panel-expanded [draggable=true]");
        (await page.EvaluateAsync<string[]>(OpenItems)).Take(4).ShouldBe(["Plan cluster", "Check cloud", "Create security group", "For each node"]);

        await designer.SelectAsync("Script");
        await page.ClickAsync($"{Designer.Pane} .mud-tab:has-text('Test')");
        await page.ClickAsync($"{Designer.Pane} button:has-text('Start')");
        await Assertions.Expect(page.Locator("[data-result=Output] :text('42')")).ToBeInViewportAsync(new() { Timeout = Window.Patience });
        await window.ShootAsync("first-minutes");

        foreach (var (word, step) in new[] { ("schedule", "Cron"), ("webhook", "HTTP Endpoint") })
        {
            await page.FillAsync("input[placeholder=Search]", word);
            await page.WaitForSelectorAsync($"[draggable=true]:has-text('{step}')");
        }

        await designer.TurnToAsync("cluster-bootstrap");
        await page.WaitForFunctionAsync("new Set([...document.querySelectorAll('.activity-icon path')].map(path => path.getAttribute('d'))).size > 3");
        await window.ShootAsync("icons");
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Double_click_on_a_phase_of_a_run_opens_its_child_run()
    {
        await Definitions.ImportAsync(Answer, Token);
        await Definitions.ImportAsync(Calling, Token);
        using var started = await Server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions/calling/execute", "{}", await Server.TokenAsync(AccessRole.Admin));
        var run = JsonNode.Parse(await started.Content.ReadAsStringAsync(Token))!["workflowState"]!["id"];
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Viewer, 1440, 900);
        var designer = new Designer(window);
        await window.Page.GotoAsync($"/studio/workflows/instances/{run}/view");
        await window.Page.WaitForSelectorAsync("main[data-placed] .x6-node");

        await designer.Node("Call").Locator(".activity-label").DblClickAsync();

        await window.Page.WaitForURLAsync(address => !address.Contains($"{run}", StringComparison.Ordinal), new() { WaitUntil = WaitUntilState.Commit });
        await designer.Node("Script").WaitForAsync();
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Back_from_a_plan_restores_the_name_and_the_fields()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var page = window.Page;
        await page.GotoAsync("/clusters/new");
        await page.FillAsync("[name=name]", "web");
        await page.SelectOptionAsync("[data-path=zone]", "de-fra-1");
        await page.ClickAsync("main button.primary");
        await page.WaitForSelectorAsync("button[name=start]");

        await page.GoBackAsync();

        await Assertions.Expect(page.Locator("[name=name]")).ToHaveValueAsync("web");
        await Assertions.Expect(page.Locator("[data-path=zone]")).ToHaveValueAsync("de-fra-1");
        await page.FillAsync("[data-path='workers.count']", "2");
        (await page.InputValueAsync("textarea[name=spec]")).ShouldMatch("(?s)zone: de-fra-1.*count: 2");
    }
}
