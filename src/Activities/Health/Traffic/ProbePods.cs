using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using static Masterplan.Activities.Kubernetes.AddOns.TrafficProbeAddOn;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>Shows whether new pods are admitted, and whether they start.</summary>
internal static class ProbePods
{
    public static readonly PodQuery All = new(Namespace, $"app={Id}");
    public static readonly PodQuery Pending = new(Fields: "status.phase=Pending", Limit: 200);
    public static readonly TimeSpan StartTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(6);

    public static bool Runs(V1Pod pod) =>
        pod is { Metadata.DeletionTimestamp: null, Status.PodIP: not null } && Workload.IsReady(pod);

    public static TrafficPath PathOf(string node) => new(node, node, PathKinds.NewPod, TrafficPath.Works);

    /// <summary>Deletes the node's pod once in a step. Returns why it waits, or null if the successor runs or cannot exist.</summary>
    public static async Task<string?> RenewAsync(ClusterScope scope, KubernetesApi api, string node) =>
        scope.Plan.Spec.AddOns.TrafficProbe ? await scope.WaitAsync(() => ReplaceAsync(scope, api, node)) : null;

    private static async Task<string?> ReplaceAsync(ClusterScope scope, KubernetesApi api, string node)
    {
        var token = scope.CancellationToken;
        var property = new StepProperty<string>($"ProbePod:{node}");
        var pods = await api.PodsAsync(All with { Fields = $"spec.nodeName={node}" }, token);
        var pod = pods.MaxBy(one => one.CreationTimestamp());
        var old = scope.Context.Get(property);
        if (old is not null && pod is not null && pod.Uid() != old)
            return Runs(pod) ? null : await WhyNotAsync(scope, api, pod);
        if (!await CanExistAsync(scope, api, node))
            return null;

        // A pod that is still pending proves as much as its successor would.
        var doomed = pod?.Status?.Phase == "Pending" ? null : pod;
        if (doomed is not null)
            await api.ForceDeleteAsync(doomed, token);

        scope.Context.Set(property, doomed?.Uid() ?? "none");
        return $"No new pod has been scheduled on '{node}' yet";
    }

    /// <summary>The address of the probe's Service, if that exists.</summary>
    public static async Task<string?> ServiceAsync(ClusterScope scope, KubernetesApi api)
    {
        var service = await api.GetAsync(ApiPath.Of<V1Service>(Namespace, Id), scope.CancellationToken);
        return (string?)service?["spec"]?["clusterIP"];
    }

    public static async Task<List<TrafficPath>> ReadAsync(
        ClusterScope scope, KubernetesApi api, IReadOnlyList<V1Node> nodes, IReadOnlyList<V1Pod> probes)
    {
        var admission = await AdmitAsync(scope, api);
        var pending = await api.PodsAsync(Pending, scope.CancellationToken);
        var errors = await SandboxErrorsAsync(scope, api, pending);
        var byNode = probes.ToLookup(NodeOf);
        return [admission, .. nodes.Select(Judge)];

        TrafficPath Judge(V1Node node)
        {
            var (path, pods) = (PathOf(node.Name()), byNode[node.Name()].ToList());
            if (errors.TryGetValue(node.Name(), out var error))
                return path.Failed(error);
            if (pods.Exists(Runs))
                return path;
            if (!scope.Plan.Spec.AddOns.TrafficProbe)
                return path.Skipped("addOns.trafficProbe is off, so some nodes have no pod to test with.");
            if (admission.Result != TrafficPath.Works || pods.Exists(IsUnschedulable))
                return path.Skipped("The probe's pod is not admitted, or the node is full.");

            var created = pods.Max(pod => pod.CreationTimestamp()) ?? node.CreationTimestamp();
            var isStarting = scope.Clock.GetUnshiftedNow().UtcDateTime - created < StartTime;
            return isStarting ? path.Skipped("The probe's pod is starting.") : path.Unknown("The probe's pod does not run.");
        }
    }

    private static async Task<bool> CanExistAsync(ClusterScope scope, KubernetesApi api, string node)
    {
        var token = scope.CancellationToken;
        if (await api.GetAsync(ApiPath.Of<V1DaemonSet>(Namespace, Id), token) is null)
            return false;

        var pending = await api.PodsAsync(All with { Fields = Pending.Fields }, token);
        var isFull = pending.Any(pod => NodeOf(pod) == node && IsUnschedulable(pod));
        return !isFull && (await AdmitAsync(scope, api)).Result == TrafficPath.Works;
    }

