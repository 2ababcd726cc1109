using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Api;

/// <summary>Limits the requests that wait for runs, and ends their waits.</summary>
internal sealed class WaitingCallers(IRunResults results, Accounts accounts, IHostApplicationLifetime lifetime, TimeProvider clock)
{
    public const int Most = 2_000;

    /// <summary>The callers of open endpoints must leave room for the others.</summary>
    public const int MostAnonymous = 200;

    private const string RetryAfterSeconds = "10";

    private int _count;
    private int _anonymous;

    public int Count => _count;

    /// <summary>Takes a place until the request ends. Call it before anything starts. Returns the refusal, or null.</summary>
    public IResult? Enter(HttpContext context)
    {
        var anonymous = context.User.Identity is { IsAuthenticated: true } ? 0 : 1;
        var (count, others) = (Interlocked.Increment(ref _count), Interlocked.Add(ref _anonymous, anonymous));
        context.Response.OnCompleted(() =>
        {
            Interlocked.Decrement(ref _count);
            Interlocked.Add(ref _anonymous, -anonymous);
            return Task.CompletedTask;
        });

        var isFull = count > Most || (anonymous > 0 && others > MostAnonymous);
        return isFull ? Unavailable(context, "Too many callers are waiting, so nothing was started. Send the request again.") : null;
    }

    /// <summary>Returns the refusal of a caller who must not get a result, or null.</summary>
    public async Task<IResult?> WaitAsync(HttpContext context, CallerWait wait)
    {
        await AuditTrail.ConcludeAsync();
        LargeBodies.ReleaseRoom(context);

        var longest = TimeSpan.FromTicks(Math.Clamp(wait.Longest.Ticks, 0, PreferredWait.Longest.Ticks));
        using var limit = new CancellationTokenSource(longest, clock);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, context.RequestAborted, lifetime.ApplicationStopping);
        var settled = Task.WhenAll(wait.Runs.Select(run => results.WaitAsync(run, wait.Answer, over.Token)));
        var first = await Task.WhenAny(settled, wait.Early ?? settled);
        await over.CancelAsync();
        context.RequestAborted.ThrowIfCancellationRequested();

        // 202 would look like a success to a pipeline.
        if (first.IsCanceled && lifetime.ApplicationStopping.IsCancellationRequested)
            return Unavailable(context, "The server is stopping, and the run continues afterwards.", RunLinks.Of(wait.Runs[0]));
        if (context.User.Identity is { IsAuthenticated: true } && !context.User.IsCurrent(accounts, clock.GetUtcNow()))
            return Results.Unauthorized();

        if (PreferredWait.Of(context.Request) is not null)
            context.Response.Headers["Preference-Applied"] = $"wait={longest.TotalSeconds:0}";
        return null;
    }

    private static IResult Unavailable(HttpContext context, string detail, RunLinks? links = null)
    {
        context.Response.Headers.RetryAfter = RetryAfterSeconds;
        return Problems.Of(StatusCodes.Status503ServiceUnavailable, detail, links: links);
    }
}

/// <summary>It ends when all its runs have ended or are suspended.</summary>
internal sealed record CallerWait(IReadOnlyList<string> Runs, TimeSpan Longest)
{
    /// <summary>This answer of the workflow ends the wait too.</summary>
    public AwaitedAnswer? Answer { get; init; }

    /// <summary>The same answer, if it arrives before it is stored.</summary>
    public Task? Early { get; init; }
}

/// <summary>Finds its answer after the endpoint has returned, so that a waiting request's body can leave the memory.</summary>
internal sealed class LateResult(Func<HttpContext, Task<IResult>> answer) : IResult
{
    public async Task ExecuteAsync(HttpContext httpContext)
    {
        try
        {
            await (await answer(httpContext)).ExecuteAsync(httpContext);
        }
        catch (OperationCanceledException) when (httpContext.RequestAborted.IsCancellationRequested)
        {
            // The caller has gone.
        }
        catch (Exception exception) when (!httpContext.Response.HasStarted && Problems.Of(exception) is { } problem)
        {
            await problem.ExecuteAsync(httpContext);
        }
    }
}
