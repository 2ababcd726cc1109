using System.Net;

namespace Masterplan.Activities.Kubernetes;

/// <summary>Answers a preview in the place of a cluster that does not exist yet: it has no objects.</summary>
internal sealed class EmptyApiServer : HttpMessageHandler
{
    public static KubernetesApi Api { get; } =
        new("the new cluster", new(new EmptyApiServer()) { BaseAddress = new("https://new.invalid") });

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        Task.FromResult(request.RequestUri!.AbsolutePath is "/api/v1/nodes" or "/api/v1/pods"
            ? new HttpResponseMessage { Content = new StringContent("""{"items": []}""") }
            : new HttpResponseMessage(HttpStatusCode.NotFound));
}
