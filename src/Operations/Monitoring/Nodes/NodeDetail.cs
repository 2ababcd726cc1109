using k8s;
using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Operations.Monitoring.Nodes;

/// <summary>A node as Kubernetes reports it. Without a node, the problem says why.</summary>
internal sealed record NodeDetail(V1Node? Node, IReadOnlyList<NodePod> Pods, IReadOnlyList<NodeEvent> Events, string? Problem = null)
{
    private const int MostEvents = 20;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    public static NodeDetail Unreachable { get; } = new(null, [], [], "No API server answers, so conditions, pods and events are unknown.");

    public static async Task<NodeDetail> ReadAsync(
        IServiceProvider services, ClusterPlan plan, string name, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Patience, services.GetRequiredService<TimeProvider>());
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            var api = await new ClusterScope(services, "", plan, either.Token).AnyApiServerAsync();
            return await ReadAsync(api, name, either.Token);
        }
        catch (Exception exception) when (Observed.IsNoAnswer(exception, cancellationToken))
        {
            return Unreachable;
        }
    }

    private static async Task<NodeDetail> ReadAsync(KubernetesApi api, string name, CancellationToken cancellationToken)
    {
        if (await api.NodeAsync(name, cancellationToken) is not { } node)
            return new(null, [], [], "The node has not registered with Kubernetes. The log of its kubelet may say why.");

        var selector = $"involvedObject.kind=Node,involvedObject.name={name}";
        var events = (await api.ItemsAsync(ApiPath.List<Corev1Event>().WithFields(selector), cancellationToken)).Select(NodeEvent.Of);
        var pods = (await api.PodsOnAsync(name, cancellationToken)).Select(NodePod.Of);
        return new(node, [.. pods.OrderBy(pod => pod.IsWell)], [.. events.OrderByDescending(one => one.At).Take(MostEvents)]);
    }
}

internal sealed record NodePod(string Namespace, string Name, string State, int Restarts)
{
    public bool IsWell => State is "Running" or "Succeeded";

    public static NodePod Of(V1Pod pod)
    {
        List<V1ContainerStatus> containers = [.. pod.Status?.InitContainerStatuses ?? [], .. pod.Status?.ContainerStatuses ?? []];
        var waiting = containers.Select(container => container.State?.Waiting?.Reason).OfType<string>().FirstOrDefault();
        var state = pod switch
        {
            { Metadata.DeletionTimestamp: not null } => "Terminating",
            _ when waiting is not null => waiting,
            { Status.Phase: "Running" } when pod.Status.Conditions?.Any(one => one is { Type: "Ready", Status: "True" }) != true =>
                "Not ready",
            _ => pod.Status?.Reason ?? pod.Status?.Phase ?? "Pending",
        };
        return new(pod.Metadata.NamespaceProperty, pod.Metadata.Name, state, containers.Sum(container => container.RestartCount));
    }
}

internal sealed record NodeEvent(DateTimeOffset At, bool IsWarning, string? Reason, string? Message)
{
    public static NodeEvent Of(JsonObject json)
    {
        var read = KubernetesJson.Deserialize<Corev1Event>(json.ToJsonString());
        var at = read.Series?.LastObservedTime ?? read.LastTimestamp ?? read.EventTime ?? read.Metadata.CreationTimestamp;
        return new(at ?? DateTime.UnixEpoch, read.Type == "Warning", read.Reason, read.Message);
    }
}
