using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Microsoft.Playwright;

namespace Masterplan.Browser;

[Trait("Length", "long")]
public sealed class UnsavedEditsTests(Chromium chromium) : BrowserTests
{
    private const string Saves = "**/elsa/api/workflow-definitions";

    [Fact]
    public async Task Edits_survive_an_outage_and_an_ended_sign_in()
    {
        await Definitions.ImportAsync(Saying("first").ToJsonString(), Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.OpenAsync("greeting");
        await StateAsync(page, "Saved. Version 1 is live.");

        await page.RouteAsync(Saves, route => route.AbortAsync());
        await designer.WriteAsync("Say", "Text", "offline");
        await StateAsync(page, "the server does not answer");
        await page.UnrouteAsync(Saves);
        await StateAsync(page, "It differs from version 1");
        (await TextsAsync()).ShouldBe(["first", "offline"]);

        await page.Context.ClearCookiesAsync();
        await designer.WriteAsync("Say", "Text", "signed out");
        await StateAsync(page, "your sign-in has ended");
        await window.ShootAsync("not-saved");
        List<string> questions = [];
        page.Dialog += async (_, question) =>
        {
            questions.Add(question.Type);
            await question.AcceptAsync();
        };
        await page.ReloadAsync();
        await page.FillAsync("[name=name]", "admin");
        await page.FillAsync("[name=password]", TestServer.Password);
        await page.ClickAsync("main button");

        await StateAsync(page, "It differs from version 1");
        questions.ShouldBe(["beforeunload"]);
        (await TextsAsync()).ShouldBe(["first", "signed out"]);
    }

    [Fact]
    public async Task Second_editor_an_import_and_a_return_to_an_earlier_version_lose_no_draft()
    {
        await Definitions.ImportAsync(Saying("first").ToJsonString(), Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin, 1440, 900);
        var (page, designer) = (window.Page, new Designer(window));
        await designer.OpenAsync("greeting");

        await Definitions.SaveAsync(Saying("theirs"), Token);
        await designer.WriteAsync("Say", "Text", "mine");
        await page.WaitForSelectorAsync("dialog.box:has-text('Somebody else has changed this workflow')");
        await window.ShootAsync("conflict");
        await page.ClickAsync("dialog.box :text('Keep mine')");
        await StateAsync(page, "It differs from version 1");
        (await TextsAsync()).ShouldBe(["first", "theirs", "mine"]);

        var file = new FilePayload { Name = "flow.json", MimeType = "application/json", Buffer = Encoding.UTF8.GetBytes($"{Saying("imported")}") };
        await page.RunAndWaitForResponseAsync(() => page.SetInputFilesAsync("input[type=file]", file), answer => answer.Url.EndsWith("/import", StringComparison.Ordinal));
        (await TextsAsync()).ShouldBe(["first", "theirs", "mine", "imported"]);

        await page.ClickAsync(".save-state button");
        await page.WaitForSelectorAsync("dialog.box .version");
        await window.ShootAsync("versions");
        await page.ClickAsync("dialog.box :text('Return to version 2')");
        await StateAsync(page, "Saved. Version 5 is live.");
        (await TextsAsync()).ShouldBe(["first", "theirs", "mine", "imported", "theirs"]);
        window.Errors.ShouldBeEmpty();
    }

    private static JsonObject Saying(string text) => References.Parse("""
        {"$schema": "https://elsaworkflows.io/schemas/workflow-definition/v3.0.0/schema.json",
         "definitionId": "greeting", "name": "Greeting", "root": {"id": "Flow", "type": "Elsa.Flowchart", "activities": [
         {"id": "Say", "type": "Elsa.WriteLine", "text": {"typeName": "String", "expression": {"type": "Literal", "value": "TEXT"}}}]}}
        """.Replace("TEXT", text, StringComparison.Ordinal))!;

    private static Task<IElementHandle?> StateAsync(IPage page, string text) => page.WaitForSelectorAsync($".save-state:has-text('{text}')");

    private async Task<List<string?>> TextsAsync()
    {
        List<string?> texts = [];
        while (await Definitions.FindAsync("greeting", VersionOptions.Number(texts.Count + 1), Token) is { } version)
            texts.Add(DefinitionNodes.Literal(version.Document["root"]!["activities"]![0]!["text"]));
        return texts;
    }
}
