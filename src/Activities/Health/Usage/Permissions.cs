using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;

namespace Masterplan.Activities.Health.Usage;

/// <summary>
/// The controllers between a new Deployment and its page may do their work.
/// Without its role, a controller stays ready and does nothing.
/// </summary>
internal static class Permissions
{
    private static readonly ApiPath Reviews = ApiPath.List<V1SubjectAccessReview>();
    private const string Accounts = "system:serviceaccount:";
    private const string Discovery = "discovery.k8s.io";

    private static readonly Need[] OfKubernetes =
    [
        new($"{Accounts}kube-system:deployment-controller", "create", "replicasets", "apps"),
        new($"{Accounts}kube-system:replicaset-controller", "create", "pods"),
        new($"{Accounts}kube-system:endpointslice-controller", "create", "endpointslices", Discovery),
        new("system:kube-scheduler", "create", "bindings"),
        new("system:kube-proxy", "watch", "endpointslices", Discovery),
    ];

    public static async Task<TrafficPath[]> TestAsync(UsageProbe probe)
    {
        var paths = new List<TrafficPath>();
        foreach (var need in OfKubernetes.Concat(OfIngress(probe.Scope.Plan.Spec.AddOns.Ingress)))
        {
            paths.Add(await ReviewAsync(probe, need));
            if (paths[^1].IsUnknown)
                break;
        }

        return [.. paths.Distinct()];
    }

    public static bool IsOfKubernetes(string name) => OfKubernetes.Any(need => need.Name == name);

    private static Need[] OfIngress(string controller)
    {
        if (controller == IngressRules.None)
            return [];

        var user = controller == IngressRules.Traefik
            ? $"{Accounts}{TraefikAddOn.Namespace}:traefik"
            : $"{Accounts}nginx-ingress:nginx-ingress";
        return
        [
            new(user, "watch", "ingresses", "networking.k8s.io"),
            new(user, "watch", "endpointslices", Discovery),
            new(user, "watch", "services"),
            new(user, "watch", "secrets"),
        ];
    }

    private static Task<TrafficPath> ReviewAsync(UsageProbe probe, Need need)
    {
        var path = UsageProbe.PathTo(need.Name, UsageKinds.Permission);
        var effect = IsOfKubernetes(need.Name) ? "new workloads do not work" : "ingress loses its routes";
        return probe.TryAsync(
            async token =>
            {
                var status = await probe.Api.AskAsync(Reviews, need.Question(), token);
                return status.String("allowed") == "true"
                    ? path
                    : path.Failed($"No role lets {need.Name} {need.Verb} {need.Resource}, so {effect}.");
            },
            error => path.Unknown($"The permissions of controllers could not be read: {error.Text}."));
    }

    private sealed record Need(string User, string Verb, string Resource, string Group = "")
    {
        public string Name => User.Split(':')[^1];

        public JsonObject Question() => new()
        {
            ["user"] = User,
            ["resourceAttributes"] = new JsonObject
            {
                ["verb"] = Verb,
                ["group"] = Group,
                ["resource"] = Resource,
            },
        };
    }
}
