using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Messaging;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Masterplan.Server.Api;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.Mvc;

namespace Masterplan.Server.Pages;

internal static class HealthEndpoints
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public static void MapHealth(this IEndpointRouteBuilder app)
    {
        // Before authentication, which needs the database.
        app.MapGet("/health/live", () => Results.Ok(new { status = "live" })).AllowAnonymous().ShortCircuit();
        app.MapGet("/health/ready", ReadyAsync).AllowAnonymous().ShortCircuit();
    }

    /// <summary>The answer to any request while the server waits for its database, before it has routes and pages.</summary>
    public static IResult BeforeStart(HttpContext context, StoreOutage outage) => context.Request.Path.Value switch
    {
        "/health/live" => Results.Ok(new { status = "live" }),
        "/health/ready" => NotReady(outage.Reason, outage.Since),
        _ => DatabaseOutage.Answer(context, outage, hasPages: false),
    };

    private static async Task<IResult> ReadyAsync(
        IWorkflowInstances instances,
        IStoreStatus store,
        [FromServices] BrokerWatch? broker,
        [FromServices] KeyRingWatch? ring,
        [FromServices] ProviderFaults? signIn,
        CancellationToken cancellationToken)
    {
        if (store.Failure is { } known)
            return NotReady(known.Reason, known.Since);
        if (ring?.Failure is { } outdated)
            return NotReady(outdated, since: null);

        try
        {
            var open = await instances.OpenIncidentsAsync(cancellationToken)
                .WaitAsync(Patience, Surroundings.Current.Clock, cancellationToken);
            return (FindWeakness(store, broker) ?? signIn?.Failure) is { } reason
                ? Results.Ok(new { status = "degraded", reason, openIncidents = open.Count })
                : Results.Ok(new { status = "ready", openIncidents = open.Count });
        }
        catch (TimeoutException)
        {
            return NotReady(store.Failure?.Reason ?? $"The database does not answer within {Patience.TotalSeconds:0} s.", since: null);
        }
        catch (Exception exception) when (exception is RuntimeException or DbException || DatabaseOutage.Of(exception, store) is not null)
        {
            var outage = DatabaseOutage.Of(exception, store);
            return NotReady(outage?.Reason ?? exception.Message, outage?.Since);
        }
    }

    /// <summary>With these, all work still continues.</summary>
    private static string? FindWeakness(IStoreStatus store, BrokerWatch? broker)
    {
        if (store.ReadDisk() is { IsLow: true } disk)
            return disk.Warning;

        return broker?.Failure;
    }

    private static IResult NotReady(string reason, DateTimeOffset? since) =>
        Results.Json(new { status = "not ready", reason, since }, statusCode: StatusCodes.Status503ServiceUnavailable);
}

/// <summary>Answers 503 while the database cannot be used. Changes are refused at once: a delayed one would come when nobody expects
/// it.</summary>
internal static class DatabaseOutage
{
    public const string MetricsPath = "/metrics";

    private const string RetryAfterSeconds = "5";

    /// <summary>No key can be checked without the database, so a scrape gets only what the readiness probe shows to everybody.</summary>
    private const string OnlyMetric = """
        # TYPE masterplan_store_available gauge
        masterplan_store_available{otel_scope_name="Masterplan.Runtime"} 0

        """;

    public static void UseDatabaseOutage(this IApplicationBuilder app, IStoreStatus status) => app.Use(async (context, next) =>
    {
        if (status.Outage is { } known && (IsScrape(context.Request) || !IsRead(context.Request)))
        {
            await Answer(context, known).ExecuteAsync(context);
            return;
        }

        using var request = status.BeginRequest();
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
        return exception is StoreException { Fault: StoreFault.Away or StoreFault.Full or StoreFault.ReadOnly or StoreFault.Disk }
            ? new(status.Failure?.Since ?? Surroundings.Current.Clock.GetUtcNow(), exception.Message) : null;
    }

    private static bool IsRead(HttpRequest request) => HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);

    private static bool IsScrape(HttpRequest request) => IsRead(request) && request.Path == MetricsPath;

    public static IResult Answer(HttpContext context, StoreOutage outage, bool hasPages = true)
    {
        if (IsScrape(context.Request))
            return Results.Text(OnlyMetric, "text/plain; version=0.0.4");

        context.Response.Headers.RetryAfter = RetryAfterSeconds;
        context.Response.Headers.CacheControl = "no-store";
        var reason = $"{outage.Reason} This began at {outage.Since:u}. Active runs wait, and continue when the database is back.";
        return hasPages && context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase)
            ? new Message("The database is away", reason).Answer(StatusCodes.Status503ServiceUnavailable)
            : Problems.Of(StatusCodes.Status503ServiceUnavailable, reason, exitCode: ExitCodes.Store);
    }
}
