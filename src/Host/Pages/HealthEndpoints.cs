using Masterplan.Activities.Steps;
using Masterplan.Host.Api;
using Masterplan.Host.Clusters.Messaging;
using Masterplan.Host.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Microsoft.AspNetCore.Mvc;

namespace Masterplan.Host.Pages;

internal static class HealthEndpoints
{
    public static void MapHealth(this IEndpointRouteBuilder app)
    {
        // Before authentication, which needs the database.
        app.MapGet("/health/live", () => Results.Ok(new { status = "live" })).AllowAnonymous().ShortCircuit();
        app.MapGet("/health/ready", ReadyAsync).AllowAnonymous().ShortCircuit();
    }

    private static async Task<IResult> ReadyAsync(
        IWorkflowInstances instances, IStoreStatus store, [FromServices] HostMessagePublisher? post, CancellationToken cancellationToken)
    {
        try
        {
            var open = await instances.OpenIncidentsAsync(cancellationToken);
            // Ready all the same: no other host could do more.
            if (store.Outage is { } outage)
                return Results.Ok(new { status = "degraded", reason = outage.Reason, since = outage.Since, openIncidents = open.Count });
            // Without the broker, all work continues, only later.
            return post?.Failure is { } failure
                ? Results.Ok(new
                {
                    status = "degraded", reason = $"The broker is away, hosts look into the database instead. {failure}",
                    openIncidents = open.Count,
                })
                : Results.Ok(new { status = "ready", openIncidents = open.Count });
        }
        catch (Exception exception) when (exception is RuntimeException || DatabaseOutage.Of(exception, store) is not null)
        {
            var outage = DatabaseOutage.Of(exception, store);
            return Results.Json(new { status = "not ready", reason = outage?.Reason ?? exception.Message, since = outage?.Since },
                statusCode: StatusCodes.Status503ServiceUnavailable);
        }
    }
}

/// <summary>Answers 503 while the database cannot be used. Changes are refused at once: a delayed one would come when nobody expects
/// it.</summary>
internal static class DatabaseOutage
{
    private const string RetryAfterSeconds = "5";

    public static void UseDatabaseOutage(this IApplicationBuilder app, IStoreStatus status) => app.Use(async (context, next) =>
    {
        if (status.Outage is { } known && !HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method))
        {
            await Answer(context, known).ExecuteAsync(context);
            return;
        }

        try
        {
            await next(context);
        }
        catch (Exception exception) when (Of(exception, status) is not null && !context.Response.HasStarted)
        {
            await Answer(context, Of(exception, status)!).ExecuteAsync(context);
        }
    });

    public static StoreOutage? Of(Exception exception, IStoreStatus status)
    {
        for (var inner = exception; inner is not null; inner = inner.InnerException)
            if (inner is DbException error && status.Explain(error) is { } outage)
                return outage;
        return exception is StoreException { Fault: StoreFault.Away or StoreFault.Full }
            ? status.Outage ?? new(Surroundings.Current.Clock.GetUtcNow(), exception.Message) : null;
    }

    private static IResult Answer(HttpContext context, StoreOutage outage)
    {
        context.Response.Headers.RetryAfter = RetryAfterSeconds;
        context.Response.Headers.CacheControl = "no-store";
        var reason = $"{outage.Reason} This began at {outage.Since:u}. Active runs wait, and continue when the database is back.";
        return context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase)
            ? new Message("The database is away", reason).Answer(StatusCodes.Status503ServiceUnavailable)
            : Problems.Of(StatusCodes.Status503ServiceUnavailable, reason, exitCode: ExitCodes.Store);
    }
}
