using System.Net;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Kubernetes;

public sealed class BusyServerRetryTests
{
    [Theory]
    [InlineData("GET", "/api/v1/nodes", 429, 1, 4)]
    [InlineData("GET", "/apis/apps/v1/deployments", 503, null, 4)]
    [InlineData("GET", "/api/v1/nodes", 429, 8, 1)]
    [InlineData("GET", "/api/v1/nodes", 500, null, 1)]
    [InlineData("GET", "/readyz", 503, null, 1)]
    [InlineData("GET", "/api/v1/namespaces/shop/services/web:80/proxy/health", 503, null, 1)]
    [InlineData("POST", "/api/v1/namespaces/shop/pods/web/eviction", 429, 1, 1)]
    public async Task Only_a_read_of_objects_is_repeated(string method, string path, int status, int? seconds, int requests)
    {
        var server = new Refusing((HttpStatusCode)status, seconds);
        using var http = new HttpClient(new BusyServerRetry(server, TimeProvider.System, new Tempo(Speed: 1000)));
        using var request = new HttpRequestMessage(new(method), $"https://127.0.0.1{path}");

        using var response = await http.SendAsync(request, TestContext.Current.CancellationToken);

        ((int)response.StatusCode, server.Requests).ShouldBe((status, requests));
    }

    private sealed class Refusing(HttpStatusCode status, int? seconds) : HttpMessageHandler
    {
        public int Requests { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests++;
            var response = new HttpResponseMessage(status);
            if (seconds is not null)
                response.Headers.RetryAfter = new(TimeSpan.FromSeconds(seconds.Value));
            return Task.FromResult(response);
        }
    }
}
