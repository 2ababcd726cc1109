using System.Net;

namespace Masterplan.Activities.Kubernetes;

/// <summary>Answers a preview in the place of a cluster that does not exist yet: it has no objects.</summary>
internal sealed class EmptyApiServer : HttpMessageHandler
{
    public static KubernetesApi Api { get; } =
        new("the new cluster", new(new EmptyApiServer()) { BaseAddress = new("https://new.invalid") });

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri!.AbsolutePath is not ("/api/v1/nodes" or "/api/v1/pods"))
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound));

        var emptyList = new StringContent("""{"items": []}""");
        return Task.FromResult(new HttpResponseMessage { Content = emptyList });
    }
}
