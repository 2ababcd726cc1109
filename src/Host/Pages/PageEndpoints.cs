namespace Masterplan.Host.Pages;

internal static class PageEndpoints
{
    public static void MapPages(this IEndpointRouteBuilder app)
    {
        LivePage.Map(app, "/", context =>
            Task.FromResult<LivePage?>(context.RequestServices.GetRequiredService<ClustersPage>().Page(context.User)));
        app.MapActions();
        app.MapShippedWorkflowPage();
        LivePage.Map(app, "/runs", context => Task.FromResult(Runs(context)));
        LivePage.Map(app, "/runs/{id}", context => context.RequestServices.GetRequiredService<RunPage>()
            .FindAsync((string)context.Request.RouteValues["id"]!, RunPage.MayAct(context), context.RequestAborted));
        foreach (var action in RunAction.All)
            app.MapPost($"/runs/{{id}}/{action.Name}", (string id, HttpContext context, RunSteering steering, CancellationToken token) =>
                ActAsync(action, id, context, steering, token))
                .Audited($"{action.Label} a run", AccessRole.Operator);
        app.MapGet("/audit", (HttpContext context, AuditLog log, string? cluster) => AuditPage.ShowAsync(context, log, cluster))
            .Demand(AccessRole.Admin);
    }

    /// <summary>Null for an invalid query.</summary>
    private static LivePage? Runs(HttpContext context)
    {
        var request = context.Request;
        var query = new RunListQuery
        {
            Request = request, Cluster = request.Text("cluster"), Definition = request.Text("definition"),
            Status = request.Text("status"), Search = request.Text("search"),
        };
        try
        {
            _ = query.Filter;
            return context.RequestServices.GetRequiredService<RunsPage>().Page(query);
        }
        catch (RequestRefusedException)
        {
            return null;
        }
    }

    private static async Task<IResult> ActAsync(RunAction action, string id, HttpContext context, RunSteering steering,
        CancellationToken cancellationToken)
    {
        context.Concerns(null, id);
        try
        {
            context.Concerns((await steering.ActAsync(action, id, context.User, cancellationToken)).Cluster, id);
            context.Response.Headers.Location = $"/runs/{Uri.EscapeDataString(id)}";
            return Results.StatusCode(StatusCodes.Status303SeeOther);
        }
        catch (Exception exception) when (exception is RunStateException or RunNotFoundException or AdminOnlyException)
        {
            var status = exception is AdminOnlyException ? StatusCodes.Status403Forbidden : StatusCodes.Status409Conflict;
            var body = Html.Of($"""
                <main id="main" tabindex="-1" class="message"><h1>Not done</h1><p role="alert">{exception.Message}</p>
                <p><a href="/runs/{id}">Back to the run</a></p></main>
                """);
            return HtmlPage.Of(context, "Not done", body.Text, status: status);
        }
    }
}

internal static class AuditPage
{
    private const int Shown = 200;

    public static async Task<IResult> ShowAsync(HttpContext context, AuditLog log, string? cluster)
    {
        var entries = await log.ReadAsync(string.IsNullOrEmpty(cluster) ? null : cluster, 0, Shown, context.RequestAborted);
        return HtmlPage.Of(context, "Audit", Html.Of($"""
            <main id="main" tabindex="-1">
            <h1>Audit</h1>
            <form class="filter" role="search" aria-label="Audit"><label>Cluster
            <input name="cluster" value="{cluster}"></label><button>Show</button></form>
            {(entries.Count == 0 ? Html.Of($"<p>Nothing was recorded.</p>") : Table(entries))}
            <p class="quiet">The newest {Shown} lines. <code>masterplan audit</code> and <a href="/api">/api/audit</a> tell all.</p>
            </main>
            """).Text);
    }

    private static Html Table(IReadOnlyList<AuditEntry> entries) => Html.Of($"""
        <table class="runs"><thead><tr><th scope="col">What<th scope="col">Who<th scope="col">Cluster<th scope="col">When<th
        scope="col">Outcome</tr></thead>
        <tbody>{Html.Each(entries, entry => Html.Of($"""
        <tr><td>{entry.What}{(entry.Run is null ? Html.Empty : Html.Of($" <a href=\"/runs/{entry.Run}\">run</a>"))}
        <td data-label="Who">{entry.Who} <span class="quiet">{entry.From}</span><td data-label="Cluster">{entry.Cluster}
        <td data-label="When">{Words.Time(entry.At)}<td data-label="Outcome">{entry.Outcome}</tr>
        """))}</tbody></table>
        """);
}
