using k8s.Models;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health;

/// <summary>Reads the parts of a snapshot that the Kubernetes API has.</summary>
internal static class ClusterObjects
{
    public static async Task<IReadOnlyDictionary<string, V1Node>> NodesAsync(ClusterScope scope, KubernetesApi api)
    {
        var nodes = await api.NodesAsync(scope.CancellationToken);
        return nodes.ToDictionary(node => node.Name(), StringComparer.Ordinal);
    }

    public static async Task<IReadOnlyList<string>> UnreadyStaticPodsAsync(ClusterScope scope, KubernetesApi api)
    {
        var unready = new List<string>();
        await foreach (var pod in api.PagesAsync(ApiPath.List<V1Pod>("kube-system"), scope.CancellationToken))
        {
            var isStatic = pod["metadata"]!["annotations"]?["kubernetes.io/config.mirror"] is not null;
            if (isStatic && !IsReady(pod))
                unready.Add(NameOf(pod));
        }

        return unready;
    }

    public static async Task<IReadOnlyList<WorkloadPods>> WorkloadsAsync(ClusterScope scope, KubernetesApi api)
    {
        var workloads = new List<WorkloadPods>();
        foreach (var kind in WorkloadPods.Kinds)
        {
            var path = ApiPath.List("apps/v1", ApiPath.PluralOf(kind));
            await foreach (var workload in api.PagesAsync(path, scope.CancellationToken))
            {
                var pods = WorkloadPods.Of(kind, workload);
                if (pods.LacksPods && workload.IsAppliedByUs())
                    pods = pods with { Unready = await UnreadyPodsAsync(scope, api, workload) };

                workloads.Add(pods with { IsIgnored = kind == "Deployment" && IsIgnored(scope, workload) });
            }
        }

        return workloads;
    }

    public static Task<IReadOnlyList<WebhookFault>> DeadWebhooksAsync(ClusterScope scope, KubernetesApi api) =>
        WebhookConfiguration.FindFaultsAsync(api, scope.CancellationToken);

    public static async Task<IReadOnlyList<(string Name, string Text)>> DeadApiServicesAsync(
        ClusterScope scope, KubernetesApi api)
    {
        var services = await api.ItemsAsync(DependentKinds.ApiServices, scope.CancellationToken);
        return
        [
            .. from service in services
               let available = ConditionOf(service, "Available")
               where $"{available?["status"]}" == "False"
               select (NameOf(service), $"{available!["message"]}"),
        ];
    }

    public static async Task<IReadOnlyList<string>> NodesWithoutDriverAsync(ClusterScope scope, KubernetesApi api)
    {
        if (!scope.Plan.Spec.AddOns.Volumes)
            return [];

        var drivers = ApiPath.List<V1Pod>("kube-system").WithLabels("app=exoscale-csi-node");
        var settled = scope.Clock.GetUnshiftedNow().AddMinutes(-2);
        var running =
            from pod in await api.ItemsAsync(drivers, scope.CancellationToken)
            where IsReady(pod) && (DateTimeOffset?)ConditionOf(pod, "Ready")!["lastTransitionTime"] < settled
            select pod.String("spec.nodeName");
        var registered =
            from node in await api.ItemsAsync(ApiPath.List<V1CSINode>(), scope.CancellationToken)
            where node.Strings("spec.drivers.name").Contains(AddOnManifests.VolumeDriver)
            select NameOf(node);
        return [.. running.Except(registered)];
    }

    private static async Task<IReadOnlyList<UnreadyPod>> UnreadyPodsAsync(
        ClusterScope scope, KubernetesApi api, JsonObject workload)
    {
        var pods = await api.ItemsAsync(ApiPath.PodsOf(workload), scope.CancellationToken);
        var now = scope.Clock.GetUnshiftedNow();
        return
        [
            .. from pod in pods
               where !IsReady(pod) && pod["metadata"]!["deletionTimestamp"] is null
               let since = ConditionOf(pod, "Ready")?["lastTransitionTime"] ?? pod["metadata"]!["creationTimestamp"]
               let node = (string?)pod["spec"]!["nodeName"]
               select new UnreadyPod(node, WaitForAddOns.Why([pod]), now - (DateTimeOffset)since, IsOutOfMemory(pod)),
        ];
    }

    private static bool IsIgnored(ClusterScope scope, JsonObject deployment)
    {
        var created = (DateTimeOffset?)deployment.Field("metadata.creationTimestamp");
        return deployment.Field("status.observedGeneration|conditions") is null
            && scope.Clock.GetUnshiftedNow() - created > TimeSpan.FromSeconds(30);
    }

    private static bool IsOutOfMemory(JsonObject pod)
    {
        var containers = pod.Fields("status.containerStatuses|initContainerStatuses");
        return containers.Any(container => $"{container?["lastState"]?["terminated"]?["reason"]}" == "OOMKilled");
    }

    private static string NameOf(JsonObject item) => $"{item["metadata"]!["name"]}";

    private static bool IsReady(JsonObject pod) => $"{ConditionOf(pod, "Ready")?["status"]}" == "True";

    private static JsonNode? ConditionOf(JsonObject item, string type)
    {
        var conditions = item["status"]?["conditions"] as JsonArray ?? [];
        return conditions.FirstOrDefault(condition => $"{condition?["type"]}" == type);
    }
}
