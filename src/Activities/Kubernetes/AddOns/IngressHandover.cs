using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>
/// Orders a move between the controllers. haproxy always connects to the same ports of its node.
/// While NGINX's Service has them as NodePorts, kube-proxy takes the connections there.
/// Otherwise, they reach Traefik's sockets.
/// </summary>
internal static class IngressHandover
{
    public const string StandbyLabel = "masterplan/standby";
    public static readonly ApiPath Ingresses = ApiPath.List<V1Ingress>();

    private static readonly ApiPath NginxService = ApiPath.Of<V1Service>("nginx-ingress", "nginx-ingress");
    private static readonly ApiPath NginxDeployment = ApiPath.Of<V1Deployment>("nginx-ingress", "nginx-ingress");
    private static readonly ApiPath TraefikPorts = ApiPath.Of<V1Service>(TraefikAddOn.Namespace, "ports");

    /// <summary>The class of a standby is not the default one, and its Service has no NodePorts.</summary>
    public static void MarkStandby(List<JsonObject> objects)
    {
        var metadata = objects.Single(item => (string?)item["kind"] == "IngressClass")["metadata"]!;
        metadata["labels"] = new JsonObject { [StandbyLabel] = "true" };
        metadata["annotations"]!["ingressclass.kubernetes.io/is-default-class"] = "false";
        if (objects.Find(item => (string?)item["kind"] == "Service")?["spec"] is not { } service)
            return;

        service["type"] = "ClusterIP";
        foreach (var port in service["ports"]!.AsArray())
            port!.AsObject().Remove("nodePort");
    }

    public static async Task<bool> HasNginxThePortsAsync(ClusterScope scope, KubernetesApi api) =>
        (string?)(await api.GetAsync(NginxService, scope.CancellationToken))?["spec"]?["type"] == "NodePort";

    public static async Task<string?> BeforeNginxAsync(ClusterScope scope, KubernetesApi api, string? kind)
    {
        if (kind is not (null or "Service"))
            return null;
        if (scope.Plan.Spec.AddOns.Ingress == IngressRules.Nginx)
            return await TakeFromTraefikAsync(scope, api);
        if (scope.Plan.Spec.AddOns.Ingress != IngressRules.Traefik
            || !await HasNginxThePortsAsync(scope, api))
            return null;

        await scope.ForecastAsync(() => ListUnservedAsync(scope, api, IngressRules.Nginx));
        return await scope.WaitAsync(() => TraefikAddOn.StartingAsync(scope, api));
    }

    public static async Task<string?> BeforeTraefikAsync(ClusterScope scope, KubernetesApi api, string? kind)
    {
        if (kind == "Service")
            await scope.ForecastAsync(() => IgnoredAnnotations.PreviewMoveAsync(scope, api));

        return await scope.WaitAsync(() => WhyTraefikWaitsAsync(scope, api, kind));
    }

    private static async Task<string?> WhyTraefikWaitsAsync(ClusterScope scope, KubernetesApi api, string? kind)
    {
        if (kind == "Service" && await HasNginxThePortsAsync(scope, api))
            return await TraefikAddOn.StartingAsync(scope, api) ?? "NGINX hands its ports to Traefik";

        var isNeeded = kind is null
            && scope.Plan.Spec.AddOns.Ingress == IngressRules.Nginx
            && !await HasNginxThePortsAsync(scope, api);
        return isNeeded ? "Traefik serves until NGINX is ready" : null;
    }

    private static async Task<string?> TakeFromTraefikAsync(ClusterScope scope, KubernetesApi api)
    {
        var token = scope.CancellationToken;
        if (await api.GetAsync(TraefikPorts, token) is null)
            return null;

        await scope.ForecastAsync(() => ListUnservedAsync(scope, api, IngressRules.Traefik));
        var isStarting = scope.Plan.Workers.Count > 0 && await scope.ObserveAsync(async () => !await IsNginxReadyAsync(api, token));
        if (isStarting)
            return "Traefik serves until NGINX is ready";

        await scope.ChangeAsync(
            [Change.Of(Verbs.Delete, Subjects.ApiPath, TraefikPorts)],
            () => api.DeleteAsync(TraefikPorts, token));
        return null;
    }

    private static async Task<bool> IsNginxReadyAsync(KubernetesApi api, CancellationToken token) =>
        await api.GetAsync(NginxDeployment, token) is { } deployment
        && (await api.PodsOfAsync(deployment, token)).Any(Workload.IsReady);

    private static async Task ListUnservedAsync(ClusterScope scope, KubernetesApi api, string leaving)
    {
        var ingresses = await api.ItemsAsync(Ingresses, scope.CancellationToken);
        var names = ingresses
            .Where(ingress => ClassOf(ingress) == leaving && !ingress.IsAppliedByUs())
            .Select(ingress => $"Ingress {NameOf(ingress)}")
            .ToList();
        if (leaving == IngressRules.Traefik)
        {
            var routes = await api.ItemsAsync(
                ApiPath.List("gateway.networking.k8s.io/v1", "httproutes"), scope.CancellationToken);
            names.AddRange(routes.Select(route => $"HTTPRoute {NameOf(route)}"));
            await IgnoredAnnotations.PreviewMoveAsync(scope, api);
        }

        foreach (var name in names)
        {
            var text = $"{name} belongs to {leaving}, which gets no more requests from outside.";
            scope.Foresee(new(LossKind.Workload, $"{name}/requests", text));
        }
    }

    public static string? ClassOf(JsonObject ingress) =>
        (ingress["spec"] as JsonObject)?["ingressClassName"]?.ToString()
        ?? (ingress["metadata"]!["annotations"] as JsonObject)?["kubernetes.io/ingress.class"]?.ToString();

    public static string NameOf(JsonObject item) =>
        $"'{item["metadata"]!["namespace"]}/{item["metadata"]!["name"]}'";
}
