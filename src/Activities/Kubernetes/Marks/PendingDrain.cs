using k8s;
using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Marks;

/// <summary>
/// A taint for nodes whose drain is still to come.
/// The scheduler prefers other nodes, so that pods need not move again.
/// </summary>
internal static class PendingDrain
{
    private const string Key = "masterplan/drain-pending";

    public static bool Is(V1Taint taint) => taint.Key == Key;

    public static bool Marks(V1Node node) => node.Spec?.Taints?.Any(Is) == true;

    public static Task AddAsync(ClusterScope scope, KubernetesApi api, V1Node node)
    {
        if (Marks(node))
            return Task.CompletedTask;

        var others = node.Spec?.Taints ?? [];
        var pending = new V1Taint { Key = Key, Effect = "PreferNoSchedule" };
        return SetAsync(scope, api, node, Verbs.Taint, [.. others, pending]);
    }

    public static Task RemoveAsync(ClusterScope scope, KubernetesApi api, V1Node node)
    {
        if (!Marks(node))
            return Task.CompletedTask;

        var others = node.Spec.Taints.Where(taint => !Is(taint));
        return SetAsync(scope, api, node, Verbs.Untaint, [.. others]);
    }

    /// <summary>
    /// Surge nodes take the pods of the first drains.
    /// Once a worker of the pool is done, later pods should go there.
    /// </summary>
    public static async Task SteerAsync(ClusterScope scope, KubernetesApi api, V1Node drained)
    {
        if (!Marks(drained) || scope.Plan.FindNode(drained.Name()) is not { } planned)
            return;

        var nodes = await api.NodesAsync(scope.CancellationToken);
        var pool = nodes
            .Where(node => scope.Plan.FindNode(node.Name())?.PoolName == planned.PoolName)
            .ToLookup(node => scope.Plan.SpareCalled(node.Name()) is not null);
        var (workers, spares) = (pool[false], pool[true]);
        if (!workers.Any(worker => worker.IsReady() && !worker.IsCordoned() && !Marks(worker)))
            return;

        foreach (var spare in spares)
            await AddAsync(scope, api, spare);
    }

    /// <summary>A patch replaces the whole list, so it must fail if the node has changed.</summary>
    private static Task SetAsync(
        ClusterScope scope, KubernetesApi api, V1Node node, string verb, List<V1Taint> taints)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = node.ResourceVersion() },
            ["spec"] = new JsonObject { ["taints"] = JsonNode.Parse(KubernetesJson.Serialize(taints)) },
        };

        return scope.ChangeAsync(
            [Change.Of(verb, Subjects.Node, node.Name())],
            () => api.PatchAsync(ApiPath.Of<V1Node>(node.Name()), patch, scope.CancellationToken));
    }
}
