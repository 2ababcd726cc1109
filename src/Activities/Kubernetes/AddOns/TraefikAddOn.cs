using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;

[assembly: AddOn(typeof(TraefikAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record TraefikAddOn() : AddOn(IngressRules.Traefik, "the ingress controller")
{
    public const string Namespace = "masterplan-traefik";
    public const string HealthPath = "/.masterplan/ready";

    private static readonly string[] StrictRouting =
    [
        "--providers.kubernetesingress.allowemptyservices=true",
        "--providers.kubernetesingress.strictprefixmatching=true",
        "--entrypoints.web.transport.respondingtimeouts.readtimeout=10m",
        "--entrypoints.websecure.transport.respondingtimeouts.readtimeout=10m",
    ];

    public override AddOnPlacement Placement => AddOnPlacement.AnyNode;

    public override IReadOnlyList<string> Ports => ["80/tcp", "443/tcp"];

    public override bool IsWanted(ClusterSpec spec) => spec.AddOns.Runs(IngressRules.Traefik);

    public override async Task<IReadOnlyList<JsonObject>> DesiredAsync(ClusterScope scope, KubernetesApi api)
    {
        var objects = await base.DesiredAsync(scope, api);
        var entry = await scope.FindAsync(ResourceKinds.ElasticIp, scope.Plan.IngressIpDescription);
        if (scope.Plan.Spec.AddOns.IngressElasticIp && entry?.Address is { } address)
        {
            var arguments = ArgumentsOf(objects);
            arguments.Add((JsonNode)$"--providers.kubernetesingress.ingressendpoint.ip={address}");
            arguments.Add((JsonNode)$"--providers.kubernetesgateway.statusaddress.ip={address}");
        }

        return [.. await GatewayDefinitions.MissingAsync(scope, api), .. objects];
    }

    public override Task<string?> PrepareAsync(ClusterScope scope, KubernetesApi api, string? kind) =>
        IngressHandover.BeforeTraefikAsync(scope, api, kind);

    /// <summary>Null if it serves on that worker, or else on every worker that is Ready.</summary>
    public static async Task<string?> StartingAsync(
        ClusterScope scope, KubernetesApi api, string? worker = null)
    {
        var token = scope.CancellationToken;
        var set = await api.GetAsync(ApiPath.Of<V1DaemonSet>(Namespace, "traefik"), token);
        if (set is null)
            return "Traefik is not installed yet";

        var serving = (await api.PodsOfAsync(set, token))
            .Where(Workload.IsReady)
            .Select(pod => pod.Spec.NodeName);
        var lacking = (await api.NodesAsync(token))
            .Where(node => worker is null ? node.IsReady() : node.Metadata.Name == worker)
            .Where(node => node.Metadata.Labels.ContainsKey("node-role.kubernetes.io/worker"))
            .Select(node => node.Metadata.Name)
            .Except(serving)
            .FirstOrDefault();
        return lacking is null
            ? null
            : $"Traefik is not ready on '{lacking}'{await WaitForAddOns.WhyAsync(scope, api, set)}";
    }

    protected override string? TextOf(string placeholder, AddOnValues values) => placeholder switch
    {
        "healthPath" => HealthPath,
        "redirected" => HttpsRedirect.Pattern,
        _ => null,
    };

    protected override void Adjust(List<JsonObject> objects, AddOnValues values)
    {
        HttpsRedirect.Adjust(objects, values.Spec);
        if (!values.Spec.FollowsCis())
            GrantAllGatewayKinds(objects);
        if (values.Spec.RoutesStrictly())
        {
            foreach (var flag in StrictRouting)
                ArgumentsOf(objects).Add((JsonNode)flag);
        }

        if (values.Spec.AnswersAtIngressAddress())
            objects.Add(ReadyWorkers(values.Spec));
        if (values.Spec.AddOns.Ingress != IngressRules.Nginx)
            return;

        objects.RemoveAll(item => (string?)item["kind"] == "Service");
        IngressHandover.MarkStandby(objects);
    }

    /// <summary>Traefik's pods have the addresses of their workers, where haproxy has these ports.</summary>
    private static JsonObject ReadyWorkers(ClusterSpec spec) => new()
    {
        ["apiVersion"] = "v1",
        ["kind"] = "Service",
        ["metadata"] = new JsonObject { ["name"] = "ready-workers", ["namespace"] = Namespace },
        ["spec"] = new JsonObject
        {
            ["clusterIP"] = ServiceNetwork.ReadyWorkersAddress(spec.Kubernetes.ServiceCidr),
            ["selector"] = new JsonObject { ["app"] = "traefik" },
            ["ports"] = new JsonArray(
                new JsonObject { ["name"] = "http", ["port"] = 80, ["protocol"] = "TCP" },
                new JsonObject { ["name"] = "https", ["port"] = 443, ["protocol"] = "TCP" }),
        },
    };

    private static void GrantAllGatewayKinds(List<JsonObject> objects)
    {
        var rules = objects.Single(item => (string?)item["kind"] == "ClusterRole")["rules"]!.AsArray();
        rules[^2]!["resources"] = new JsonArray("*");
        rules[^1]!["resources"] = new JsonArray("*/status");
    }

    private static JsonArray ArgumentsOf(IEnumerable<JsonObject> objects)
    {
        var set = objects.Single(item => (string?)item["kind"] == "DaemonSet");
        return set.Field("spec.template.spec.containers")!["args"]!.AsArray();
    }
}
