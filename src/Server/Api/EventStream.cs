using Masterplan.Operations.Access;
using Masterplan.Runtime.Json;

namespace Masterplan.Server.Api;

internal sealed class EventStream(HttpResponse response, TimeProvider clock)
{
    public const string ContentType = "text/event-stream";
    /// <summary>Keeps proxies from closing an idle stream, and detects clients that have gone.</summary>
    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);
    private readonly StringBuilder _pending = new();
    private long _written;

    public bool IsBeatDue => clock.GetElapsedTime(_written) >= Heartbeat;

    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        response.ContentType = ContentType;
        response.Headers.CacheControl = "no-store";
        response.Headers["X-Accel-Buffering"] = "no";
        await WriteAsync("retry: 2000\n\n", cancellationToken);
    }

    public Task BeatAsync(CancellationToken cancellationToken) => WriteAsync(": still here\n\n", cancellationToken);

    /// <summary>Keeps the event until the next write. The JSON has no line ends, so one line of data holds it.</summary>
    public void Add(string name, string? id, object data) =>
        _pending.Append($"{(id is null ? "" : $"id: {id}\n")}event: {name}\ndata: {RuntimeJson.Serialize(data)}\n\n");

    public Task SendAsync(string name, string? id, object data, CancellationToken cancellationToken)
    {
        Add(name, id, data);
        return FlushAsync(cancellationToken);
    }

    public Task FlushAsync(CancellationToken cancellationToken) => WriteAsync("", cancellationToken);

    private async Task WriteAsync(string text, CancellationToken cancellationToken)
    {
        if (_pending.Length + text.Length > 0)
            _written = clock.GetTimestamp();
        await response.WriteAsync(_pending + text, cancellationToken);
        _pending.Clear();
        await response.Body.FlushAsync(cancellationToken);
    }
}

/// <summary>Streams a response until the client disconnects, its access ends, or the host stops.</summary>
internal sealed class LiveResult(Func<EventStream, CancellationToken, Task> write) : IResult
{
    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var stopping = httpContext.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(httpContext.RequestAborted, stopping);
        var watching = httpContext.RequestServices.GetRequiredService<Accounts>().WatchAsync(httpContext.User, over.Cancel, over.Token);
        try
        {
            var stream = new EventStream(httpContext.Response, httpContext.RequestServices.GetRequiredService<TimeProvider>());
            await stream.BeginAsync(over.Token);
            await write(stream, over.Token);
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // The client has gone, or lost access.
        }
        finally
        {
            await over.CancelAsync();
            await watching;
        }
    }
}
