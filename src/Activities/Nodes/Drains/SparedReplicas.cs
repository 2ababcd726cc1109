using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>
/// A rollback must not wait for a successor that fails, perhaps because of the new version.
/// It stops no machine, so the last working replicas can stay on their node.
/// </summary>
internal static class SparedReplicas
{
    private static readonly JsonProperty<List<WorkloadId>> Property = new("SparedWorkloads");

    /// <summary>Returns the pods that have to leave.</summary>
    public static async Task<IReadOnlyList<V1Pod>> ExceptAsync(
        ClusterScope scope, KubernetesApi api, IReadOnlyList<V1Pod> pods)
    {
        var spared = scope.Context.Get(Property) ?? [];
        var serving = pods
            .Where(pod => pod.Metadata.DeletionTimestamp is null && Workload.IsReady(pod))
            .GroupBy(WorkloadId.Of)
            .Where(here => LiveReplicas.Covers(here.Key) && !spared.Contains(here.Key))
            .ToList();
        if (serving.Count > 0 && !IsRollback(await scope.FootprintAsync()))
            return pods;

        foreach (var here in serving)
        {
            var node = here.First().Spec.NodeName;
            if (await ObstacleAsync(scope, api, here, node) is not { } obstacle)
                continue;

            spared.Add(here.Key);
            scope.Context.Set(Property, spared);
            scope.Warn($"{here.Key} stays on '{node}', because no other replica works ({obstacle}).");
        }

        return [.. pods.Where(pod => !spared.Contains(WorkloadId.Of(pod)))];
    }

    private static bool IsRollback(Footprint run) => run.IsRecovery && run.Does(Duties.ChangeVersion);

    private static async Task<string?> ObstacleAsync(
        ClusterScope scope, KubernetesApi api, IGrouping<WorkloadId, V1Pod> here, string node)
    {
        var token = scope.CancellationToken;
        var replicas = await LiveReplicas.FindAsync(api, here.Key, token);
        if (replicas is null || LastReplicaRule.HasPlenty(replicas, here.Count()))
            return null;

        replicas = await replicas.WithPodsAsync(api, scope.Clock.GetUnshiftedNow(), token);
        if (replicas.Working.Any(pod => pod.Spec.NodeName != node))
            return null;

        return StartObstacles.Of(replicas.Starting.Where(pod => pod.Spec.NodeName is not null));
    }
}
