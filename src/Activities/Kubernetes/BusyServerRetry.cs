using System.Net;
using Masterplan.Activities.Workflows.Steps;
using Polly;

namespace Masterplan.Activities.Kubernetes;

/// <summary>
/// Repeats a read of objects that a busy API server has refused. A step begins again with its first read, so one
/// that reads dozens of objects would rarely get through.
/// </summary>
internal sealed class BusyServerRetry(HttpMessageHandler connection, TimeProvider clock, Tempo tempo)
    : DelegatingHandler(connection)
{
    private const int MostRetries = 3;

    /// <summary>The API server asks for this pause in Retry-After, unless it is heavily overloaded.</summary>
    private static readonly TimeSpan AskedPause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(200);

    private readonly ResiliencePipeline<HttpResponseMessage> _retries =
        new ResiliencePipelineBuilder<HttpResponseMessage> { TimeProvider = clock }.AddRetry(new()
        {
            MaxRetryAttempts = MostRetries,
            ShouldHandle = new PredicateBuilder<HttpResponseMessage>().HandleResult(IsBrieflyBusy),
            DelayGenerator = retry => new(tempo.ToReal(PauseOf(retry.Outcome.Result!))),
        }).Build();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (!ReadsObjects(request))
            return await base.SendAsync(request, cancellationToken);

        return await _retries.ExecuteAsync(async token => await base.SendAsync(request, token), cancellationToken);
    }

    private static TimeSpan PauseOf(HttpResponseMessage response) => response.Headers.RetryAfter?.Delta ?? ShortPause;

    private static bool IsBrieflyBusy(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable && PauseOf(response) <= AskedPause;

    /// <summary>The status of a health endpoint or of a proxied Service is itself the answer.</summary>
    private static bool ReadsObjects(HttpRequestMessage request)
    {
        var segments = request.RequestUri!.AbsolutePath.Split('/');
        return request.Method == HttpMethod.Get && segments is [_, "api" or "apis", ..] && !segments.Contains("proxy");
    }
}
