using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Masterplan.Browser;

[Trait("Length", "long")]
public sealed class EditorTests(Chromium chromium) : BrowserTests
{
    private const string Ports = """
        {"definitionId": "ports", "name": "Ports", "root": {"id": "Flow", "type": "Elsa.Flowchart", "activities": [
         {"id": "Ask", "type": "Masterplan.WaitForApproval", "metadata": {"designer": {"position": {"x": 0, "y": 0}}}},
         {"id": "Send", "type": "Elsa.FlowSendHttpRequest", "metadata": {"designer": {"position": {"x": 0, "y": 110}}},
          "expectedStatusCodes": {"typeName": "List<Int32>", "expression": {"type": "Object", "value": "[200, 404]"}}},
         {"id": "Always", "type": "Masterplan.Always", "metadata": {"designer": {"position": {"x": 0, "y": 270}}}},
         {"id": "Near", "type": "Elsa.End", "metadata": {"designer": {"position": {"x": 400, "y": 130}}}},
         {"id": "Far", "type": "Elsa.End", "metadata": {"designer": {"position": {"x": 650, "y": 300}}}}]}}
        """;

    private const string Faulty = """
        {"definitionId": "faulty", "name": "Faulty", "root": {"id": "Flow", "type": "Elsa.Flowchart", "activities": [
         {"id": "Each", "type": "Masterplan.ForEachNode",
          "cluster": {"typeName": "String", "expression": {"type": "Literal", "value": "unlisted"}},
          "body": {"id": "Body", "type": "Elsa.Flowchart", "activities": [
           {"id": "9df6290c", "name": "RunCommand1", "type": "Masterplan.RunCommand"}]}}]}}
        """;

    [Fact]
    public async Task Each_port_connects_at_the_first_drag_also_when_it_is_in_use_and_its_step_is_selected()
    {
        await Definitions.SaveAsync(References.Parse(Ports)!, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var designer = new Designer(window);
        await designer.OpenAsync("ports");
        await designer.ShouldBeWholeAndLegibleAsync("ports");
        await Assertions.Expect(window.Page.Locator("[data-outcomes]")).ToHaveCountAsync(3);

        foreach (var step in new[] { "Ask", "Send", "Always" })
        {
            await DragEachPortAsync(designer, step, "Near");
            await designer.SelectAsync(step);
            await DragEachPortAsync(designer, step, "Far");
        }

        await window.ShootAsync("ports");
        (await designer.CoveredPortsAsync()).ShouldBeEmpty();
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Pane_shows_five_inputs_and_the_toolbar_stays_when_the_pane_grows()
    {
        await Definitions.SaveAsync(References.Parse(Ports)!, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.OpenAsync("ports");
        await designer.SelectAsync("Send");
        var fifth = page.Locator($"{Designer.Pane} .mud-input-label").Nth(4);
        await Assertions.Expect(fifth).ToBeInViewportAsync(new() { Timeout = Window.Patience });

        var divider = (await page.Locator(".rz-splitter-vertical > .rz-splitter-bar").BoundingBoxAsync())!;
        await page.Mouse.MoveAsync(divider.X + 100, divider.Y + 3);
        await page.Mouse.DownAsync();
        await page.Mouse.MoveAsync(divider.X + 100, 350, new() { Steps = 5 });
        await page.Mouse.UpAsync();
        await page.Locator(".graph-container").EvaluateAsync("canvas => canvas.scrollIntoView()");

        await window.ShootAsync("large-pane");
        (await page.Locator(Designer.Pane).BoundingBoxAsync())!.Y.ShouldBeLessThan(400);
        await Assertions.Expect(page.Locator(".mud-toolbar button.mud-primary-text").First).ToBeInViewportAsync(new() { Ratio = 1 });
    }

    [Fact]
    public async Task Fault_in_a_body_is_named_and_marked_until_it_is_corrected_from_the_lists()
    {
        await Server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("demo", "workerPools: [{name: gpu}]", Token);
        var admin = await Server.TokenAsync(AccessRole.Admin);
        using var stored = await Server.SendAsync(HttpMethod.Post, "/api/clusters/demo/secrets/cmdb", """{"value": "hidden"}""", admin);
        await Definitions.SaveAsync(References.Parse(Faulty)!, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.OpenAsync("faulty");
        await designer.ChooseAsync("Each", "Pool", "gpu");
        (await page.InputValueAsync(".mud-input-control:has(label:text-is('Cluster')) input")).ShouldBe("unlisted");

        await designer.PublishAsync(status: 400);
        (await designer.CloseNoticeAsync()).ShouldContain("RunCommand1 › Command: The input 'Command' is required.");
        (await IsMarkedAsync("Each")).ShouldBeTrue();
        await designer.EnterAsync("Each");
        (await IsMarkedAsync("9df6290c")).ShouldBeTrue();

        await designer.FillAsync("9df6290c", "Command", "echo ");
        await page.ClickAsync(".input-list :text('Insert a secret')");
        await window.ShootAsync("marked-step");
        await page.ClickAsync(".input-list :text('cmdb')");
        await designer.LeaveAsync("Each");
        (await designer.PublishInSpiteOfWarningsAsync()).ShouldContain("names cluster 'unlisted', which does not exist");

        (await IsMarkedAsync("Each")).ShouldBeFalse();
        var steps = DefinitionNodes.All((await Definitions.FindAsync("faulty", VersionOptions.Published, Token))!.Document["root"]).ToList();
        DefinitionNodes.Literal(steps[1]["pool"]).ShouldBe("gpu");
        DefinitionNodes.Literal(steps[^1]["command"]).ShouldBe("echo ${secret:cmdb}");
        window.Errors.ShouldBeEmpty();

        Task<bool> IsMarkedAsync(string id) =>
            designer.Node(id).Locator("rect").First.EvaluateAsync<bool>("frame => getComputedStyle(frame).stroke !== 'none'");
    }

    [Fact]
    public async Task Always_shows_both_parts_while_they_are_filled_and_their_steps_get_different_names()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var designer = new Designer(window);
        await Definitions.SaveAsync(References.Parse(Ports)!, Token);
        await designer.OpenAsync("ports");

        foreach (var part in new[] { "body", "clean-up" })
        {
            await designer.CreateBodyAsync("Always");
            await designer.WriteAsync(await designer.AddAsync("Console", "Write Line", 200, 120), "Text", part);
            await designer.LeaveAsync("Always");
            await window.Page.WaitForSelectorAsync("main[data-placed] .embedded-port-occupied");
            await window.ShootAsync($"always-{part}");
            await designer.ShouldBeWholeAndLegibleAsync(part);
        }

        var steps = DefinitionNodes.All((await Definitions.FindAsync("ports", cancellationToken: Token))!.Document["root"]);
        var lines = steps.Where(step => step["text"] is not null).Select(step => $"{step["name"]}: {DefinitionNodes.Literal(step["text"])}");
        lines.ShouldBe(["WriteLine1: body", "WriteLine2: clean-up"]);
        window.Errors.ShouldBeEmpty();
    }

    private static async Task DragEachPortAsync(Designer designer, string step, string target)
    {
        var ports = await designer.Node(step).Locator("[port-group=out]").EvaluateAllAsync<string[]>("all => all.map(one => one.getAttribute('port'))");
        ports.Length.ShouldBeGreaterThan(2);
        foreach (var port in ports)
        {
            await designer.DragAsync(step, port, target);
            (await designer.IsConnectedAsync(step, port, target)).ShouldBeTrue($"{step}: {port} to {target}");
        }
    }
}
