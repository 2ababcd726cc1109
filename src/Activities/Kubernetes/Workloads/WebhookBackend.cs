using k8s.Models;
using Masterplan.Activities.Kubernetes.Admission;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>
/// The ready pods of a webhook that fails closed, and that its own pods need to start.
/// Without the last of them, none ever starts again.
/// </summary>
internal sealed record WebhookBackend(string Webhook, IReadOnlyList<V1Pod> Pods)
{
    public const string Remedy = "Add a replica on another node, or exempt its namespace from the webhook";

    public static string Reason(string webhook) =>
        $"it is the last backend of the webhook '{webhook}', which would refuse its successor";

    public static async Task<List<WebhookBackend>> ReadAsync(
        KubernetesApi api, CancellationToken cancellationToken)
    {
        var configurations = await WebhookConfiguration.ListAsync(api, cancellationToken);
        var backends = new List<WebhookBackend>();
        var failingClosed = configurations
            .SelectMany(one => one.Webhooks)
            .Where(WebhookConfiguration.FailsClosed);
        foreach (var webhook in failingClosed)
        {
            if (await PodsAsync(api, webhook, cancellationToken) is { Count: > 0 } pods)
                backends.Add(new(WebhookConfiguration.NameOf(webhook), pods));
        }

        return backends;
    }

    /// <summary>
    /// By the pod's uid, the webhooks whose last backend must stay. Drains side by side choose the same pod.
    /// </summary>
    public static async Task<Dictionary<string, string>> LastAsync(
        KubernetesApi api, CancellationToken cancellationToken)
    {
        var backends = await ReadAsync(api, cancellationToken);
        var nodes = backends.Count == 0 ? [] : await api.NodesAsync(cancellationToken);
        var staying = nodes.Where(node => !node.IsCordoned()).Select(node => node.Name()).ToHashSet();

        var last = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (webhook, pods) in backends)
        {
            if (!pods.Any(pod => staying.Contains(pod.Spec.NodeName)))
                last[pods.Select(pod => pod.Uid()).Min(StringComparer.Ordinal)!] = webhook;
        }

        return last;
    }

    public bool IsOnly(WorkloadId workload) => Pods.All(pod => WorkloadId.Of(pod) == workload);

    private static async Task<List<V1Pod>> PodsAsync(
        KubernetesApi api, JsonObject webhook, CancellationToken cancellationToken)
    {
        if (webhook["clientConfig"]?["service"] is not { } target)
            return [];

        var home = $"{target["namespace"]}";
        var space = await api.GetAsync(ApiPath.Of<V1Namespace>(home), cancellationToken);
        if (space is null || !VitalWrites.IncludeBackend(webhook, space))
            return [];

        var service = await api.GetAsync(ApiPath.Of<V1Service>(home, $"{target["name"]}"), cancellationToken);
        if (service?["spec"]?["selector"] is not JsonObject { Count: > 0 } selector)
            return [];

        var pods = await api.PodsAsync(new(home), cancellationToken);
        var ready = pods
            .Where(pod => LabelRules.HaveAll(pod.Metadata.Labels, selector))
            .Where(pod => pod.Metadata.DeletionTimestamp is null && Workload.IsReady(pod))
            .ToList();
        return ready.TrueForAll(pod => VitalWrites.SelectsObject(webhook, pod.Metadata.Labels)) ? ready : [];
    }
}
