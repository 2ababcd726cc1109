using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>
/// Evicts only the pods that it finds at its start. A pod that tolerates the cordon would return without end.
/// </summary>
internal static class NodeDrain
{
    private static readonly JsonProperty<HashSet<string>> FoundProperty = new("FoundPods");
    private static readonly StepProperty<bool> ReportedProperty = new("StayingReported");
    private const int MostNamed = 3;
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(200);

    public static Change Eviction(V1Pod pod, string node) =>
        Change.Of(Verbs.Evict, Subjects.Pod, $"{pod.Namespace()}/{pod.Name()}", node);

    public static async Task<V1Node> RegisteredAsync(ClusterScope scope, KubernetesApi api, string name)
    {
        if (await api.NodeAsync(name, scope.CancellationToken) is { } node)
            return node;

        var message = $"Node '{name}' is not registered with cluster '{scope.Cluster}'.";
        throw new KubernetesException(message, isTransient: false) { Cause = new Cause.NotRegistered(name) };
    }

    // Accepted evictions are enough on an unready node that leaves for good, as no kubelet ends its pods.
    public static async Task<Progress> AdvanceAsync(
        ClusterScope scope, KubernetesApi api, V1Node node, bool forGood = false)
    {
        // Pods may have arrived since somebody has removed the cordon.
        if (!node.IsCordoned())
            ForgetPods(scope.Context);
        await Cordon.AddAsync(scope, api, node);
        var name = node.Metadata.Name;
        var pods = DrainPlan.Leaving(await api.PodsOnAsync(name, scope.CancellationToken));
        await PendingDrain.SteerAsync(scope, api, node);
        var announcing = await BeginAsync(scope, api, name, pods, forGood);
        if (!announcing.IsDone)
            return announcing;

        var due = forGood ? pods : await SparedReplicas.ExceptAsync(scope, api, pods);
        var evicting = await EmptyAsync(scope, api, node, due, forGood);
        if (!evicting.IsDone)
            return evicting;

        TurnDrain.Of(scope, name)?.NoteEnd(pods);
        return Progress.Done;
    }

    public static bool HasBegun(ActivityExecutionContext context) => context.Get(FoundProperty) is not null;

    /// <summary>The step's next drain evicts the pods that it finds then.</summary>
    public static void ForgetPods(ActivityExecutionContext context) => context.Set(FoundProperty, null);

    private static async Task<Progress> EmptyAsync(
        ClusterScope scope, KubernetesApi api, V1Node node, IReadOnlyList<V1Pod> pods, bool forGood)
    {
        var name = node.Metadata.Name;
        var leaving = FoundAtStart(scope.Context, pods);
        var last = new LastReplicas(scope, api, new(node, forGood));
        var extras = new ExtraReplicas(scope, api, node, last);
        AwaitedWorkloads.Note(scope, []);
        var held = await extras.AdvanceAsync(leaving);
        if (leaving.Count == 0)
        {
            ReportStaying(scope.Context, name, pods);
            return Progress.Done;
        }

        var due = leaving
            .Where(pod => pod.Metadata.DeletionTimestamp is null)
            .Where(pod => !held.ContainsKey(WorkloadId.Of(pod)))
            .ToList();
        var kept = await last.KeepAsync(due);
        var (evicted, refusal) = await EvictAsync(scope, api, name, [.. due.Except(kept.Keys)]);
        if (evicted.Count > 0)
            DurableActivity.RenewDeadline(scope.Context);

        refusal ??= held.Values.Concat(kept.Values).FirstOrDefault();
        if (refusal is null && forGood && !node.IsReady())
        {
            await extras.AdvanceAsync([]);
            return Progress.Done;
        }

        // The replacement of an evicted pod should be scaled away before it starts.
        var isUrgent = evicted.Exists(pod => extras.Raised.Contains(WorkloadId.Of(pod)));
        return Wait(name, leaving, refusal, isUrgent ? Soon : null);
    }

