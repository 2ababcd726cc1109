using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Api;

internal static class RunEndpoints
{
    public static void MapRuns(this IEndpointRouteBuilder api)
    {
        api.MapGet("/runs", ListAsync).Answers<RunList>("Runs, newest first, in pages.", 400);
        api.MapGet("/runs/{id}", FindAsync)
            .Answers<RunDetail>("A run: who started it and why; its steps with attempts and errors; its incidents; what it changed.", 404);
        api.MapGet("/runs/{id}/summary", (string id, RunSummaries summaries, CancellationToken token) => summaries.ReadAsync(id, token))
            .Answers<RunSummary>("How a run ended, or why it cannot continue by itself. If the run has a webhook, the answer waits some "
                + "seconds for it.", 404);
        foreach (var action in RunAction.All)
            api.MapPost($"/runs/{{id}}/{action.Name}", (string id, HttpContext context, RunSteering steering) =>
                ActAsync(action, id, context, steering))
                .Audited(action.Audited, action.Role)
                .WithSummary($"{SummaryOf(action)} It is stored when the answer comes, and takes effect as soon as the queue gets to it.")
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

    private static async Task<RunDetail> FindAsync(string id, RunDetails details, IRunHistory history, RunOrigins origins,
        HostSetup host, RunClouds clouds, WorkflowNames names, CancellationToken cancellationToken)
    {
        var tree = await RunDetail.ReadTreeAsync(history, id, cancellationToken);
        var detail = await details.OfAsync(tree, cancellationToken);
        var origin = await origins.FindAsync(tree.Instances[0], cancellationToken);
        var run = await clouds.CompleteAsync(detail.Run.At(host) with { StartedBy = origin.Who }, cancellationToken);
        return detail with { Run = await names.CompleteAsync(run, cancellationToken), Reason = origin.Why };
    }

    private static async Task<IResult> ActAsync(RunAction action, string id, HttpContext context, RunSteering steering)
    {
        context.Concerns(null, id);
        var inputs = action.Name.StartsWith("retry", StringComparison.Ordinal) ? await ReadInputsAsync(action, context.Request) : null;
        var run = inputs is null
            ? await steering.ActAsync(context.Steerer(), action, id)
            : await steering.CorrectAsync(context.Steerer(inputs), id, inputs);
        context.Concerns(run.Cluster, id);
        var links = RunLinks.Of(id, run.Cluster);
        return Results.Accepted(links.Run, links);
    }

    private static string SummaryOf(RunAction action) => action == RunAction.Retry
        ? $$$"""{{{action.Summary}}} The body {"inputs": {"Node": "worker-2"}} corrects inputs of your own workflow first."""
        : action.Summary;

    /// <summary>Null if the request corrects no input.</summary>
    private static async Task<Dictionary<string, string>?> ReadInputsAsync(RunAction action, HttpRequest request)
    {
        var inputs = (await Body.ReadAsync<RetryRequest>(request)).Inputs;
        if (inputs is not { Count: > 0 })
            return null;

        return action == RunAction.Retry ? inputs : throw new RequestRefusedException("inputs", "Only a plain retry corrects inputs.");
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
        return await stream.OpenAsync(id, position, context.User, context.RequestAborted) is { } events ? events
            : Problems.Of(new RunNotFoundException(id))!;
    }
}

/// <summary>Inputs that are no text are written as JSON.</summary>
internal sealed record RetryRequest(Dictionary<string, string>? Inputs);

/// <summary>Pages are counted from 0.</summary>
internal sealed record RunList(IReadOnlyList<RunLine> Runs, int Page, int PageSize, long TotalCount);
