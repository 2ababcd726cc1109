using System.Net;
using k8s.Models;

namespace Masterplan.Activities.Kubernetes;

/// <summary>Answers a preview in the place of a cluster that does not exist yet: it has no objects.</summary>
internal sealed class EmptyApiServer : HttpMessageHandler
{
    private static readonly string[] Lists = [ApiPath.List<V1Node>(), ApiPath.List<V1Pod>()];

    public static KubernetesApi Api { get; } =
        new("the new cluster", new(new EmptyApiServer()) { BaseAddress = new("https://new.invalid") });

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (!Lists.Contains(request.RequestUri!.AbsolutePath))
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound));

        var emptyList = new StringContent("""{"items": []}""");
        return Task.FromResult(new HttpResponseMessage { Content = emptyList });
    }
}
