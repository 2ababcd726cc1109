using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Masterplan.Browser;

public sealed class AdminTests(Chromium chromium) : BrowserTests
{
    private const string Secret = "s3same-0pen-4711";

    [Fact]
    public async Task Users_and_keys_are_added_limited_and_removed_and_a_key_is_shown_once()
    {
        await Server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("staging", "", Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        var page = window.Page;
        await page.ClickAsync("nav >> text=Admin");

        await AddAsync(page, ("name", "ada"), ("password", Secret), ("again", Secret), ("role", "Operator"), ("clusters", "stagign"));
        await Assertions.Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("Known clusters: staging");
        (await page.ContentAsync()).ShouldNotContain(Secret);
        await AddAsync(page, ("password", Secret), ("again", Secret), ("clusters", "staging"));
        await Assertions.Expect(page.Locator("tr:has-text('ada')")).ToContainTextAsync("staging");
        await window.ShootAsync("admin-users");
        await ActAsync(page, "Remove: ada");
        Server.Accounts.Find("ada").ShouldBeNull();

        await page.ClickAsync("nav >> text=API keys");
        await AddAsync(page, ("name", "ci"), ("role", "Operator"), ("clusters", "staging"), ("days", "30"));
        var key = await page.InnerTextAsync("#shown-once");
        Server.Accounts.FindKey(key).ShouldNotBeNull().Creator.ShouldBe("Admin");
        await window.ShootAsync("admin-keys");
        await page.ClickAsync("nav >> text=API keys");
        await Assertions.Expect(page.Locator("tr:has-text('only for staging')")).ToBeVisibleAsync();
        (await page.ContentAsync()).ShouldNotContain(key);
        await ActAsync(page, "Remove: ci");
        Server.Accounts.FindKey(key).ShouldBeNull();
    }

    [Theory]
    [InlineData("Secrets", "value", "cluster", "staging")]
    [InlineData("Channels", "address", "kind", "slack")]
    public async Task Secrets_and_channels_are_added_and_removed_and_never_shown(string title, string hidden, string field, string value)
    {
        await Server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("staging", "", Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        var page = window.Page;
        await page.ClickAsync("nav >> text=Admin");
        await page.ClickAsync($"nav >> text={title}");

        foreach (var (name, answer) in new[] { ("Not A Name", AriaRole.Alert), ("team", AriaRole.Status) })
        {
            await AddAsync(page, ("name", name), (field, value), (hidden, $"https://example.org/{Secret}"));
            await Assertions.Expect(page.GetByRole(answer)).ToBeVisibleAsync();
            (await page.ContentAsync()).ShouldNotContain(Secret);
        }

        await window.ShootAsync($"admin-{title}");
        await ActAsync(page, "Remove: team");
        await Assertions.Expect(page.Locator(".empty")).ToBeVisibleAsync();
    }

    private static async Task AddAsync(IPage page, params (string Name, string Value)[] fields)
    {
        foreach (var (name, value) in fields)
        {
            if (name is "role" or "kind")
                await page.SelectOptionAsync($"[name={name}]", value);
            else
                await page.FillAsync($"[name={name}]", value);
        }

        await page.ClickAsync("main button.primary");
        await page.WaitForLoadStateAsync();
    }

    private static async Task ActAsync(IPage page, string label)
    {
        await page.ClickAsync($"[aria-label='{label}']");
        await page.ClickAsync("main button.danger");
        await page.WaitForSelectorAsync("[aria-label=Administration]");
    }
}
