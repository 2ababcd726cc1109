using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Browser;

[Trait("Length", "long")]
public sealed class RunbookTests(Chromium chromium) : BrowserTests
{
    private const string Loop = """
        {"definitionId": "loop", "name": "Loop", "root": {"id": "Flow", "type": "Elsa.Flowchart",
         "activities": [{"id": "Each", "type": "Elsa.ForEach",
          "items": {"typeName": "Object", "expression": {"type": "JavaScript", "value": "[1]"}},
          "body": {"id": "Body", "type": "Elsa.Flowchart", "activities": [
           {"id": "Say", "type": "Elsa.WriteLine",
            "text": {"typeName": "String", "expression": {"type": "JavaScript", "value": "4711"}}}]}}]}}
        """;

    [Fact]
    public async Task The_weekly_cleanup_is_drawn_from_nothing()
    {
        await Server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("demo", "", Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1600, 1100);
        var designer = new Designer(window);
        var id = await designer.CreateAsync("Sunday cleanup");

        var cron = await designer.AddAsync("Scheduling", "Cron", 100, 120);
        var loop = await designer.AddAsync("A kit for clusters", "For each node", 420, 120);
        await designer.ConnectAsync(cron, "Done", loop);
        await designer.WriteAsync(cron, "Cron Expression", "0 3 * * SUN");
        await designer.ChooseAsync(loop, "Cluster", "demo");
        await designer.CreateBodyAsync(loop);
        var command = await designer.AddAsync("Actions", "Run command", 200, 120);
        await designer.WriteAsync(command, "Command", "df -h");
        await window.ShootAsync("runbook-body");
        await designer.LeaveAsync(loop);
        await designer.PublishAsync();
        await window.Page.WaitForSelectorAsync(".save-state:has-text('Version 1 is live')");
        await window.ShootAsync("runbook-drawn");

        var published = await PublishedAsync(id);
        DefinitionNodes.IsTrigger(Step(published["root"], cron)).ShouldBeTrue();
        var body = Step(published["root"], loop)["body"];
        DefinitionNodes.Literal(Step(body, command)["command"]).ShouldBe("df -h");
        Server.Services.GetRequiredService<VersionChecks>().Warnings(published).ShouldBeEmpty();
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Each_template_becomes_a_legible_draft()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var designer = new Designer(window);
        foreach (var template in WorkflowTemplates.Read())
        {
            var name = $"{template["definitionId"]}";
            var id = await designer.CreateAsync(name, template: name);
            var draft = (await Definitions.VersionsAsync(id, Token)).ShouldHaveSingleItem();

            draft.IsPublished.ShouldBeFalse();
            JsonNode.DeepEquals(draft.Document["inputs"], template["inputs"]).ShouldBeTrue();
            await window.Page.WaitForSelectorAsync("main[data-placed]");
            await window.ShootAsync($"template-{name}");
            await designer.ShouldBeWholeAndLegibleAsync(name);
            (await designer.CoveredPortsAsync()).ShouldBeEmpty(name);
        }

        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_script_is_kept_if_its_loop_is_left_at_once()
    {
        await Definitions.ImportAsync(Loop, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.OpenAsync("loop");
        await designer.EnterAsync("Each");
        await designer.Node("Say").Locator(".activity-label").ClickAsync(new() { Force = true });
        await page.ClickAsync(".monaco-editor .view-line:has-text('4711')");
        await page.HoverAsync(Designer.Root);

        await page.Keyboard.PressAsync("End");
        await page.Keyboard.PressAsync("5");
        await page.Mouse.DownAsync();
        await page.Mouse.UpAsync();
        await designer.Node("Each").WaitForAsync();
        await designer.PublishAsync();

        var step = Step((await PublishedAsync("loop"))["root"], "Say");
        step["text"]!["expression"]!["value"]!.ToString().ShouldBe("47115");
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_field_is_kept_if_its_loop_is_left_before_the_next_save()
    {
        var literal = Loop.Replace("JavaScript\", \"value\": \"4711", "Literal\", \"value\": \"4711");
        await Definitions.ImportAsync(literal, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.OpenAsync("loop");
        await designer.EnterAsync("Each");
        await page.RunAndWaitForRequestFinishedAsync(
            () => designer.WriteAsync("Say", "Text", "saved"),
            new() { Predicate = request => request.PostData?.Contains("\"saved\"") == true });

        await designer.FillAsync("Say", "Text", "unsaved");
        await designer.LeaveAsync("Each");
        await designer.PublishAsync();

        var step = Step((await PublishedAsync("loop"))["root"], "Say");
        DefinitionNodes.Literal(step["text"]).ShouldBe("unsaved");
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task One_changed_deadline_is_one_changed_line_of_the_export()
    {
        const string Workflow = "etcd-compaction";
        var form = Server.Services.GetRequiredService<StableForm>();
        var before = form.Of(await PublishedAsync(Workflow)).Split('\n');
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        var designer = new Designer(window);
        await designer.OpenAsync(Workflow);
        await designer.WriteAsync("CompactInfra", "Deadline", "00:42:00");
        await designer.PublishAsync();

        var after = form.Of(await PublishedAsync(Workflow)).Split('\n');
        after.Except(before).ShouldHaveSingleItem().ShouldContain("00:42:00");
        after.Zip(before).Count(lines => lines.First != lines.Second).ShouldBe(1);
    }

    private static JsonObject Step(JsonNode? root, string id) =>
        DefinitionNodes.All(root).Single(step => (string?)step["id"] == id);

    private async Task<JsonObject> PublishedAsync(string id) =>
        (await Definitions.FindAsync(id, VersionOptions.Published, Token))!.Document;
}
