using System.Diagnostics.Metrics;
using Polly;
using Polly.Retry;
using RestSharp.Interceptors;

namespace Masterplan.Exoscale.Http;

/// <summary>Handlers from the outside in: retry → rate → error → parse → sign → connection.</summary>
internal static class HandlerChain
{
    internal static HttpMessageHandler Create(ExoscaleOptions options, TimeProvider clock, HttpMessageHandler connection)
    {
        var waits = new RetryWaits(options.RetryDelay, options.MaxRetryDelay, options.Speed);
        return Link(
            connection,
            new SignHandler(options.ApiKey, options.ApiSecret, clock),
            new ParseHandler(options.AttemptTimeout, clock),
            new ErrorHandler(clock),
            new RateHandler(options.MaxConcurrency, waits, clock),
            new RetryHandler(options.MaxRetries, waits, clock) { Observer = options.Observer });
    }

    private static HttpMessageHandler Link(HttpMessageHandler innermost, params IEnumerable<DelegatingHandler> outwards) =>
        outwards.Aggregate(innermost, (inner, outer) =>
        {
            outer.InnerHandler = inner;
            return outer;
        });
}

internal sealed class RetryHandler(int maxRetries, RetryWaits waits, TimeProvider clock) : DelegatingHandler
{
    private static readonly ResiliencePropertyKey<HttpRequestMessage> Request = new(nameof(Request));

    public Action<ExoscaleCall>? Observer { get; init; }

    private ResiliencePipeline Retries => field ??= new ResiliencePipelineBuilder { TimeProvider = clock }.AddRetry(new()
    {
        MaxRetryAttempts = maxRetries,
        ShouldHandle = new PredicateBuilder().Handle<ExoscaleException>(fault => fault.IsTransient),
        DelayGenerator = retry => new(waits.Before(retry.AttemptNumber, FaultOf(retry.Outcome).RetryAfter)),
        OnRetry = Report,
    }).Build();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (maxRetries == 0 || !IsSafeToRepeat(request.Method))
            return await base.SendAsync(request, cancellationToken);

        var context = ResilienceContextPool.Shared.Get(cancellationToken);
        context.Properties.Set(Request, request);
        try
        {
            return await Retries.ExecuteAsync(async attempt => await base.SendAsync(request, attempt.CancellationToken), context);
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    private static ExoscaleException FaultOf(Outcome<object> outcome) => (ExoscaleException)outcome.Exception!;

    private ValueTask Report(OnRetryArguments<object> retry)
    {
        var request = retry.Context.Properties.GetValue(Request, null!);
        var path = request.RequestUri!.AbsolutePath.Split("/v2/")[^1];
        Observer?.Invoke(ExoscaleCall.Failed(request.Method.Method, path, null, FaultOf(retry.Outcome)));
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Calls that are safe to repeat. Deleting a resource that no longer exists counts as success.
    /// </summary>
    internal static bool IsSafeToRepeat(HttpMethod method) =>
        method == HttpMethod.Get || method == HttpMethod.Delete;
}

/// <summary>Waits between attempts, in real time. They double from <c>First</c> on, or are what the API asked for, but never exceed
/// <c>Ceiling</c>.</summary>
internal sealed record RetryWaits(TimeSpan First, TimeSpan Ceiling, double Speed)
{
    internal TimeSpan Before(int repeat, TimeSpan? retryAfter) => Bounded(retryAfter ?? First * Math.Pow(2, Math.Min(repeat, 30)));

    internal TimeSpan Bounded(TimeSpan wait) => (wait < Ceiling ? wait : Ceiling) / Speed;
}

/// <summary>Marks a request that <see cref="SignHandler"/> must sign in any case.</summary>
internal sealed class SignatureDemand : Interceptor
{
    private static readonly HttpRequestOptionsKey<bool> Key = new(nameof(SignatureDemand));

    public static bool IsOn(HttpRequestMessage request) => request.Options.TryGetValue(Key, out _);

    public override ValueTask BeforeHttpRequest(HttpRequestMessage requestMessage, CancellationToken cancellationToken)
    {
        requestMessage.Options.Set(Key, true);
        return ValueTask.CompletedTask;
    }
}

/// <summary>Signs each attempt. The list of zones is signed only on demand, because Exoscale then refuses it to restricted
/// keys.</summary>
internal sealed class SignHandler(string key, string secret, TimeProvider clock) : DelegatingHandler
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Headers.Remove("Authorization");
        if (!IsPublic(request) || SignatureDemand.IsOn(request))
            request.Headers.TryAddWithoutValidation(
                "Authorization", await AuthorizationAsync(request, cancellationToken));
        return await base.SendAsync(request, cancellationToken);
    }

    private static bool IsPublic(HttpRequestMessage request) =>
        request.Method == HttpMethod.Get && request.RequestUri!.AbsolutePath.EndsWith("/v2/zone", StringComparison.Ordinal);

    private async Task<string> AuthorizationAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        var expires = (clock.GetUtcNow() + Lifetime).ToUnixTimeSeconds();
        return RequestSignature.Authorization(key, secret, request.Method.Method, request.RequestUri!, body, expires);
    }
}

internal sealed class RateHandler(int maxConcurrency, RetryWaits waits, TimeProvider clock) : DelegatingHandler
{
    private static readonly Meter Meter = new("Masterplan.Exoscale");
    private static readonly Counter<double> Waits = Meter.CreateCounter<double>(
        "masterplan.exoscale.rate_wait", "s", "How long the API has asked to wait, in all.");
    private readonly SemaphoreSlim _gate = new(maxConcurrency);
    private readonly Lock _lock = new();
    private long _notBefore;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            await PauseAsync(cancellationToken);
            return await base.SendAsync(request, cancellationToken);
        }
        catch (ExoscaleException e) when (e.RetryAfter is { } wait)
        {
            HoldBack(waits.Bounded(wait));
            throw;
        }
        finally
        {
            _gate.Release();
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _gate.Dispose();
        base.Dispose(disposing);
    }

    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        while (new DateTimeOffset(Volatile.Read(ref _notBefore), TimeSpan.Zero) - clock.GetUtcNow() is { Ticks: > 0 } wait)
            await Task.Delay(wait, clock, cancellationToken);
    }

    private void HoldBack(TimeSpan wait)
    {
        Waits.Add(wait.TotalSeconds);
        var until = (clock.GetUtcNow() + wait).UtcTicks;
        lock (_lock)
            _notBefore = Math.Max(_notBefore, until);
    }
}
