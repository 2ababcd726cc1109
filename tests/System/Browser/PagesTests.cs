using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Masterplan.Browser;

public sealed class PagesTests(Chromium chromium) : BrowserTests
{
    private const string Request = """{"cluster":"demo","spec":{"masters":{"count":1},"workers":{"count":1},"addOns":{"coreDns":false,"metricsServer":false,"ingress":"none","volumes":false}}}""";

    private const string Waiting = """
        {"definitionId":"waits","root":{"id":"flow","type":"Elsa.Flowchart","version":1,"connections":[],"activities":[
          {"id":"go","type":"Elsa.Event","version":1,"eventName":{"typeName":"String","expression":{"type":"Literal","value":"Go"}}}]}}
        """;

    /// <summary>Opens what asks before a run is cancelled, replaces it at the same instant, and tells whether it is still open. Then closes it.</summary>
    private const string OpenDuringUpdate = """
        () => {
          const summary = () => document.querySelector('#actions summary');
          const html = `${document.getElementById('head').innerHTML} `;
          summary().click();
          window.updates.dispatchEvent(new MessageEvent('section', { data: JSON.stringify({ id: 'head', html }) }));
          const isOpen = summary().parentElement.open;
          summary().click();
          return isOpen;
        }
        """;

    /// <summary>The lowest contrast of a text with what lies behind it, and which text it is.</summary>
    private const string Contrast = """
        () => {
          const rgb = text => text.match(/[\d.]+/g).map(Number);
          const light = ([r, g, b]) => [r, g, b].map(v => v / 255).map(v => v <= 0.03928 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4).reduce((sum, v, i) => sum + v * [0.2126, 0.7152, 0.0722][i], 0);
          const behind = element => { for (let e = element; e; e = e.parentElement) { const c = rgb(getComputedStyle(e).backgroundColor); if (c.length < 4 || c[3] > 0) return c; } return [255, 255, 255]; };
          let worst = { ratio: 99, text: '' };
          for (const element of document.querySelectorAll('body *')) {
            if (![...element.childNodes].some(n => n.nodeType === 3 && n.data.trim()) || !element.checkVisibility() || element.closest('svg, script'))
              continue;
            const [a, b] = [light(rgb(getComputedStyle(element).color)), light(behind(element))].sort((x, y) => y - x);
            const ratio = (a + 0.05) / (b + 0.05);
            if (ratio < worst.ratio) worst = { ratio, text: element.textContent.trim().slice(0, 60) };
          }
          return `${worst.ratio.toFixed(2)} ${worst.text}`;
        }
        """;

