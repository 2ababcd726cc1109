using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Masterplan.Activities.Kubernetes;

/// <summary>The calls for nodes and pods, which KubernetesClient makes with its models.</summary>
internal sealed partial class KubernetesApi
{
    private ModelClient? _client;

    private ICoreV1Operations Core => LazyInitializer.EnsureInitialized(ref _client, () => new(this, http)).CoreV1;

    public async Task<IReadOnlyList<V1Node>> NodesAsync(CancellationToken cancellationToken = default) =>
        [.. (await Core.ListNodeAsync(cancellationToken: cancellationToken)).Items];

    public async Task<V1Node?> NodeAsync(string name, CancellationToken cancellationToken = default)
    {
        try
        {
            return await Core.ReadNodeAsync(ApiPath.Escape(name), cancellationToken: cancellationToken);
        }
        catch (KubernetesException missing) when (missing.Answer?.Status == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    public async Task<IReadOnlyList<V1Pod>> PodsAsync(PodQuery query, CancellationToken cancellationToken)
    {
        var (space, labels, fields, limit) = query;
        if (space is null)
        {
            var all = await Core.ListPodForAllNamespacesAsync(
                labelSelector: labels, fieldSelector: fields, limit: limit, cancellationToken: cancellationToken);
            return [.. all.Items];
        }

        var pods = await Core.ListNamespacedPodAsync(
            ApiPath.Escape(space), labelSelector: labels, fieldSelector: fields, limit: limit, cancellationToken: cancellationToken);
        return [.. pods.Items];
    }

    public Task<IReadOnlyList<V1Pod>> PodsOfAsync(JsonObject workload, CancellationToken cancellationToken) =>
        PodsAsync(PodQuery.Of(workload), cancellationToken);

    public async Task<IReadOnlyList<V1Pod>> PodsOnAsync(string node, CancellationToken cancellationToken = default)
    {
        // An empty name would select all pods that wait for a node.
        if (string.IsNullOrWhiteSpace(node))
            return [];

        return await PodsAsync(new(Fields: $"spec.nodeName={node}"), cancellationToken);
    }

    /// <summary>Does not wait for the kubelet. False if the pod is gone, or a successor has its name.</summary>
    public async Task<bool> ForceDeleteAsync(V1Pod pod, CancellationToken cancellationToken)
    {
        var options = new V1DeleteOptions { GracePeriodSeconds = 0, Preconditions = new() { Uid = pod.Uid() } };
        try
        {
            await Core.DeleteNamespacedPodAsync(pod.Name(), pod.Namespace(), options, cancellationToken: cancellationToken);
            return true;
        }
        catch (KubernetesException refusal) when (refusal.Answer?.Status is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            return false;
        }
    }

    /// <summary>Returns the refusal of a PodDisruptionBudget; null if the pod was evicted or is gone.</summary>
    public async Task<string?> EvictAsync(V1Pod pod, bool dryRun, CancellationToken cancellationToken = default)
    {
        var eviction = new V1Eviction
        {
            Metadata = new() { Name = pod.Name(), NamespaceProperty = pod.Namespace() },
            DeleteOptions = dryRun ? new() { DryRun = ["All"] } : null,
        };
        try
        {
            await Core.CreateNamespacedPodEvictionAsync(
                eviction.Initialize(), pod.Name(), pod.Namespace(), dryRun ? "All" : null, cancellationToken: cancellationToken);
            return null;
        }
        catch (KubernetesException missing) when (missing.Answer?.Status == HttpStatusCode.NotFound)
        {
            return null;
        }
        catch (KubernetesException refusal) when (refusal.Answer is (HttpStatusCode.TooManyRequests, var budget))
        {
            return budget;
        }
    }

    /// <summary>For a user's own activity. It reports errors as KubernetesClient's manual says.</summary>
    public IKubernetes CreateClient(CancellationToken attempt) => new OwnClient(http, attempt);

    private sealed class OwnClient(HttpClient connection, CancellationToken attempt)
        : k8s.Kubernetes(new() { Host = $"{connection.BaseAddress}", DisableHttp2 = true })
    {
        protected override async Task<HttpResponseMessage> SendRequestRaw(
            string requestContent, HttpRequestMessage httpRequest, CancellationToken cancellationToken)
        {
            using var both = CancellationTokenSource.CreateLinkedTokenSource(attempt, cancellationToken);
            var response = await connection.SendAsync(httpRequest, both.Token);
            response.RequestMessage = httpRequest;
            if (response.IsSuccessStatusCode)
                return response;

            var body = await response.Content.ReadAsStringAsync(both.Token);
            var request = $"{httpRequest.Method} '{httpRequest.RequestUri!.AbsolutePath}'";
            throw new HttpOperationException($"{request} failed with status {response.StatusCode:D}: {Message(body)}")
            {
                Request = new(httpRequest, requestContent),
                Response = new(response, body),
            };
        }
    }

    /// <summary>Sends through the gateway's connection, so that its trust, retries, deadlines and errors apply.</summary>
    private sealed class ModelClient(KubernetesApi gateway, HttpClient connection)
        : k8s.Kubernetes(new() { Host = $"{connection.BaseAddress}", DisableHttp2 = true })
    {
        protected override async Task<HttpResponseMessage> SendRequestRaw(
            string requestContent, HttpRequestMessage httpRequest, CancellationToken cancellationToken)
        {
            var response = await connection.SendAsync(httpRequest, cancellationToken);
            var what = $"{VerbOf(httpRequest.Method)} '{httpRequest.RequestUri!.PathAndQuery}'";
            if (!response.IsSuccessStatusCode)
                await gateway.TextAsync(response, what, cancellationToken);

            response.RequestMessage = httpRequest;
            return response;
        }

        private static string VerbOf(HttpMethod method) => method.Method switch
        {
            "GET" => "Reading",
            "DELETE" => "Deleting",
            _ => "Requesting",
        };
    }
}

/// <summary>Without a namespace, it selects among the pods of all.</summary>
internal sealed record PodQuery(string? Namespace = null, string? Labels = null, string? Fields = null, int? Limit = null)
{
    /// <summary>The pods that a workload selects by its labels.</summary>
    public static PodQuery Of(JsonObject workload)
    {
        var labels = workload["spec"]!["selector"]!["matchLabels"]!.AsObject().Select(label => $"{label.Key}={label.Value}");
        return new($"{workload["metadata"]!["namespace"]}", string.Join(',', labels));
    }
}
