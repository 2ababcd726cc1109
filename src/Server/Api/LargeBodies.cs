using System.Threading.RateLimiting;
using Masterplan.Runtime.Json;
using Microsoft.AspNetCore.WebUtilities;

namespace Masterplan.Server.Api;

/// <summary>A run needs many times the size of its request in memory, so large requests wait for room in a file.</summary>
internal sealed class LargeBodies(RequestDelegate next, TimeProvider clock, ConcurrencyLimiter bytes)
{
    private const int Small = 64 * 1024;
    private const int MemoryPerByte = 64;
    private const int WaitingBodies = 32;
    private const string RetryAfterSeconds = "10";

    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(30);

    /// <summary>Has one permit for each byte of the bodies that this much memory can hold.</summary>
    public static ConcurrencyLimiter LimiterFor(long memory) => new(new()
    {
        PermitLimit = (int)Math.Clamp(memory / MemoryPerByte, BodyLimit.Largest, 4 * BodyLimit.Largest),
        QueueLimit = WaitingBodies * BodyLimit.Largest,
    });

    /// <summary>The JSON parser leaves its buffers with the thread that ran it. A large body therefore gets a thread that ends.</summary>
    public static Task<T> ParseAsync<T>(long size, Func<T> parse) => size > RawJson.Large
        ? Task.Factory.StartNew(parse, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
        : Task.FromResult(parse());

    /// <summary>For a request whose body is stored, and whose caller now waits.</summary>
    public static void ReleaseRoom(HttpContext context) => context.Features.Get<RateLimitLease>()?.Dispose();

    public async Task InvokeAsync(HttpContext context)
    {
        var size = context.Request.Path.StartsWithSegments(WorkflowRequests.Base) ? await ReceiveAsync(context) : 0;
        using var room = size > Small ? await WaitForRoomAsync(size, context.RequestAborted) : null;
        if (size <= Small || room is { IsAcquired: true })
        {
            context.Features.Set(room);
            await next(context);
            return;
        }

        context.Response.Headers.RetryAfter = RetryAfterSeconds;
        const string Detail = "The server is busy with other large requests, and has started no run. Send the request again.";
        await Problems.Of(StatusCodes.Status503ServiceUnavailable, Detail).ExecuteAsync(context);
    }

    /// <summary>A slow sender must not take up room.</summary>
    private static async Task<long> ReceiveAsync(HttpContext context)
    {
        var request = context.Request;
        if (request.ContentLength <= Small)
            return request.ContentLength.Value;

        request.EnableBuffering();
        await request.Body.DrainAsync(context.RequestAborted);
        request.Body.Position = 0;
        return request.Body.Length;
    }

    private async Task<RateLimitLease?> WaitForRoomAsync(long size, CancellationToken aborted)
    {
        using var limit = new CancellationTokenSource(LongestWait, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, aborted);
        try
        {
            return await bytes.AcquireAsync((int)Math.Min(size, BodyLimit.Largest), either.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
