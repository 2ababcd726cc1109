using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Microsoft.Playwright;

namespace Masterplan.Browser;

/// <summary>Studio starts in an interpreter. Beside other windows on a busy machine, that takes longer than any wait lasts.</summary>
[CollectionDefinition(nameof(AfterOtherWindows), DisableParallelization = true)]
public sealed class AfterOtherWindows;

[Collection(nameof(AfterOtherWindows))]
public sealed class DesignerTests(Chromium chromium) : BrowserTests
{
    [Fact]
    public async Task The_bootstrap_opens_whole_with_clear_connections_and_leads_to_its_phases()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var designer = new Designer(window);
        await designer.OpenAsync("cluster-bootstrap");
        await designer.ShouldBeWholeAndLegibleAsync("cluster-bootstrap");
        foreach (var scheme in new[] { ColorScheme.Dark, ColorScheme.Light })
        {
            await window.Page.EmulateMediaAsync(new() { ColorScheme = scheme });
            (await designer.ContrastAsync()).ShouldBeGreaterThan(4.5, $"{scheme}");
        }

        // The window prefers reduced motion.
        await Assertions.Expect(designer.Node("ControlPlane")).ToHaveCSSAsync("transition-property", "none");

        await designer.Node("ControlPlane").Locator(".activity-label").ClickAsync();
        var link = (await window.Page.Locator(".child-link").BoundingBoxAsync())!;
        (link.Y + link.Height).ShouldBeLessThanOrEqualTo((await window.Page.Locator(".graph-container").BoundingBoxAsync())!.Y);
        await window.Page.ClickAsync(".child-link");
        await window.Page.WaitForSelectorAsync("main[data-placed] .x6-node[data-cell-id='InfraQuorum']");
        await designer.ShouldBeWholeAndLegibleAsync("bootstrap-control-plane");

        await designer.NudgeAsync("InfraQuorum");
        (await Definitions.VersionsAsync("bootstrap-control-plane", Token)).ShouldHaveSingleItem();
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_canvas_has_half_of_the_window_and_names_the_six_activities_and_a_double_click_opens_a_phase()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        (string Workflow, string[] Steps)[] expected =
        [
            ("worker-add", ["Launch node", "Issue certificates"]),
            ("cluster-upgrade", ["Wait for etcd quorum", "Push manifest", "Drain and upgrade node"]),
            ("cluster-bootstrap", ["Create security group", "Launch node", "Issue certificates", "Wait for etcd quorum"]),
        ];
        await designer.OpenAsync("etcd-compaction");

        foreach (var (workflow, steps) in expected)
        {
            await designer.TurnToAsync(workflow);
            foreach (var step in steps)
                await page.WaitForSelectorAsync($".inner-steps:has-text('{step}')");
            await designer.ShouldBeWholeAndLegibleAsync(workflow);
            await window.ShootAsync($"inner-steps-{workflow}");
        }

        var canvas = (await page.Locator(".graph-container").BoundingBoxAsync())!;
        var pane = (await page.Locator(Designer.Pane).BoundingBoxAsync())!;
        (canvas.Width * (pane.Y - canvas.Y)).ShouldBeGreaterThan(1440 * 900 / 2);

        await designer.Node("Workers").Locator(".activity-label").DblClickAsync(new() { Delay = 80 });
        await page.WaitForSelectorAsync("main[data-placed] [definition-id='bootstrap-launch-workers'] .x6-node");
        (await Definitions.VersionsAsync("cluster-bootstrap", Token)).ShouldHaveSingleItem();
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Every_shipped_workflow_is_drawn_whole_as_its_definition_says_and_a_nudge_saves_no_draft()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var designer = new Designer(window);
        await new StudioList(window).OpenAsync("/studio/workflows/definitions");
        var all = await Definitions.ListAsync(VersionOptions.Published, Token);
        all.Count.ShouldBeGreaterThan(10);
        foreach (var workflow in all)
        {
            await designer.TurnToAsync(workflow.DefinitionId);
            await designer.ShouldShowAsync(workflow);
            await designer.ShouldBeWholeAndLegibleAsync(workflow.DefinitionId);
            await designer.NudgeAsync((await designer.NodesAsync())[1]);
        }

        (await Definitions.ListAsync(VersionOptions.Latest, Token)).Where(one => !one.IsPublished).Select(one => one.Name).ShouldBeEmpty();
        (await window.Page.EvaluateAsync<bool>("window.sameDocument")).ShouldBeTrue();
        window.Errors.ShouldBeEmpty();
    }
}
