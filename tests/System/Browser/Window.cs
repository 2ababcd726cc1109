using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Tests.Support;
using Microsoft.Playwright;

namespace Masterplan.Browser;

/// <summary>A browser's window on a server, as someone of a role.</summary>
internal sealed class Window : IAsyncDisposable
{
    /// <summary>On a busy machine Studio takes its time; nothing waits this long otherwise.</summary>
    public const float Patience = 180_000;

    /// <summary>How long something may take that a page does not do when it is drawn again at that moment, in milliseconds.</summary>
    public const float Soon = 10_000;
    private const int Attempts = (int)(Patience / Soon);
    private readonly IBrowserContext context;

    private Window(IBrowserContext context, IPage page, string server)
    {
        (this.context, Page) = (context, page);
        page.Request += (_, request) =>
        {
            if (request.Url.StartsWith("http", StringComparison.Ordinal) && !request.Url.StartsWith(server, StringComparison.Ordinal))
                Errors.Add($"{request.Url} is not this server's.");
        };
        page.PageError += (_, error) => Errors.Add(error);
        page.Console += (_, line) =>
        {
            // A refused request is shown on the page, and the browser writes it down as well.
            if (line.Type == "error" && !line.Text.Contains("the server responded with a status of 4", StringComparison.Ordinal))
                Errors.Add(line.Text);
        };
    }

    public IPage Page { get; }

    /// <summary>What the pages' scripts, and the browser about them, complained of.</summary>
    public List<string> Errors { get; } = [];

    public static Task<Window> OpenAsync(Chromium chromium, TestServer server, AccessRole role, int width = 1600, int height = 1000) =>
        OpenAsync(chromium, server.Address, role.ToString(), TestServer.Password, width, height);

    public static async Task<Window> OpenAsync(Chromium chromium, Uri server, string user, string password, int width = 1600, int height = 1000)
    {
        var window = await OpenAsync(chromium, server, width, height);
        await window.Page.GotoAsync("/login");
        await window.Page.FillAsync("[name=name]", user);
        await window.Page.FillAsync("[name=password]", password);
        await window.Page.ClickAsync("main button");
        await window.Page.WaitForSelectorAsync("h1:has-text('Clusters')");
        return window;
    }

    /// <summary>Nobody is logged in. The tests' proxies have self-signed certificates.</summary>
    public static async Task<Window> OpenAsync(Chromium chromium, Uri server, int width, int height)
    {
        var context = await chromium.WindowAsync(new()
        {
            BaseURL = server.ToString(),
            ViewportSize = new() { Width = width, Height = height },
            ReducedMotion = ReducedMotion.Reduce,
            IgnoreHTTPSErrors = server is { Scheme: "https", IsLoopback: true },
        });
        context.SetDefaultTimeout(Patience);
        return new Window(context, await context.NewPageAsync(), server.ToString());
    }

    /// <summary>Does as a person does with a page that moves: what did not take is done again.</summary>
    public static async Task RepeatAsync(Func<Task> act)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await act();
                return;
            }
            catch (TimeoutException) when (attempt < Attempts)
            {
                // It was drawn again under the hand.
            }
        }
    }

    /// <summary>Looks at the page on a phone in the dark, then on a desk in daylight.</summary>
    public async Task OnEachScreenAsync(Func<int, Task> look)
    {
        foreach (var (width, scheme) in new[] { (360, ColorScheme.Dark), (1280, ColorScheme.Light) })
        {
            await Page.SetViewportSizeAsync(width, 800);
            await Page.EmulateMediaAsync(new() { ColorScheme = scheme });
            await look(width);
        }
    }

    /// <summary>Keeps a picture, which continuous integration hands out.</summary>
    public Task ShootAsync(string name) => Page.ScreenshotAsync(new() { Path = Path.Combine(Folder, $"{name}.png"), FullPage = true });

    public async ValueTask DisposeAsync() => await context.DisposeAsync();

    private static string Folder => Directory.CreateDirectory(Repository.PathOf("artifacts", "screenshots")).FullName;
}
