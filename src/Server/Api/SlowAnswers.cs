using Masterplan.Operations.Access;
using Microsoft.AspNetCore.Http.Features;

namespace Masterplan.Server.Api;

/// <summary>
/// A proxy gives up a request whose answer does not begin in time, nginx after 60 s. Before that, this ends the proxy's request with an
/// address at which the same answer is awaited again. nginx follows it unseen, and so do Masterplan's commands.
/// </summary>
internal sealed class SlowAnswers(RequestDelegate next, TimeProvider clock, ProxyPatience patience, Func<bool> isOnlyHost)
{
    /// <summary>The header of a client that follows a 303 to an address with <see cref="Ticket"/>.</summary>
    public const string Follows = "Masterplan-Follows";

    /// <summary>A parameter, and not a route, because a proxy may pass only some paths.</summary>
    public const string Ticket = "masterplan-answer";

    /// <summary>nginx allows ten internal redirects, and its configuration may need some.</summary>
    public const int MostRedirects = 8;

    private static readonly TimeSpan LongestAbsence = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, HeldAnswer> _unclaimed = new(StringComparer.Ordinal);

    public Task InvokeAsync(HttpContext context)
    {
        if (!IsProxied(context.Request) || !(IsOfCommand(context.Request) || IsOfNginx(context.Request)))
            return next(context);

        return context.Request.Query[Ticket] is [{ } ticket] ? ContinueAsync(context, ticket) : BeginAsync(context);
    }

    /// <summary>
    /// nginx does not name itself. Unlike HAProxy, Traefik and Caddy, it closes its connections: before 1.29.7 by default,
    /// and since then with the header Connection that docs/server.md demands.
    /// </summary>
    public static bool IsOfNginx(HttpRequest request) => request.Headers.Upgrade.Count == 0
        && (HttpProtocol.IsHttp10(request.Protocol) || request.Headers.Connection.ToString().ToLowerInvariant() is "close" or "upgrade");

    private static bool IsProxied(HttpRequest request) =>
        request.Headers.ContainsKey("X-Forwarded-For") || request.Headers.ContainsKey("X-Original-For");

    private static bool IsOfCommand(HttpRequest request) => request.Headers.ContainsKey(Follows);

    private async Task BeginAsync(HttpContext context)
    {
        var connection = new Connection(context);
        using var answer = new HeldAnswer(context);
        await Task.WhenAll(DeliverAsync(answer, connection), answer.ProduceAsync(() => next(context)));
    }

    private async Task ContinueAsync(HttpContext context, string ticket)
    {
        // nginx sends the first request's body again.
        await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
        if (_unclaimed.TryGetValue(ticket, out var answer) && answer.Authorization == context.Request.Headers.Authorization
            && _unclaimed.TryRemove(ticket, out _))
        {
            await DeliverAsync(answer, new(context));
            return;
        }

        const string Detail = "The answer to this request is lost, perhaps with a restart. `masterplan runs` shows what has started.";
        await Problems.Of(StatusCodes.Status502BadGateway, Detail).ExecuteAsync(context);
    }

    private async Task DeliverAsync(HeldAnswer answer, Connection connection)
    {
        // The last wait has no limit here, because the proxy's own may have been raised.
        var longest = connection.IsOfCommand || answer.Redirects++ < MostRedirects ? patience.Longest : Timeout.InfiniteTimeSpan;
        try
        {
            await answer.Started.WaitAsync(longest, clock, connection.Closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // Of several hosts, the proxy might ask another one for the answer.
            if (!answer.HasStarted && !connection.Closed.IsCancellationRequested && isOnlyHost())
            {
                await RedirectAsync(answer, connection);
                return;
            }

            await answer.Started.WaitAsync(connection.Closed);
            await answer.CopyToAsync(connection.Response, connection.Body, connection.Closed);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException or InvalidOperationException)
        {
            answer.Abort();
            connection.Lifetime.Abort();
        }
    }

    private async Task RedirectAsync(HeldAnswer answer, Connection connection)
    {
        await answer.KeepRequestAsync(connection.Closed);
        var ticket = Accounts.RandomText();
        _unclaimed[ticket] = answer;
        _ = AbandonAsync(ticket);

        // If another proxy passes this on, no pipeline must take it for a success.
        var (status, header) = connection.IsOfCommand
            ? (StatusCodes.Status303SeeOther, "Location")
            : (StatusCodes.Status503ServiceUnavailable, "X-Accel-Redirect");
        connection.Response.StatusCode = status;
        connection.Response.Headers[header] = $"{connection.Path}?{Ticket}={ticket}";
        connection.Response.Headers.ContentLength = 0;
        // The first request still works, so its connection can take no other.
        connection.Response.Headers.Connection = "close";
        await connection.Body.CompleteAsync();
    }

    private async Task AbandonAsync(string ticket)
    {
        await Task.Delay(LongestAbsence, clock);
        if (_unclaimed.TryRemove(ticket, out var answer))
            answer.Abort();
    }

    /// <summary>The server's own features of a request, before <see cref="HeldAnswer"/> replaces them.</summary>
    private sealed class Connection(HttpContext context)
    {
        public IHttpResponseFeature Response { get; } = context.Features.GetRequiredFeature<IHttpResponseFeature>();

        public IHttpResponseBodyFeature Body { get; } = context.Features.GetRequiredFeature<IHttpResponseBodyFeature>();

        public IHttpRequestLifetimeFeature Lifetime { get; } = context.Features.GetRequiredFeature<IHttpRequestLifetimeFeature>();

        public CancellationToken Closed { get; } = context.RequestAborted;

        public string Path { get; } = context.Request.Path.ToUriComponent();

        public bool IsOfCommand { get; } = SlowAnswers.IsOfCommand(context.Request);
    }
}

/// <summary>How long a proxy's request may wait for the beginning of its answer.</summary>
internal sealed record ProxyPatience(TimeSpan Longest)
{
    public static ProxyPatience Default { get; } = new(TimeSpan.FromSeconds(50));
}