    [Fact]
    public async Task A_cluster_is_built_before_ones_eyes_without_reloading()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Operator);
        await CheckAsync(window, "clusters-empty");
        await window.Page.EvaluateAsync("window.sameDocument = true");
        (await window.Page.EvaluateAsync<int>($"async () => (await fetch('/workflows/cluster-bootstrap', {{ method: 'POST', headers: {{ 'content-type': 'application/json' }}, body: '{Request}' }})).status")).ShouldBe(202);
        await window.Page.WaitForSelectorAsync("#cluster-demo a:has-text('Bootstrap')");
        await CheckAsync(window, "clusters-building");
        await window.Page.WaitForSelectorAsync("#cluster-demo:has-text('Healthy'):has-text('2 of 2'):has-text('succeeded')");
        await CheckAsync(window, "clusters-healthy");
        (await window.Page.EvaluateAsync<bool>("window.sameDocument")).ShouldBeTrue();
        await window.Page.ClickAsync("#cluster-demo a:text-is('demo')");
        await CheckClusterAsync(window);
        await CheckAsync(window, "cluster");
        await window.Page.ClickAsync("#history a:has-text('Bootstrap')");
        await CheckTimelineAsync(window);
        await CheckAsync(window, "run");
        window.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Pages_stand_in_what_the_server_sends_before_any_script_runs()
    {
        var token = await Server.TokenAsync(AccessRole.Operator);
        using var started = await Server.SendAsync(HttpMethod.Post, "/workflows/cluster-bootstrap", Request, token);
        var run = (string)JsonNode.Parse(await started.Content.ReadAsStringAsync(Token))!["run"]!;
        await Server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run, Token);
        (await GetAsync("/", token)).ShouldContain("href=\"/clusters/demo\"");
        (await GetAsync("/clusters/demo", token)).ShouldContain("demo-worker-1");
        (await GetAsync("/runs", token)).ShouldContain(run);
        (await GetAsync($"/runs/{run}", token)).ShouldContain("data-name=\"demo-worker-1\"");
    }

    [Fact]
    public async Task Roles_decide_what_a_page_offers()
    {
        await using var viewer = await Window.OpenAsync(chromium, Server, AccessRole.Viewer);
        await using var admin = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        await StartAsync(admin);
        await viewer.Page.GotoAsync("/runs");
        await viewer.Page.ClickAsync("#runs a:has-text('Bootstrap')");
        await viewer.Page.WaitForSelectorAsync(".lane");
        (await viewer.Page.Locator("#actions button").CountAsync()).ShouldBe(0);
        (await viewer.Page.Locator("nav >> text=Audit").CountAsync()).ShouldBe(0);
        (await viewer.Page.EvaluateAsync<int>("async () => (await fetch(location.pathname + '/cancel', { method: 'POST' })).status")).ShouldBe(403);
        await admin.Page.ClickAsync("nav >> text=Audit");
        await admin.Page.WaitForSelectorAsync("td:has-text('POST /workflows/cluster-bootstrap')");
        await admin.Page.WaitForSelectorAsync("td:has-text('Viewer')");
        await admin.ShootAsync("audit");
    }

    [Fact]
    public async Task The_keyboard_alone_cancels_a_run_and_focus_survives_what_changes()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Operator, 1280, 800);
        await Definitions.ImportAsync(Waiting, Token);
        var run = await Server.Services.GetRequiredService<IWorkflowRuntime>().StartAsync(new("waits"), Token);
        await window.Page.AddInitScriptAsync("window.EventSource = class extends EventSource { constructor(url) { super(url); window.updates = this; } }");
        await window.Page.GotoAsync($"/runs/{run}");
        await window.Page.WaitForFunctionAsync("() => window.updates && document.querySelector('#actions summary')");
        (await window.Page.EvaluateAsync<bool>(OpenDuringUpdate)).ShouldBeTrue();
        await window.Page.Keyboard.PressAsync("Tab");
        (await FocusedAsync(window)).ShouldBe("Skip to the content");
        await window.Page.Keyboard.PressAsync("Enter");
        await TabToAsync(window, "Cancel…");
        (await window.Page.EvaluateAsync<string>("getComputedStyle(document.activeElement).outlineStyle")).ShouldBe("solid");
        await window.Page.Keyboard.PressAsync("Enter");
        await window.Page.Keyboard.PressAsync("Tab");
        (await FocusedAsync(window)).ShouldBe("Cancel the run");
        await window.ShootAsync("run-keyboard");
        await window.Page.Keyboard.PressAsync("Enter");
        await window.Page.WaitForSelectorAsync("#head .state:has-text('cancelled')");
    }

    [Fact]
    public async Task A_screen_reader_finds_landmarks_names_and_what_changed()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Operator, 1280, 800);
        await StartAsync(window);
        foreach (var path in new[] { "/", "/timeline", "/runs", "/approvals", "/schedules", "/api" })
        {
            await window.Page.GotoAsync(path);
            foreach (var landmark in new[] { "body > header", "nav[aria-label]", "main", "h1" })
                (await window.Page.Locator(landmark).CountAsync()).ShouldBe(1, $"{path} {landmark}");
            (await window.Page.EvaluateAsync<int>("[...document.querySelectorAll('a, button, summary, input, select')].filter(e => !(e.innerText.trim() || e.labels?.length || e.ariaLabel)).length")).ShouldBe(0, path);
        }

        await window.Page.GotoAsync("/");
        await window.Page.WaitForSelectorAsync("#announcement[role=status]:has-text('1 cluster, 2 of 2 nodes ready')", new() { State = WaitForSelectorState.Attached });
    }

    [Fact]
    public async Task Times_are_in_the_zone_of_the_viewer()
    {
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Admin);
        var browser = await window.Page.Context.NewCDPSessionAsync(window.Page);
        await browser.SendAsync("Emulation.setTimezoneOverride", new() { ["timezoneId"] = "Asia/Kolkata" });

        await window.Page.GotoAsync("/audit");

        var time = window.Page.Locator("time").First;
        var at = DateTimeOffset.Parse((await time.GetAttributeAsync("datetime"))!).ToOffset(new(5, 30, 0));
        (await time.InnerTextAsync()).ShouldEndWith($" {at:HH:mm:ss}");
    }

    [Fact]
    public async Task A_filter_keeps_its_text_and_its_effect_while_the_page_changes()
    {
        var registry = Server.Services.GetRequiredService<ClusterRegistry>();
        for (var number = 1; number <= 8; number++)
            await registry.AcceptAsync($"team-{number}", "", Token);
        await using var window = await Window.OpenAsync(chromium, Server, AccessRole.Viewer);
        await window.Page.WaitForLoadStateAsync();
        await window.Page.FillAsync("#find", "team-1");

        await registry.AcceptAsync("team-10", "", Token);

        await window.Page.WaitForSelectorAsync("#cluster-team-10");
        (await window.Page.Locator("#clusters tbody tr:visible .lead").AllInnerTextsAsync()).ShouldBe(["team-1", "team-10"]);
        (await window.Page.EvaluateAsync<string>("document.activeElement.value")).ShouldBe("team-1");
    }

    private static async Task StartAsync(Window window) =>
        (await window.Page.EvaluateAsync<int>($"async () => (await fetch('/workflows/cluster-bootstrap', {{ method: 'POST', headers: {{ 'content-type': 'application/json' }}, body: '{Request}' }})).status")).ShouldBe(202);

    private async Task<string> GetAsync(string path, string token)
    {
        using var page = await Server.SendAsync(HttpMethod.Get, path, token: token);
        return await page.Content.ReadAsStringAsync(Token);
    }

    /// <summary>Everything that the page of a cluster in service shows.</summary>
    private static async Task CheckClusterAsync(Window window)
    {
        await window.Page.WaitForSelectorAsync(".etcd:has-text('leader')");
        foreach (var (pool, role) in new[] { ("Masters", "master"), ("Workers", "worker") })
        {
            var node = await window.Page.Locator($"[aria-label={pool}] tbody tr").InnerTextAsync();
            node.ShouldMatch($@"demo-{role}-1\s+Ready\s+v1\.\d+\.\d+\s+\d+\.\d+\.\d+\.\d+");
            (await window.Page.Locator($"#rules-demo-{role} li").CountAsync()).ShouldBeGreaterThan(2);
            (await FactAsync(window, $"Reboot window of {role}s")).ShouldMatch(@"^(Today|Tomorrow) \d\d:\d\d$");
        }

        foreach (var etcd in new[] { "infra-etcd", "kubernetes-etcd" })
            (await FactAsync(window, etcd)).ShouldMatch(@"^1 member, healthy\s+3\.\d+\.\d+, leader demo-master-1$");
        (await FactAsync(window, "Elastic IP")).ShouldMatch(@"^\d+\.\d+\.\d+\.\d+$");
        (await window.Page.InnerTextAsync(".tiles")).ShouldMatch(@"Certificates\s+\d+ days");
        (await FactAsync(window, "Disruption lock")).ShouldNotBeEmpty();
        await window.Page.WaitForSelectorAsync("text=no OS update is waiting");
    }

    private static Task<string> FactAsync(Window window, string term) => window.Page.Locator($".facts div:has(dt:text-is('{term}')) dd").InnerTextAsync();

    /// <summary>A lane for the cluster and for each node, drawn and in words, with what each step waited for.</summary>
    private static async Task CheckTimelineAsync(Window window)
    {
        await window.Page.WaitForSelectorAsync("#head .state:has-text('succeeded')");
        (await window.Page.Locator(".lane").EvaluateAllAsync<string[]>("lanes => lanes.map(lane => lane.dataset.name)")).ShouldBe(["demo", "demo-master-1", "demo-worker-1"]);
        foreach (var lane in await window.Page.Locator(".lane").AllAsync())
        {
            var steps = await lane.Locator("ol > li").CountAsync();
            steps.ShouldBeGreaterThan(0);
            (await lane.Locator("svg rect").CountAsync()).ShouldBe(steps);
        }

        var waits = await window.Page.Locator(".lane details[id^=attempts-] li").AllTextContentsAsync();
        waits.ShouldContain(wait => wait.Contains("demo-master-1", StringComparison.Ordinal));
    }

    private static Task<string> FocusedAsync(Window window) => window.Page.EvaluateAsync<string>("document.activeElement.innerText.trim()");

    private static async Task TabToAsync(Window window, string text)
    {
        for (var i = 0; i < 30; i++)
        {
            await window.Page.Keyboard.PressAsync("Tab");
            if (await FocusedAsync(window) == text)
                return;
        }

        throw new InvalidOperationException($"'{text}' is not reached by the keyboard.");
    }

    /// <summary>On a phone and on a desk, nothing is wider than the window, and every text can be read.</summary>
    private static Task CheckAsync(Window window, string name) => window.OnEachScreenAsync(async width =>
    {
        await window.ShootAsync($"{name}-{width}");
        (await window.Page.EvaluateAsync<int>("document.documentElement.scrollWidth")).ShouldBeLessThanOrEqualTo(width, name);
        var worst = await window.Page.EvaluateAsync<string>(Contrast);
        double.Parse(worst.Split(' ')[0]).ShouldBeGreaterThanOrEqualTo(4.5, $"{name}: {worst}");
    });
}