    private static Progress Wait(string name, List<V1Pod> leaving, string? refusal, TimeSpan? delay)
    {
        if (refusal is not null)
            return Progress.NotYet(new Cause.NotDrained(), $"Draining '{name}': {refusal}", delay);

        var count = leaving.Count == 1 ? "1 pod is" : $"{leaving.Count} pods are";
        return Progress.NotYet(new Cause.NotDrained(), $"{count} leaving '{name}': {FirstNames(leaving)}", delay);
    }

    private static List<V1Pod> FoundAtStart(ActivityExecutionContext context, IEnumerable<V1Pod> pods)
    {
        var found = context.Get(FoundProperty)!;
        return [.. pods.Where(pod => found.Contains(Identity(pod)))];
    }

    private static string FirstNames(List<V1Pod> pods)
    {
        var names = pods.Take(MostNamed).Select(pod => $"'{pod.Namespace()}/{pod.Name()}'");
        var text = string.Join(", ", names);
        return pods.Count > MostNamed ? $"{text}, …" : text;
    }

    /// <summary>The refusal is the first one.</summary>
    private static async Task<(List<V1Pod> Evicted, string? Refusal)> EvictAsync(
        ClusterScope scope, KubernetesApi api, string node, List<V1Pod> pods)
    {
        var evicted = new List<V1Pod>();
        string? refusal = null;
        var backends = pods.Exists(Workload.IsReady)
            ? await WebhookBackend.LastAsync(api, scope.CancellationToken)
            : [];
        foreach (var pod in pods)
        {
            if (backends.Count > 0 && backends.TryGetValue(pod.Uid(), out var webhook))
            {
                var reason = $"{WebhookBackend.Reason(webhook)}. {WebhookBackend.Remedy}";
                refusal ??= $"pod '{pod.Namespace()}/{pod.Name()}' may not leave: {reason}";
                continue;
            }

            var refused = await scope.ChangeAsync(
                [Eviction(pod, node)],
                () => api.EvictAsync(pod, dryRun: false, scope.CancellationToken),
                refused => refused is null);

            if (refused is null)
                evicted.Add(pod);
            else
                refusal ??= $"pod '{pod.Namespace()}/{pod.Name()}' may not leave: {refused}";
        }

        return (evicted, refusal);
    }

    /// <summary>
    /// Notes the pods once.
    /// With losses, it returns a wait, so that the warnings are stored before the first eviction.
    /// </summary>
    private static async Task<Progress> BeginAsync(
        ClusterScope scope, KubernetesApi api, string node, IReadOnlyList<V1Pod> pods, bool forGood)
    {
        var context = scope.Context;
        if (HasBegun(context))
            return Progress.Done;

        var losses = forGood
            ? await DiskData.LossesAsync(api, node, withFolders: true, scope.CancellationToken)
            : [];
        losses.AddRange(DrainPlan.LossItems(pods));
        context.Set(FoundProperty, [.. pods.Select(Identity)]);
        if (!DiskData.Announce(context, losses))
            return Progress.Done;


        var warnings = string.Join(' ', losses);
        return Progress.NotYet($"The drain of '{node}' begins. {warnings}", TimeSpan.Zero);
    }

    private static void ReportStaying(
        ActivityExecutionContext context, string node, IReadOnlyList<V1Pod> pods)
    {
        if (pods.Count == 0 || context.Get(ReportedProperty))
            return;

        context.Set(ReportedProperty, true);
        foreach (var pod in pods)
        {
            var warning = $"Pod '{pod.Namespace()}/{pod.Name()}' stays on '{node}', "
                + "where it started during the drain. "
                + "It tolerates the cordon or names the node.";
            context.AddExecutionLogEntry("Warning", warning);
        }
    }

    /// <summary>The pod of a StatefulSet returns with the same name.</summary>
    private static string Identity(V1Pod pod) => $"{pod.Namespace()}/{pod.Name()}/{pod.Uid()}";
}
