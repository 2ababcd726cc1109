using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Traffic;

/// <summary>
/// The node ports of a few Services, and the host ports of a few pods, each with a control that bypasses the port.
/// A namespace with a network policy is left out, because the policy may treat the two differently.
/// </summary>
internal static class NodePorts
{
    private const int MostOfKind = 2;

    public static async Task<List<TrafficTest>> PlanAsync(
        ClusterScope scope, KubernetesApi api, TrafficTargets targets, IReadOnlyList<V1Pod> pods)
    {
        var services = await api.ItemsAsync(ApiPath.List<V1Service>().WithFields("spec.type!=ClusterIP"), scope.CancellationToken);
        var policies = await NetworkPolicies.ReadAsync(scope, api);
        var turn = Turn.Of(scope.Clock);
        var isOnEachAddress = !scope.Plan.Spec.Kubernetes.KubeProxy.Flags.ContainsKey("nodeport-addresses");
        var open = services.Where(service => isOnEachAddress && IsTestable(service) && !policies.HasAny(NamespaceOf(service)));
        var holders = pods.Where(pod => IsTestable(pod, targets) && !policies.HasAny(pod.Namespace()));
        return
        [
            .. Some([.. open], turn).SelectMany(service => targets.Nodes.SelectMany(node => TestsOf(service, node, targets))),
            .. Some([.. holders], turn).SelectMany(pod => TestsOf(pod, targets)),
        ];
    }

    private static IEnumerable<T> Some<T>(List<T> items, int turn) =>
        items.Concat(items).Skip(turn % Math.Max(1, items.Count)).Take(Math.Min(MostOfKind, items.Count));

    private static string NamespaceOf(JsonObject service) => service.String("metadata.namespace");

    private static JsonNode? PortOf(JsonObject service) =>
        service.Fields("spec.ports").FirstOrDefault(port => port.String("protocol") is "TCP" or "" && port["nodePort"] is not null);

    private static V1ContainerPort? PortOf(V1Pod pod) =>
        pod.Spec.Containers[0].Ports.FirstOrDefault(port => port.Protocol is "TCP" or null && string.IsNullOrEmpty(port.HostIP));

    /// <summary>With the policy Local, only some nodes answer. kube-proxy ignores a Service that names another proxy.</summary>
    private static bool IsTestable(JsonObject service) =>
        PortOf(service) is not null
        && service.Field("metadata.labels")?["service.kubernetes.io/service-proxy-name"] is null
        && !service.Strings("spec.externalTrafficPolicy|internalTrafficPolicy").Contains("Local");

    private static bool IsTestable(V1Pod pod, TrafficTargets targets) =>
        PodSample.HasNetwork(pod) && PortOf(pod) is not null && Workload.IsReady(pod) && targets.Nodes.Contains(pod.Spec.NodeName);

    private static TrafficTest[] TestsOf(JsonObject service, string node, TrafficTargets targets)
    {
        var (id, port) = ($"{NamespaceOf(service)}/{service.String("metadata.name")}", PortOf(service)!);
        return
        [
            new(node, id, UsageKinds.NodePort, $"{targets.AddressOf(node)}:{port["nodePort"]}"),
            new(node, id, Visits.Backend, $"{service.String("spec.clusterIP")}:{port["port"]}"),
        ];
    }

    private static TrafficTest[] TestsOf(V1Pod pod, TrafficTargets targets)
    {
        var (id, node, port) = ($"{pod.Namespace()}/{pod.Name()}", pod.Spec.NodeName, PortOf(pod)!);
        return
        [
            new(node, id, UsageKinds.HostPort, $"{targets.AddressOf(node)}:{port.HostPort}"),
            new(node, id, Visits.Backend, $"{pod.Status.PodIP}:{port.ContainerPort}"),
        ];
    }
}
