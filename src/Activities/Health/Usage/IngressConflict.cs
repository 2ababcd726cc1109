using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Usage;

/// <summary>Ingresses that lead the same requests to different backends. Their controller serves only one of them.</summary>
/// <param name="Route">The host and the path.</param>
/// <param name="Ingresses">As NAMESPACE/NAME, the oldest first.</param>
internal sealed record IngressConflict(string Route, IReadOnlyList<string> Ingresses)
{
    private const string TraefikRouter = "traefik.ingress.kubernetes.io/router.";

    /// <summary>Other controllers may give each Ingress an address of its own, or route by annotations that are unknown here.</summary>
    private static readonly string[] KnownControllers =
        ["traefik.io/ingress-controller", "nginx.org/ingress-controller", "k8s.io/ingress-nginx"];

    /// <summary>Ingresses that differ in one of these annotations get different requests, or have a chosen order.</summary>
    private static readonly string[] Distinctions =
    [
        $"{TraefikRouter}entrypoints", $"{TraefikRouter}tls", $"{TraefikRouter}priority", $"{TraefikRouter}pathmatcher",
        "nginx.org/path-regex",
    ];

    public static async Task<IReadOnlyList<IngressConflict>> FindAllAsync(ClusterScope scope, KubernetesApi api)
    {
        var token = scope.CancellationToken;
        var ingresses = await api.PagesAsync(ApiPath.List<V1Ingress>(), token, size: 500).ToListAsync(token);
        return ingresses.Count < 2 ? [] : Among(ingresses, await api.ItemsAsync(ApiPath.List<V1IngressClass>(), token));
    }

    public static List<IngressConflict> Among(IEnumerable<JsonObject> ingresses, IReadOnlyList<JsonObject> classes)
    {
        var claims =
            from ingress in ingresses.OrderBy(one => one.String("metadata.creationTimestamp"), StringComparer.Ordinal)
            let className = ClassOf(ingress, classes)
            where className is not null && !SharesOnPurpose(ingress)
            let space = ingress.String("metadata.namespace")
            let audience = string.Join('\n', Distinctions.Select(name => Annotation(ingress, name)))
            from rule in ingress.Fields("spec.rules")
            from path in rule.Fields("http.paths")
            group (Ingress: $"{space}/{NameOf(ingress)}", Backend: $"{space}/{path.String("backend.service|resource.name")}")
                by (className, audience, Route: RouteOf(rule, path), IsExact(path));
        return
        [
            .. from same in claims
               let owners = same.Select(claim => claim.Ingress).Distinct().ToList()
               where owners.Count > 1 && same.DistinctBy(claim => claim.Backend).Count() > 1
               select new IngressConflict(same.Key.Route, owners),
        ];
    }

    /// <summary>Null unless the class of the Ingress exists, and has a known controller.</summary>
    public static string? ClassOf(JsonObject ingress, IReadOnlyList<JsonObject> classes)
    {
        var known = classes.Where(one => KnownControllers.Contains(one.String("spec.controller"))).Select(NameOf);
        var usual = classes.Where(one => Annotation(one, "ingressclass.kubernetes.io/is-default-class") == "true").Select(NameOf);
        var named = ingress.Strings("spec.ingressClassName").Append(Annotation(ingress, "kubernetes.io/ingress.class"));
        var className = named.Concat(usual).FirstOrDefault(name => name.Length > 0, "");
        return known.Contains(className) ? className : null;
    }

    /// <summary>A canary gets a share of the requests, and a solver of cert-manager ends with its challenge.</summary>
    public static bool SharesOnPurpose(JsonObject ingress) =>
        ingress.Field("metadata.deletionTimestamp") is not null
        || ingress.Field("metadata.labels")?["acme.cert-manager.io/http01-solver"] is not null
        || (ingress.Field("metadata.annotations") as JsonObject ?? []).Any(annotation =>
            annotation.Key.EndsWith("/canary", StringComparison.Ordinal) && $"{annotation.Value}" != "false");

    private static bool IsExact(JsonNode path) => path.String("pathType") == "Exact";

    /// <summary>A prefix ignores its last slash.</summary>
    private static string RouteOf(JsonNode rule, JsonNode path)
    {
        var host = rule.Strings("host").FirstOrDefault("*");
        return IsExact(path) ? host + path.String("path") : $"{host}/{path.String("path").Trim('/')}";
    }

    private static string NameOf(JsonObject item) => item.String("metadata.name");

    private static string Annotation(JsonObject item, string name) => $"{item.Field("metadata.annotations")?[name]}";
}