    private static async Task<string> WhyNotAsync(ClusterScope scope, KubernetesApi api, V1Pod pod)
    {
        var errors = await SandboxErrorsAsync(scope, api, [pod]);
        var container = pod.StatusesWithSidecars().FirstOrDefault(one => one.State?.Waiting is not null);
        var error = errors.Values.FirstOrDefault() ?? container?.State?.Waiting?.Message;
        var waiting = $"A new pod has not started on '{pod.Spec.NodeName}' yet";
        return string.IsNullOrEmpty(error) ? waiting : $"{waiting}: {error}";
    }

    /// <summary>Until it is scheduled, the pod of a DaemonSet names its node in an affinity.</summary>
    private static string? NodeOf(V1Pod pod)
    {
        var terms = pod.Spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms;
        return pod.Spec.NodeName ?? terms?.FirstOrDefault()?.MatchFields?.FirstOrDefault()?.Values[0];
    }

    private static bool IsUnschedulable(V1Pod pod) => pod.Status?.Conditions?.Any(one => one.Reason == "Unschedulable") == true;

    /// <summary>By node. Only events distinguish a pod without a network from one that waits for its image or volume.</summary>
    private static async Task<Dictionary<string, string>> SandboxErrorsAsync(
        ClusterScope scope, KubernetesApi api, IEnumerable<V1Pod> pods)
    {
        var errors = new Dictionary<string, string>(StringComparer.Ordinal);
        var waiting = pods.Where(pod => pod is { Spec.NodeName: not null, Status.PodIP: null }).ToList();
        if (waiting.Count == 0)
            return errors;

        var failures = ApiPath.List<Corev1Event>().WithFields("reason=FailedCreatePodSandBox");
        var events = await api.ItemsAsync(failures, scope.CancellationToken);
        var byPod = events.ToLookup(one => $"{one["involvedObject"]?["uid"]}", one => $"{one["message"]}");
        foreach (var pod in waiting)
        {
            // A single failure is usual while a node starts.
            var ofNetwork = byPod[pod.Uid()].Where(text => text.Contains("network", StringComparison.Ordinal));
            if (ofNetwork.ToList() is [_, .., var last])
                errors[pod.Spec.NodeName] = last.Split("\": ", 2)[^1];
        }

        return errors;
    }

    /// <summary>A policy may refuse the probe's pod. If it refuses that of CoreDNS too, the cluster cannot keep itself running.</summary>
    private static async Task<TrafficPath> AdmitAsync(ClusterScope scope, KubernetesApi api)
    {
        var addOns = scope.Plan.Spec.AddOns;
        var path = await DryRunAsync(scope, api, Id, addOns.TrafficProbe ? Namespace : "default");
        if (path.Result == TrafficPath.Fails)
            path = await DryRunAsync(scope, api, Id, path.To);
        if (!IsRefused(path) || !addOns.CoreDns)
            return path;

        var account = ApiPath.Of<V1ServiceAccount>("kube-system", "coredns");
        var isInstalled = await api.GetAsync(account, scope.CancellationToken) is not null;
        var vital = await DryRunAsync(scope, api, AddOnManifests.CoreDns, "kube-system");
        return isInstalled && IsRefused(vital) ? vital.Failed(vital.Detail) : path;

        static bool IsRefused(TrafficPath path) => path is { Result: TrafficPath.NotTested, IsUnknown: false };
    }

    private static async Task<TrafficPath> DryRunAsync(ClusterScope scope, KubernetesApi api, string addOn, string space)
    {
        const string Name = "masterplan-dry-run";
        var objects = AddOn.Named(addOn).Render(scope.Plan);
        var template = objects.Select(item => item["spec"]?["template"]).OfType<JsonObject>().First();
        (template["apiVersion"], template["kind"]) = ("v1", "Pod");
        template["metadata"]!["name"] = Name;

        var path = new TrafficPath("", space, PathKinds.Admission, TrafficPath.Works);
        using var late = new CancellationTokenSource(Patience, scope.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
        try
        {
            var pod = ApiPath.Of<V1Pod>(space, Name);
            await api.ApplyAsAsync(KubernetesApi.FieldManager, pod, template, isDryRun: true, either.Token);
            return path;
        }
        catch (KubernetesException refusal)
        {
            var reason = refusal.Answer?.Text ?? refusal.Message;
            if (Refusals.BrokenPolicyIn(reason) is not null)
                return path.Failed(reason);
            if (!refusal.IsTransient)
                return path.Skipped(reason);

            // An API server reports its own trouble with the same status as that of a webhook.
            return reason.Contains("webhook", StringComparison.Ordinal) ? path.Failed(reason) : path.Unknown(refusal.Message);
        }
        catch (OperationCanceledException) when (!scope.CancellationToken.IsCancellationRequested)
        {
            return path.Unknown($"The admission of a pod took more than {Patience.TotalSeconds:0} s. A webhook may not answer.");
        }
    }
}
