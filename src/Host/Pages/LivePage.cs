namespace Masterplan.Host.Pages;

/// <summary>Renders its sections again after events that matter, and sends those that differ.</summary>
internal sealed record LivePage(string Title, Func<CancellationToken, Task<IReadOnlyList<PageSection>>> RenderAsync,
    Predicate<RunEvent> Matters)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The state of nodes and the like change without an event.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    public const string Suffix = "/live";

    public static void Map(IEndpointRouteBuilder app, string path, Func<HttpContext, Task<LivePage?>> find)
    {
        app.MapGet(path, async (HttpContext context) => await find(context) is { } page ? await page.AnswerAsync(context)
            : Missing(context)).Demand(AccessRole.Viewer);
        app.MapGet(path.TrimEnd('/') + Suffix, async (HttpContext context) =>
            await find(context) is { } page ? page.Stream(context) : Results.NoContent()).Demand(AccessRole.Viewer);
    }

    private async Task<IResult> AnswerAsync(HttpContext context)
    {
        var request = context.Request;
        var body = Html.Of($"""
            <main id="main" tabindex="-1" data-live="{request.Path.Value!.TrimEnd('/')}{Suffix}{request.QueryString.Value}">
            <p id="offline" class="notice" hidden>This page may be out of date. Reconnecting…</p>
            {Html.Each(await RenderAsync(context.RequestAborted), section => section.Render())}
            </main>
            <script src="/assets/live.js"></script>
            """);
        context.Response.Headers.CacheControl = "no-store";
        return HtmlPage.Of(context, Title, body.Text);
    }

    private LiveResult Stream(HttpContext context) => new((stream, token) => WriteAsync(stream, context.RequestServices, token));

    private async Task WriteAsync(EventStream stream, IServiceProvider services, CancellationToken cancellationToken)
    {
        var clock = services.GetRequiredService<TimeProvider>();
        await using var signal = new RunSignal(services.GetRequiredService<IRunEvents>(), Matters, clock);
        var sent = new Dictionary<string, Html>(StringComparer.Ordinal);
        var quiet = TimeSpan.Zero;
        while (true)
        {
            foreach (var section in await RenderAsync(cancellationToken))
            {
                if (sent.TryGetValue(section.Id, out var before) && before == section.Content)
                    continue;
                sent[section.Id] = section.Content;
                quiet = TimeSpan.Zero;
                await stream.SendAsync("section", null, new { section.Id, html = section.Content.Text }, cancellationToken);
            }

            await Task.Delay(Pause, clock, cancellationToken);
            quiet += await signal.WaitAsync(Longest, cancellationToken) ? Pause : Pause + Longest;
            if (quiet < EventStream.Heartbeat)
                continue;
            quiet = TimeSpan.Zero;
            await stream.BeatAsync(cancellationToken);
        }
    }

    public static IResult Missing(HttpContext context) => HtmlPage.Of(
        context, "Not found", "<main id=\"main\" tabindex=\"-1\" class=\"message\"><h1>Not found</h1><p>There is nothing at this address. "
            + "<a href=\"/\">Clusters</a> and <a href=\"/runs\">runs</a> are here.</p></main>", status: StatusCodes.Status404NotFound);
}
