using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>
/// One attempt of one drain: records the pods that leave, and keeps the last working replica of each workload.
/// </summary>
internal sealed class LastReplicas(ClusterScope scope, KubernetesApi api, LastReplicaRule rule)
{
    private readonly string _name = rule.Node.Name();
    private readonly CancellationToken _token = scope.CancellationToken;

    private Task<MovedWorkloads> Moved => field ??= MovedWorkloads.ReadAsync(scope);

    public async Task<bool> IsAcceptedAsync(WorkloadId id) => (await Moved).Accepted.Contains(id);

    /// <summary>
    /// Returns the pods that must stay, each with the reason. Throws once a successor is overdue.
    /// </summary>
    public async Task<Dictionary<V1Pod, string>> KeepAsync(IEnumerable<V1Pod> due)
    {
        var serving = due.Where(Workload.IsReady).ToLookup(WorkloadId.Of);
        var guarded = await GuardedAmongAsync(serving.Select(pods => pods.Key));
        var workloads = new List<LiveReplicas>();
        foreach (var replicas in guarded)
        {
            var taken = (await Moved).TakenBeside(_name, replicas.Id).Count + serving[replicas.Id].Count();
            workloads.Add(
                LastReplicaRule.HasPlenty(replicas, taken) ? replicas : await WithPodsAsync(replicas));
        }

        var last = workloads.Count == 0 ? [] : await RecordAsync(workloads, serving);
        AwaitedWorkloads.Note(scope, [.. last.Values.Select(replicas => replicas.Id)]);
        var kept = new Dictionary<V1Pod, string>();
        var mustStop = false;
        foreach (var (pod, replicas) in last)
        {
            // No successor starts before the other pods here are evicted, which a budget may refuse.
            if (serving[replicas.Id].Count() > 1)
                AwaitedWorkloads.TimerOf(scope.Context, replicas.Id).Reset();

            var (cause, isOverdue) = await AwaitedWorkloads.ExplainAsync(scope, api, replicas);
            kept[pod] = Reason(replicas.Id, cause);
            mustStop |= isOverdue;
        }

        return mustStop ? throw Stop(kept.Values) : kept;
    }

    /// <summary>
    /// For a Deployment whose other replica is overdue. Null if the drain may continue without one.
    /// </summary>
    public async Task<WorkloadException?> ObjectAsync(WorkloadId id)
    {
        if (await GuardedAmongAsync([id]) is not [var found])
            return null;

        var replicas = await WithPodsAsync(found);
        if (replicas.Working.Any(pod => pod.Spec.NodeName != _name) || rule.AwaitsRoom(replicas))
            return null;

        AwaitedWorkloads.Note(scope, [id]);
        var (cause, _) = await AwaitedWorkloads.ExplainAsync(scope, api, replicas);
        return Stop([Reason(id, cause)]);
    }

    private static string Reason(WorkloadId id, string cause) =>
        $"{id} keeps its last working replica until another works ({cause})";

    private WorkloadException Stop(IEnumerable<string> reasons) =>
        new($"The drain of '{_name}' has stopped. {string.Join(". ", reasons)}.");

    private Task<LiveReplicas> WithPodsAsync(LiveReplicas replicas) =>
        replicas.WithPodsAsync(api, scope.Clock.GetUnshiftedNow(), _token);

    /// <summary>The pods of a dead node serve nobody, and a recovery never waits for health.</summary>
    private async Task<List<LiveReplicas>> GuardedAmongAsync(IEnumerable<WorkloadId> workloads)
    {
        var ids =
            workloads.Where(id => LiveReplicas.Covers(id) && !DrainForecast.IsInBackground(id)).ToList();
        if (ids.Count == 0 || !rule.Node.IsReady() || (await scope.FootprintAsync()).IsRecovery)
            return [];

        var readings =
            ids.Except((await Moved).Accepted).Select(id => LiveReplicas.FindAsync(api, id, _token));
        return [.. (await Task.WhenAll(readings)).OfType<LiveReplicas>()];
    }

    private async Task<Dictionary<V1Pod, LiveReplicas>> RecordAsync(
        List<LiveReplicas> workloads, ILookup<WorkloadId, V1Pod> serving)
    {
        var bound = await BoundByVolumeAsync(workloads);
        var last = new Dictionary<V1Pod, LiveReplicas>();
        await MovedWorkloads.ChangeAsync(scope, moved =>
        {
            last.Clear();
            foreach (var replicas in workloads)
            {
                var pods = serving[replicas.Id].ToList();
                var taken = moved.TakenBeside(_name, replicas.Id);
                if (!bound.Contains(replicas.Id) && rule.Keep(replicas, pods, taken) is { } kept)
                    last[kept] = replicas;

                var move = new Move(replicas.Id, _name, [.. pods.Except(last.Keys).Select(pod => pod.Uid())]);
                moved = moved.With(move with { Before = replicas.Serving, IsForGood = rule.IsForGood });
            }

            return moved;
        });
        return last;
    }

    /// <summary>
    /// Replicas that share a ReadWriteOnce volume can only move together, as the plan says.
    /// </summary>
    private async Task<HashSet<WorkloadId>> BoundByVolumeAsync(List<LiveReplicas> workloads)
    {
        var reservations =
            from replicas in workloads
            from name in replicas.Controller.Strings("spec.template.spec.volumes.persistentVolumeClaim.claimName")
            select (replicas.Id, ApiPath.Of<V1PersistentVolumeClaim>(replicas.Id.Namespace, name));
        var bound = new HashSet<WorkloadId>();
        foreach (var (id, path) in reservations)
        {
            if (await api.GetAsync(path, _token) is { } reservation && !Workload.IsShared(reservation))
                bound.Add(id);
        }

        return bound;
    }
}
