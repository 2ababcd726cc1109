using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Host.Clusters.Steering;
using Masterplan.Host.Elsa.Requests;
using Masterplan.Host.Setup;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Host.Api;

internal static class RunEndpoints
{
    public static void MapRuns(this IEndpointRouteBuilder api)
    {
        api.MapGet("/runs", ListAsync).Answers<RunList>("Runs, newest first, in pages.", 400);
        api.MapGet("/runs/{id}", FindAsync)
            .Answers<RunDetail>("A run: its steps with attempts, errors and the next retry; its incidents; what it changed.", 404);
        api.MapGet("/runs/{id}/summary", (string id, RunSummaries summaries, CancellationToken token) => summaries.ReadAsync(id, token))
            .Answers<RunSummary>("How a run ended, or why it cannot continue by itself. If the run has a webhook, the answer waits some "
                + "seconds for it.", 404);
        foreach (var action in RunAction.All)
            api.MapPost($"/runs/{{id}}/{action.Name}", (string id, HttpContext context, RunSteering steering, CancellationToken token) =>
                ActAsync(action, id, context, steering, token))
                .Audited(action.Audited, action.Role)
                .WithSummary($"{action.Summary} It is stored when the answer comes, and takes effect as soon as the queue gets to it.")
                .Produces<RunLinks>(StatusCodes.Status202Accepted).Refuses(404, 409);
        api.MapGet("/runs/{id}/events", AnswerAsync)
            .Prints(EventStream.ContentType, "The journal of a run and of its child runs as server-sent events: each line once, in order. "
                + "Last-Event-ID continues after that line; since=now leaves out the past. 'stopped' means that the run is paused or "
                + "suspended. 'end' is the last event; after it the answer is 204.", 404)
            .Produces(StatusCodes.Status204NoContent);
    }

    private static async Task<IResult> ListAsync([AsParameters] RunListQuery query, RunLists lists, HostSetup host,
        WorkflowNames names, CancellationToken cancellationToken)
    {
        var runs = await lists.ReadAsync(query, cancellationToken);
        var lines = new List<RunLine>();
        foreach (var run in runs.Items)
            lines.Add(await names.CompleteAsync(run.At(host), cancellationToken));
        return Results.Ok(new RunList(lines, query.Number, query.Size, runs.TotalCount));
    }

    private static async Task<RunDetail> FindAsync(string id, RunDetails details, HostSetup host,
        RunClouds clouds, WorkflowNames names, CancellationToken cancellationToken)
    {
        var detail = await details.ReadAsync(id, cancellationToken);
        var run = await clouds.CompleteAsync(detail.Run.At(host), cancellationToken);
        return detail with { Run = await names.CompleteAsync(run, cancellationToken) };
    }

    private static async Task<IResult> ActAsync(RunAction action, string id, HttpContext context, RunSteering steering,
        CancellationToken cancellationToken)
    {
        context.Concerns(null, id);
        var run = await steering.ActAsync(action, id, context.User, cancellationToken);
        context.Concerns(run.Cluster, id);
        var links = RunLinks.Of(id, run.Cluster);
        return Results.Accepted(links.Run, links);
    }

    private static async Task<IResult> AnswerAsync(string id, HttpContext context, RunEventStream stream)
    {
        var last = context.Request.Headers["Last-Event-ID"].ToString();
        if (last == RunEventStream.EndId)
            return Results.NoContent();
        var since = context.Request.Query["since"].ToString();
        if (since is not ("" or "now"))
            throw new RequestRefusedException("since", $"'{since}' is not 'now'.");
        var position = since.Length > 0 ? RunEventStream.FromNow : 0;
        if (last.Length > 0 && !long.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out position))
            throw new RequestRefusedException("Last-Event-ID", $"'{last}' is no id of an event of this stream.");
        return await stream.OpenAsync(id, position, context.RequestAborted) is { } events ? events
            : Problems.Of(new RunNotFoundException(id))!;
    }
}

/// <summary>Pages are counted from 0.</summary>
internal sealed record RunList(IReadOnlyList<RunLine> Runs, int Page, int PageSize, long TotalCount);
