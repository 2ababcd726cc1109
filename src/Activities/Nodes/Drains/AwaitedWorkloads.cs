using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>The workloads that hold up a step. A skip of the step accepts them in this document.</summary>
internal sealed record AwaitedWorkloads(string Document, IReadOnlyList<WorkloadId> Workloads)
{
    private static readonly JsonProperty<AwaitedWorkloads> Property = new("AwaitedWorkloads");
    private const string SinceProperty = "ReplicaAwaitedSince";

    /// <summary>
    /// The further time for a pod that shows no fault, such as a database that replays its log.
    /// </summary>
    private static readonly TimeSpan SlowStart = TimeSpan.FromMinutes(20);

    public static AwaitedWorkloads? Of(ActivityExecutionContext context) => context.Get(Property);

    public static void Note(ClusterScope scope, IReadOnlyList<WorkloadId> workloads)
    {
        var awaited = new AwaitedWorkloads(MovedWorkloads.DocumentOf(scope), workloads);
        if (workloads.Count > 0)
            scope.Context.Set(Property, awaited);
        else if (Of(scope.Context) is not null)
            scope.Context.Set(Property, null);
    }

    /// <summary>
    /// Why a workload lacks replicas, and whether the step has waited long enough for them.
    /// </summary>
    public static async Task<(string Cause, bool IsOverdue)> ExplainAsync(
        ClusterScope scope, KubernetesApi api, LiveReplicas replicas)
    {
        var patience = TimeSpan.FromMinutes(scope.Plan.Spec.Maintenance.ExtraReplicaMinutes);
        var waited = TimerOf(scope.Context, replicas.Id).Measure();
        if (await replicas.ObstacleAsync(api, scope.CancellationToken) is { } obstacle)
            return (obstacle.TrimEnd('.'), waited >= patience);

        var cause = replicas.Starting is [var pod, ..]
            ? $"pod '{pod.Metadata.Name}' is not ready"
            : "no new pod is available";
        return (cause, waited >= patience + SlowStart);
    }

    public static StepTimer TimerOf(ActivityExecutionContext context, WorkloadId id) => new(context, $"{SinceProperty} {id}");
}

internal sealed class WorkloadException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 15)
{
    private protected override Cause UsualCause => new Cause.WorkloadAtRisk();
}
