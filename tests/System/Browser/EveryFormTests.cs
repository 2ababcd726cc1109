using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Masterplan.Browser;

/// <summary>Every page with a form, from the server's routes. No form reaches the server here.</summary>
[Trait("Length", "long")]
public sealed class EveryFormTests(Chromium chromium) : BrowserTests
{
    private const string Spec = "{masters: {count: 1}, workers: {count: 1}, addOns: {ingress: none, volumes: false}}";

    private const string Form = "main form[method=post]";

    /// <summary>A password and the name that confirms a loss are typed again on purpose.</summary>
    private const string Typed = $"{Form} :is(input:not([type]), input[type=text], textarea)[name]:not([name=typedName]):visible";

    private static readonly string[] Others = ["api", "elsa", "health", "metrics", "studio", "workflows", "diagnostics", "docs", "login"];

    [Fact]
    public async Task Double_click_sends_a_form_once_and_Back_and_a_reload_send_nothing_and_Back_keeps_what_was_typed()
    {
        var runtime = Server.Services.GetRequiredService<IWorkflowRuntime>();
        var input = new Dictionary<string, object?> { ["Cluster"] = "demo", ["Spec"] = Spec };
        var run = await runtime.StartAsync(new("cluster-bootstrap") { Input = input, CorrelationId = "demo" }, Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        var page = window.Page;
        await page.GotoAsync($"/runs/{run}");
        await page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
        await page.AddInitScriptAsync("addEventListener('submit', event => { window.sent = (window.sent ?? 0) + !event.defaultPrevented; event.preventDefault(); })");
        List<string> posted = [], tried = [];
        page.Request += (_, request) => posted.AddRange(request.Method == "POST" ? [request.Url] : []);

        foreach (var path in Pages(run))
        {
            await page.GotoAsync(path);
            if (await page.Locator(Form).CountAsync() == 0)
                continue;

            tried.Add(path);
            await ShouldKeepTextsAsync(page, path);
            await page.ReloadAsync();
            await page.Locator(Form).First.EvaluateAsync("form => { form.noValidate = true; form.requestSubmit(); form.requestSubmit(); }");
            (await page.EvaluateAsync<int>("window.sent")).ShouldBe(1, path);
        }

        posted.ShouldBeEmpty();
        tried.Count.ShouldBeGreaterThan(25);
    }

    private static async Task ShouldKeepTextsAsync(IPage page, string path)
    {
        var fields = await page.Locator(Typed).AllAsync();
        foreach (var field in fields)
            await field.FillAsync("typed");

        await page.GotoAsync("/timeline");
        await page.GoBackAsync();

        foreach (var field in fields)
            (await field.InputValueAsync()).ShouldBe("typed", path);
    }

    private IEnumerable<string> Pages(string run) =>
        from route in Server.Endpoints.OfType<RouteEndpoint>()
        let path = "/" + route.RoutePattern.RawText!.Trim('/')
        where route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains("GET") == true
        where !Others.Contains(path.Split('/')[1]) && !path.EndsWith("/live", StringComparison.Ordinal)
        let page = path.Replace("{name}", "demo").Replace("{node}", "demo-worker-1").Replace("{id}", run)
        select path.StartsWith("/admin/users/", StringComparison.Ordinal) ? $"{page}?id=Operator" : page;
}
