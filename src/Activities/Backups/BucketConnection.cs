using Amazon.Runtime;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>Refuses web pages. The SDK would take one for an empty list, or for the confirmation of an upload.</summary>
internal sealed class BucketConnection(BucketAddress address) : HttpClientFactory, IDisposable
{
    private readonly HttpClient _http = new(new PageFilter(address)) { Timeout = Timeout.InfiniteTimeSpan };

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => _http;

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    public void Dispose() => _http.Dispose();

    private sealed class PageFilter(BucketAddress address)
        : DelegatingHandler(Surroundings.Current.Transport(new SocketsHttpHandler { AllowAutoRedirect = false }))
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            var status = response.StatusCode;

            // Swift labels its empty answers as HTML.
            var isEmpty = status == System.Net.HttpStatusCode.NoContent || response.Content.Headers.ContentLength == 0;
            if (isEmpty || response.Content.Headers.ContentType?.MediaType != "text/html")
                return response;

            response.Dispose();
            throw new BucketException(
                $"Bucket '{address}' answered with a web page (status {(int)status}) instead of the S3 protocol. "
                + "Check its address, and any proxy on the way.",
                Transience.IsTransient(status));
        }
    }
}
