using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Usage;

/// <summary>No new pod waits for the scheduler or for its node. A pod's own mistake does not count.</summary>
internal static class PendingPods
{
    private const int MostPerNode = 3;
    private const int MostExamined = 20;
    private const long LeastMemory = 16 << 20;

    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ReactionTime = TimeSpan.FromMinutes(1);

    private static readonly string[] ErrorsOfNodes =
    [
        "no space left on device",
        "too many open files",
        "input/output error",
        "resource temporarily unavailable",
    ];

    public static Task<TrafficPath[]> TestAsync(UsageProbe probe) => probe.TryAsync(
        token => ReadAsync(probe, token),
        error => [PathTo("").Unknown($"The pending pods could not be read: {error.Text}.")]);

    /// <summary>The scheduler gives a condition to each pod that it cannot place.</summary>
    public static bool IsIgnoredByScheduler(V1Pod pod, TimeSpan age) =>
        pod.Spec is { NodeName: null, SchedulerName: null or "default-scheduler", SchedulingGates: null }
        && pod.Status?.Conditions is null or []
        && age > ReactionTime;

    /// <summary>Null unless the pod's node keeps it from starting.</summary>
    public static string? FaultOfNode(V1Pod pod, IEnumerable<JsonObject> events, DateTime now)
    {
        var bound = pod.Status?.Conditions?.FirstOrDefault(one => one.Type == "PodScheduled");
        if (pod.Status?.StartTime is null && now - bound?.LastTransitionTime > ReactionTime)
            return "the kubelet does not react to it";

        var history = events
            .Where(one => one.String("reason") is not ("SandboxChanged" or "BackOff" or "Pulled"))
            .OrderBy(one => one.String("lastTimestamp"), StringComparer.Ordinal)
            .ToList();
        if (history is not [.., var last] || last.String("type") != "Warning")
            return null;

        // A single failure is usual while a node starts.
        var (reason, message) = (last.String("reason"), last.String("message"));
        if (history.Where(one => one.String("reason") == reason).Sum(one => one.Integer("count") ?? 1) < 2)
            return null;

        var isOfNode = pod.Namespace() == TrafficProbeAddOn.Namespace
            || ErrorsOfNodes.Any(error => message.Contains(error, StringComparison.OrdinalIgnoreCase))
            || (reason is "FailedCreatePodSandBox" or "FailedCreatePodContainer" && HasPlainSandbox(pod));
        return isOfNode ? message.TrimEnd('.') : null;
    }

    /// <summary>With one of these fields, a pod can break its own sandbox.</summary>
    private static bool HasPlainSandbox(V1Pod pod)
    {
        var limits = pod.Spec.Containers.SelectMany(one => one.Resources?.Limits?.ToList() ?? []);
        return pod.Spec is { RuntimeClassName: null, HostUsers: not false, SetHostnameAsFQDN: not true }
            && pod.Spec.SecurityContext
                is null or { Sysctls: null, SeccompProfile: null or { LocalhostProfile: null } }
            && pod.GetAnnotation("k8s.v1.cni.cncf.io/networks") is null
            && !limits.Any(limit => limit.Key == "memory" && limit.Value.ToDouble() < LeastMemory);
    }

    private static async Task<TrafficPath[]> ReadAsync(UsageProbe probe, CancellationToken token)
    {
        var now = probe.Scope.Clock.GetUnshiftedNow().UtcDateTime;
        var waiting = (await probe.Api.PodsAsync(ProbePods.Pending, token))
            .Where(pod => pod.DeletionTimestamp() is null && AgeOf(pod) > StartTime)
            .OrderBy(AgeOf)
            .ToList();
        var paths = probe.ReadyNodes.ToDictionary(node => node, PathTo);
        var examined = waiting
            .Where(pod => paths.ContainsKey(pod.Spec.NodeName ?? ""))
            .GroupBy(pod => pod.Spec.NodeName)
            .SelectMany(pods => pods.Take(MostPerNode));
        foreach (var pod in examined.Take(MostExamined))
        {
            var node = pod.Spec.NodeName;
            var url = ApiPath.List<Corev1Event>(pod.Namespace()).WithFields($"involvedObject.uid={pod.Uid()}");
            if (FaultOfNode(pod, await probe.Api.ItemsAsync(url, token), now) is { } fault)
                paths[node] = PathTo(node).Failed($"'{node}' does not start {Title(pod)}: {fault}.");
        }

        var scheduler = UsageProbe.PathTo(StaticPods.Scheduler, UsageKinds.Controller);
        if (waiting.Find(pod => IsIgnoredByScheduler(pod, AgeOf(pod))) is { } ignored)
            scheduler = scheduler.Failed($"{StaticPods.Scheduler} does not react to {Title(ignored)}.");

        return [scheduler, FullWorkers.Judge(probe.Scope.Plan.Spec, waiting, now), .. paths.Values];

        TimeSpan AgeOf(V1Pod pod) => now - pod.CreationTimestamp() ?? TimeSpan.Zero;
    }

    private static string Title(V1Pod pod) => $"the new pod '{pod.Namespace()}/{pod.Name()}'";

    private static TrafficPath PathTo(string node) => UsageProbe.PathTo(node, UsageKinds.Start);
}
