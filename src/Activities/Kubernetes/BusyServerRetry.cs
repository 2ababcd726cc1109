using System.Net;
using Masterplan.Activities.Workflows.Steps;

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

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        for (var retries = 0; ; retries++)
        {
            var response = await base.SendAsync(request, cancellationToken);
            var isBusy = response.StatusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable;
            var pause = response.Headers.RetryAfter?.Delta ?? ShortPause;
            if (!isBusy || !ReadsObjects(request) || retries == MostRetries || pause > AskedPause)
                return response;

            response.Dispose();
            await Task.Delay(tempo.ToReal(pause), clock, cancellationToken);
        }
    }

    /// <summary>The status of a health endpoint or of a proxied Service is itself the answer.</summary>
    private static bool ReadsObjects(HttpRequestMessage request)
    {
        var segments = request.RequestUri!.AbsolutePath.Split('/');
        return request.Method == HttpMethod.Get && segments is [_, "api" or "apis", ..] && !segments.Contains("proxy");
    }
}
