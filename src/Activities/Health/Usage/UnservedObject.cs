using System.Security.Cryptography.X509Certificates;
using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Usage;

/// <summary>An object of a user that one of Masterplan's add-ons cannot serve.</summary>
/// <param name="Subject">The object.</param>
/// <param name="Reason">Completes the sentence "It is not served, because".</param>
internal sealed record UnservedObject(ReportedObject Subject, string Reason)
{
    /// <summary>No client is known to miss it yet.</summary>
    public bool IsCare { get; init; }
}

/// <summary>Follows the references of Ingresses, and reads the verdicts on Gateways, routes and load balancers.</summary>
internal sealed class UnservedObjects(ClusterScope scope, KubernetesApi api)
{
    private const string Gateways = "gateway.networking.k8s.io/v1";
    private const string Traefik = "traefik.io/gateway-controller";
    private const int MostSecrets = 50;

    /// <summary>cert-manager creates the Secret of a new Ingress within this time.</summary>
    private static readonly TimeSpan IssuingTime = TimeSpan.FromMinutes(10);

    private readonly CancellationToken _token = scope.CancellationToken;
    private readonly DateTimeOffset _now = scope.Clock.GetUnshiftedNow();

    public static async Task<IReadOnlyList<UnservedObject>> FindAllAsync(ClusterScope scope, KubernetesApi api)
    {
        var addOns = scope.Plan.Spec.AddOns;
        if (addOns.Ingress == IngressRules.None && !addOns.LoadBalancers)
            return [];

        var services = await ExposedServices.ListAsync(api, scope.CancellationToken);
        var refused =
            from service in ExposedServices.Decide(scope.Plan, services)
            where service.Refusal is not null
            let subject = ReportedObject.Of("service", service.Live)
            select new UnservedObject(subject, $"it gets no address: {service.Refusal}") { IsCare = true };

        var objects = new UnservedObjects(scope, api);
        var ingresses = addOns.Ingress == IngressRules.None ? [] : await objects.OfIngressesAsync(services);
        var routes = addOns.Ingress == IngressRules.Traefik ? await objects.OfGatewaysAsync() : [];
        return [.. ingresses, .. routes, .. refused];
    }

    /// <summary>Null if the Secret holds a certificate with its key. The reason completes a sentence about the Secret.</summary>
    public static (string Reason, bool IsExpired)? FaultOf(JsonObject? secret, DateTimeOffset now)
    {
        if (secret is null)
            return ("does not exist", false);

        try
        {
            using var certificate = X509Certificate2.CreateFromPem(Pem("tls.crt"), Pem("tls.key"));
            var end = certificate.NotAfter.ToUniversalTime();
            return end < now ? ($"has a certificate that expired on {end:yyyy-MM-dd}", true) : null;
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            return ("has no certificate with its key in tls.crt and tls.key", false);
        }

        string Pem(string key) => Encoding.UTF8.GetString(Convert.FromBase64String($"{secret["data"]?[key]}"));
    }

    private static string IdOf(JsonObject item) => ReportedObject.Of("", item).Id;

    private static string? FaultOfBackends(JsonObject ingress, Dictionary<string, JsonObject> services)
    {
        var ofPaths = ingress.Fields("spec.rules.http.paths.backend.service");
        foreach (var backend in ofPaths.Concat(ingress.Fields("spec.defaultBackend.service")))
        {
            var name = backend.String("name");
            if (!services.TryGetValue($"{ingress.String("metadata.namespace")}/{name}", out var service))
                return $"its Service '{name}' does not exist";

            var port = backend.String("port.number|name");
            var ports = service.Fields("spec.ports").SelectMany(one => new[] { $"{one["port"]}", $"{one["name"]}" });
            if (service.String("spec.type") != "ExternalName" && !ports.Contains(port))
                return $"its Service '{name}' has no port {port}";
        }

        return null;
    }

