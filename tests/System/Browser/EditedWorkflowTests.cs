using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Store;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Browser;

public sealed class EditedWorkflowTests(Chromium chromium) : BrowserTests
{
    [Theory]
    [Trait("Length", "long")]
    [InlineData("worker-remove", "LowerWorkers")]
    [InlineData("cluster-upgrade", "NoteVersion")]
    public async Task Studio_keeps_retired_steps_and_inputs_and_the_page_shows_only_the_edit_as_yours(string workflow, string step)
    {
        await Definitions.DeleteAsync(workflow, cancellationToken: Token);
        await Server.Services.GetRequiredService<ISharedStore>()
            .WriteAsync(session => session.Execute("DELETE FROM Documents WHERE Name LIKE 'shipped/%'"));
        var file = Repository.PathOf("tests", "Released", "Workflows", "a1644880", $"{workflow}.json");
        var released = await Definitions.ImportAsync(await File.ReadAllTextAsync(file, Token), Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 2000, 1400);
        var (page, designer) = (window.Page, new Designer(window));

        await designer.OpenAsync(workflow);
        await designer.ShouldShowAsync(released);
        await designer.WriteAsync(step, "Deadline", "00:42:00");
        var name = await designer.Node(step).Locator(".activity-label").InnerTextAsync();
        await designer.PublishAsync();
        await window.ShootAsync($"edited-{workflow}-studio");

        await page.GotoAsync("/");
        await window.ShootAsync("edited-workflow-notice");
        await page.ClickAsync(".notice a:visible");
        await page.WaitForSelectorAsync(".difference");
        await window.OnEachScreenAsync(width => window.ShootAsync($"edited-{workflow}-difference-{width}"));
        var parts = await page.Locator(".difference th[colspan]").AllInnerTextsAsync();
        parts.Where(part => !part.EndsWith("by the release", StringComparison.Ordinal)).ShouldHaveSingleItem().ShouldContain(name);

        await page.ClickAsync("button:has-text('Take the shipped version')");
        await page.WaitForSelectorAsync("text=The shipped version is in use.");
        window.Errors.ShouldBeEmpty();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("4d4f975d", "node-upgrade", "DrainAndUpgrade", false)]
    [InlineData("daf683ad", "node-reboot", "Gate", true)]
    public async Task An_edit_from_Studio_is_merged_unless_its_step_is_gone(string release, string workflow, string step, bool isGone)
    {
        await Definitions.DeleteAsync(workflow, cancellationToken: Token);
        await Server.Services.GetRequiredService<ISharedStore>()
            .WriteAsync(session => session.Execute($"DELETE FROM Documents WHERE Name = 'shipped/{workflow}'"));
        var old = Release.ReadFolder(Repository.PathOf("tests", "Released", "Workflows", release)).Single(one => one.Id == workflow);
        await ActivatorUtilities.CreateInstance<ShippedWorkflows>(Server.Services, new Release(new(0, 3), () => [old])).ProvideAsync(Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 2000, 1400);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.OpenAsync(workflow);
        await designer.WriteAsync(step, "Deadline", "00:42:00");
        await designer.PublishAsync();

        await page.GotoAsync($"/shipped-workflows/{workflow}");
        await window.OnEachScreenAsync(width => window.ShootAsync($"merge-{workflow}-{width}"));

        var button = page.Locator("button:has-text('Publish the merged version')");
        if (isGone)
        {
            (await page.Locator("h2 + ul li").AllInnerTextsAsync()).ShouldHaveSingleItem().ShouldEndWith("the release removed it.");
            (await button.CountAsync()).ShouldBe(0);
            return;
        }

        await button.ClickAsync();
        await button.WaitForAsync(new() { State = Microsoft.Playwright.WaitForSelectorState.Detached });
        await page.WaitForSelectorAsync(".difference");
        (await page.Locator(".difference .yours").AllInnerTextsAsync()).ShouldBe(["00:42:00"]);
        await designer.OpenAsync(workflow);
        await window.ShootAsync("merged-studio");
        window.Errors.ShouldBeEmpty();
    }
}
