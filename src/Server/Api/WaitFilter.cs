using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Elsa.Runs;

namespace Masterplan.Server.Api;

/// <summary>
/// Gives <c>Prefer: wait</c> to every route that reads a run, or that names a run for the audit log after it has started or steered it.
/// </summary>
internal sealed class WaitFilter(WaitingCallers callers, RunResultReader results) : IEndpointFilter
{
    private static readonly string[] Readings = ["/api/runs/{id}", "/elsa/api/workflow-instances/{id}"];

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (PreferredWait.Of(http.Request) is not { } longest)
            return await next(context);
        if (ReadRun(http) is { } run)
            return callers.Enter(http) ?? new LateResult(_ => ReadAsync(http, new([run], longest), () => next(context)));

        return AuditTrail.IsRecorded(http) ? await AfterAsync(http, longest, () => next(context)) : await next(context);
    }

    /// <summary>Lets the route act, and then waits for the runs that it has named. Their result joins the route's own answer.</summary>
    public async Task<object?> AfterAsync(HttpContext context, TimeSpan longest, Func<ValueTask<object?>> act)
    {
        if (callers.Enter(context) is { } refusal)
            return refusal;

        var answer = await act();
        if (IsRefusal(answer) || context.ConcernedRuns() is not [_, ..] runs)
            return answer;

        return new LateResult(async http =>
            await callers.WaitAsync(http, new(runs, longest)) ?? Joined(http, await WorstAsync(runs, http), await ValueOfAsync(answer)));
    }

    /// <summary>The status code is that of the result.</summary>
    public static IResult Joined(HttpContext context, RunResult result, object? value)
    {
        var body = value is null ? [] : JsonSerializer.SerializeToNode(value, ElsaJson.Options) as JsonObject ?? [];
        body["result"] = JsonSerializer.SerializeToNode(result.For(context.User), ElsaJson.Options);
        context.Response.Headers.Location = RunLinks.Of(result.Run).Result;
        return ElsaJson.Json(body, StatusOf(context, result));
    }

    private static int StatusOf(HttpContext context, RunResult result)
    {
        var wasCancelAsked = PatternOf(context).EndsWith("cancel", StringComparison.Ordinal);
        return wasCancelAsked && result.Status == "cancelled" ? StatusCodes.Status200OK : result.StatusCode;
    }

    private static string PatternOf(HttpContext context) => (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText ?? "";

    /// <summary>A stream of events does its own waiting.</summary>
    private static string? ReadRun(HttpContext context)
    {
        var pattern = PatternOf(context);
        var isReading = HttpMethods.IsGet(context.Request.Method)
            && Readings.Any(route => pattern.StartsWith(route, StringComparison.Ordinal))
            && !pattern.EndsWith("/events", StringComparison.Ordinal);
        return isReading ? (string?)context.GetRouteValue("id") : null;
    }

    private static bool IsRefusal(object? answer) =>
        answer is IStatusCodeHttpResult { StatusCode: >= StatusCodes.Status300MultipleChoices };

    private static async Task<object?> ValueOfAsync(object? answer) => answer switch
    {
        LateJson late => await late.ReadAsync(),
        IValueHttpResult result => result.Value,
        IResult => null,
        _ => answer,
    };

    /// <summary>The route keeps its body, and gets the status code of the run's result.</summary>
    private async Task<IResult> ReadAsync(HttpContext context, CallerWait wait, Func<ValueTask<object?>> read)
    {
        if (await callers.WaitAsync(context, wait) is { } refusal)
            return refusal;

        var status = (await WorstAsync(wait.Runs, context)).StatusCode;
        var answer = await read();
        if (!IsRefusal(answer))
        {
            context.Response.OnStarting(() =>
            {
                context.Response.StatusCode = status;
                return Task.CompletedTask;
            });
        }

        return answer as IResult ?? Results.Ok(answer);
    }

    private async Task<RunResult> WorstAsync(IReadOnlyList<string> runs, HttpContext context)
    {
        var all = new List<RunResult>();
        foreach (var run in runs)
            all.Add((await results.ReadAsync(run, context.RequestAborted)).Result);
        return all.MaxBy(result => result.StatusCode)!;
    }
}