    private async Task<List<UnservedObject>> OfIngressesAsync(IReadOnlyList<JsonObject> services)
    {
        var ingresses = await api.PagesAsync(ApiPath.List<V1Ingress>(), _token, size: 500)
            .Where(ingress => !ingress.IsAppliedByUs() && !IngressConflict.SharesOnPurpose(ingress))
            .ToListAsync(_token);
        if (ingresses.Count == 0)
            return [];

        var classes = await api.ItemsAsync(ApiPath.List<V1IngressClass>(), _token);
        var served = ingresses.FindAll(ingress => IngressConflict.ClassOf(ingress, classes) is not null);
        var byId = services.ToDictionary(IdOf);
        var ofClasses =
            from ingress in ingresses
            from name in ingress.Strings("spec.ingressClassName")
            where classes.All(one => one.String("metadata.name") != name)
            select new UnservedObject(ReportedObject.Of("ingress", ingress), $"its IngressClass '{name}' does not exist") { IsCare = true };
        var ofBackends =
            from ingress in served
            let fault = FaultOfBackends(ingress, byId)
            where fault is not null
            select new UnservedObject(ReportedObject.Of("ingress", ingress), fault);
        return [.. await OfCertificatesAsync(served), .. ofBackends, .. ofClasses];
    }

    /// <summary>A large cluster has other Secrets read each time.</summary>
    private async Task<List<UnservedObject>> OfCertificatesAsync(List<JsonObject> ingresses)
    {
        var uses =
            from ingress in ingresses
            from name in ingress.Strings("spec.tls.secretName")
            where name.Length > 0
            group ingress by (Namespace: ingress.String("metadata.namespace"), Name: name);
        var secrets = uses.ToList();
        var first = Traffic.Turn.Of(scope.Clock) % Math.Max(1, secrets.Count);

        var found = new List<UnservedObject>();
        foreach (var users in secrets.Concat(secrets).Skip(first).Take(Math.Min(MostSecrets, secrets.Count)))
        {
            var path = ApiPath.Of<V1Secret>(users.Key.Namespace, users.Key.Name);
            var secret = await api.GetAsync(path, _token);
            if (FaultOf(secret, _now) is not var (fault, isExpired))
                continue;

            var reason = $"its TLS Secret '{users.Key.Name}' {fault}. Clients refuse the site's certificate";
            found.AddRange(users.Select(one => new UnservedObject(ReportedObject.Of("ingress", one), reason)
            {
                IsCare = isExpired || IsBeingIssued(one),
            }));
        }

        return found;
    }

    private bool IsBeingIssued(JsonObject ingress)
    {
        var annotations = ingress.Field("metadata.annotations") as JsonObject ?? [];
        var hasIssuer = annotations.Any(one => one.Key.StartsWith("cert-manager.io/", StringComparison.Ordinal));
        return hasIssuer && _now - (DateTimeOffset?)ingress.Field("metadata.creationTimestamp") < IssuingTime;
    }

    private async Task<List<UnservedObject>> OfGatewaysAsync()
    {
        var found = new List<UnservedObject>();
        foreach (var gateway in await api.ItemsAsync(ApiPath.List(Gateways, "gateways"), _token))
        {
            if (!gateway.IsAppliedByUs() && gateway.String("spec.gatewayClassName") == IngressRules.Traefik)
                found.AddRange(Refused("gateway", gateway, gateway.Fields("status.listeners.conditions")));
        }

        foreach (var route in await api.ItemsAsync(ApiPath.List(Gateways, "httproutes"), _token))
        {
            var verdicts = route.Fields("status.parents").Where(parent => parent.String("controllerName") == Traefik);
            found.AddRange(Refused("httproute", route, verdicts.SelectMany(parent => parent.Fields("conditions"))));
        }

        return found;
    }

    private static IEnumerable<UnservedObject> Refused(string kind, JsonObject item, IEnumerable<JsonNode> conditions)
    {
        var refusals =
            from condition in conditions
            where condition.String("type") is "Accepted" or "ResolvedRefs" or "Programmed" && condition.String("status") == "False"
            let reason = $"Traefik reports {condition.String("reason")}: {condition.String("message")}"
            select new UnservedObject(ReportedObject.Of(kind, item), reason);
        return refusals.Take(1);
    }
}
