using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>
/// Names in a plan the annotations of one ingress controller that the other ignores. One that protects access
/// is a loss. Values are never shown.
/// </summary>
internal static class IgnoredAnnotations
{
    private static readonly string[] OfTraefik = ["traefik.ingress.kubernetes.io"];

    private static readonly string[] OfNginx =
    [
        "nginx.org", "nginx.com", "appprotect.f5.com", "appprotectdos.f5.com",
        "nginx.ingress.kubernetes.io", "ingress.kubernetes.io",
    ];

    /// <summary>Parts of names. A snippet, policy or middleware may contain any rule.</summary>
    private static readonly string[] Protecting =
    [
        "auth", "jwt", "source-range", "limit-", "protect", "modsecurity", "owasp",
        "ssl-redirect", "redirect-to-https", "hsts", "tls.options", "entrypoints",
        "snippet", "policies", "middlewares",
    ];

    /// <summary>For a run that gives the ports to another controller.</summary>
    public static async Task PreviewMoveAsync(ClusterScope scope, KubernetesApi api)
    {
        foreach (var ingress in await api.ItemsAsync(IngressHandover.Ingresses, scope.CancellationToken))
        {
            if (IngressHandover.ClassOf(ingress) is null or IngressRules.Nginx or IngressRules.Traefik)
                Report(scope, ingress, NamesOf(ingress));
        }
    }

    /// <summary>For an Ingress that the run creates, or moves to Traefik's class.</summary>
    public static void PreviewChange(ClusterScope scope, JsonObject desired, JsonObject? live)
    {
        if (scope.Plan.Spec.AddOns.Ingress != IngressRules.Traefik || !IsForTraefik(desired))
            return;

        var known = live is not null && IsForTraefik(live) ? NamesOf(live) : [];
        Report(scope, desired, NamesOf(desired).Except(known));

        static bool IsForTraefik(JsonObject one) =>
            IngressHandover.ClassOf(one) is null or IngressRules.Traefik;
    }

    private static IEnumerable<string> NamesOf(JsonObject ingress) =>
        (ingress["metadata"]!["annotations"] as JsonObject ?? []).Select(annotation => annotation.Key);

    private static void Report(ClusterScope scope, JsonObject ingress, IEnumerable<string> annotations)
    {
        var controller = scope.Plan.Spec.AddOns.Ingress;
        var domains = controller == IngressRules.Traefik ? OfNginx : OfTraefik;
        var ignored = annotations
            .Where(name => domains.Contains(name.Split('/')[0]))
            .Order(StringComparer.Ordinal)
            .ToLookup(name => Protecting.Any(name.Contains));

        var title = $"Ingress {IngressHandover.NameOf(ingress)}";
        var (protecting, others) = (string.Join(", ", ignored[true]), string.Join(", ", ignored[false]));
        if (protecting.Length > 0)
        {
            var text = $"{title} loses protection, because {controller} ignores {protecting}.";
            scope.Foresee(new(LossKind.Workload, $"{title}/{protecting}", text));
        }

        if (others.Length > 0)
            scope.Warn($"These annotations of {title} have no effect with {controller}: {others}.");
    }
}
