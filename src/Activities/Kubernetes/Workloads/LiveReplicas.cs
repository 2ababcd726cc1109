using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>
/// The replicas of a workload. Its pods are read only on demand, because there may be many.
/// </summary>
internal sealed record LiveReplicas(WorkloadId Id, JsonObject Controller)
{
    /// <summary>
    /// Without a readiness probe, a crashing container is ready for a moment after each restart.
    /// </summary>
    private static readonly TimeSpan Probation = TimeSpan.FromSeconds(30);

    public int Desired => Controller.Integer("spec.replicas") ?? 1;

    public int Available => Controller.Integer("status.availableReplicas") ?? 0;

    public bool HasPods { get; private init; }

    public IReadOnlyList<V1Pod> Working { get; private init; } = [];

    public IReadOnlyList<V1Pod> Starting { get; private init; } = [];

    public int Serving => HasPods ? Math.Min(Available, Working.Count) : Available;

    public int Unscheduled => Starting.Count(pod => StartObstacles.Unscheduled(pod) is not null);

    public bool LacksOnlyRoom => Unscheduled > 0 && Unscheduled == Starting.Count;

    public static bool Covers(WorkloadId id) =>
        id.Kind is WorkloadId.Deployment or "StatefulSet" or "ReplicaSet" or "ReplicationController";

    /// <summary>Null if the workload is deleted.</summary>
    public static async Task<LiveReplicas?> FindAsync(
        KubernetesApi api, WorkloadId id, CancellationToken token)
    {
        var version = id.Kind == "ReplicationController" ? "v1" : "apps/v1";
        var controller = await api.GetAsync(ApiPath.List(version, ApiPath.PluralOf(id.Kind)).In(id.Namespace).Below(id.Name), token);
        if (controller is null || controller.Field("metadata.deletionTimestamp") is not null)
            return null;

        return new(id, controller);
    }

    public async Task<LiveReplicas> WithPodsAsync(
        KubernetesApi api, DateTimeOffset now, CancellationToken token)
    {
        var query = Controller.Field("spec.selector.matchLabels") is JsonObject ? PodQuery.Of(Controller) : new(Id.Namespace);
        return With(await api.PodsAsync(query, token), now);
    }

    public LiveReplicas With(IEnumerable<V1Pod> pods, DateTimeOffset now)
    {
        var works = DrainPlan.Leaving(pods)
            .Where(pod => pod.Metadata.DeletionTimestamp is null && WorkloadId.Of(pod) == Id)
            .ToLookup(pod => Workload.IsReady(pod) && !HasJustCrashed(pod, now));
        return this with { HasPods = true, Working = [.. works[true]], Starting = [.. works[false]] };
    }

    /// <summary>Null if the missing replicas may only need time.</summary>
    public async Task<string?> ObstacleAsync(KubernetesApi api, CancellationToken token)
    {
        var obstacle = StartObstacles.Of(Starting) ?? StartObstacles.InStatusOf(Controller);
        if (obstacle is not null || Starting.Count > 0)
            return obstacle;

        return await StartObstacles.InEventsOfAsync(api, Controller, token);
    }

    private static bool HasJustCrashed(V1Pod pod, DateTimeOffset now) =>
        pod.StatusesWithSidecars().Any(container =>
            container.LastState?.Terminated is not null
            && now.UtcDateTime - container.State?.Running?.StartedAt < Probation);
}
