using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Access;

/// <summary>No webhook is called. One that has a backend allows everything; one without a backend follows its failure policy.</summary>
internal static class AdmissionWebhooks
{
    internal const string NoBackend = "dial tcp: connect: connection refused";

    private static readonly string[] Configurations = ["mutatingwebhookconfigurations", "validatingwebhookconfigurations"];

    internal static string FailedCall(string webhook) =>
        $"Internal error occurred: failed calling webhook \"{webhook}\": failed to call webhook: {NoBackend}";

    /// <summary>The name of a webhook that fails closed on this request, or null. The object is taken to have no labels.</summary>
    public static string? Failing(ApiCluster cluster, AccessRequest request) => Failing(cluster, request, labels: null);

    /// <summary>Controllers create their pods through the API server too.</summary>
    internal static bool RefusePod(ApiCluster cluster, string scope, JsonObject labels) =>
        Failing(cluster, new("create", "", "pods", "", scope, ""), labels) is not null;

    /// <summary>Whether the rules and selectors of a webhook or an admission policy take the request.</summary>
    internal static bool Intercepts(ApiCluster cluster, JsonNode? match, string rules, AccessRequest request, JsonObject? labels)
    {
        var operation = request.Verb switch
        {
            "create" => "CREATE",
            "patch" when request.Resource == "pods" && cluster.Objects.Find("pods", request.Scope, request.Name) is null => "CREATE",
            "update" or "patch" => "UPDATE",
            "delete" or "deletecollection" => "DELETE",
            _ => null,
        };
        return operation is not null && request.Group != "admissionregistration.k8s.io"
            && match.Items(rules).Any(rule => Matches(rule, operation, request))
            && Holds(match.At("objectSelector"), labels) && Selects(cluster, match, request.Scope);
    }

    private static string? Failing(ApiCluster cluster, AccessRequest request, JsonObject? labels) => Configurations
        .Where(_ => request.Verb is not ("get" or "list" or "watch"))
        .SelectMany(plural => cluster.Objects.List(plural))
        .SelectMany(found => found.Items("webhooks"))
        .Where(webhook => webhook.Text("failurePolicy") != "Ignore" && Intercepts(cluster, webhook, "rules", request, labels))
        .FirstOrDefault(webhook => !HasBackend(cluster, webhook.At("clientConfig")))?.Text("name");

    /// <summary>Nothing listens on a node's loopback address. Hosts outside the rehearsal are taken to answer.</summary>
    public static bool Answers(string? url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var address)
        && !address.IsLoopback && !address.Host.EndsWith(".invalid", StringComparison.Ordinal);

    private static bool Matches(JsonObject rule, string operation, AccessRequest request)
    {
        string[] resources = request.Subresource.Length == 0
            ? ["*", "*/*", request.Resource, $"{request.Resource}/*"]
            : ["*/*", $"*/{request.Subresource}", $"{request.Resource}/*", $"{request.Resource}/{request.Subresource}"];
        var otherScope = request.Scope.Length == 0 ? "Namespaced" : "Cluster";
        return rule.Texts("operations").Intersect(["*", operation]).Any()
            && rule.Texts("apiGroups").Intersect(["*", request.Group]).Any()
            && rule.Texts("resources").Intersect(resources).Any()
            && rule.Text("scope") != otherScope;
    }

    private static bool Selects(ApiCluster cluster, JsonNode? webhook, string scope)
    {
        if (scope.Length == 0)
            return true;
        var labels = cluster.Objects.Find("namespaces", "", scope).At("metadata", "labels") as JsonObject;
        return Holds(webhook.At("namespaceSelector"), labels);
    }

    private static bool Holds(JsonNode? selector, JsonObject? labels) =>
        selector.Map("matchLabels").All(label => labels.Text(label.Key) == label.Value)
        && selector.Items("matchExpressions")
            .All(item => Selectors.Holds(labels, item.Text("key") ?? "", item.Text("operator") ?? "", [.. item.Texts("values")]));

    internal static bool HasBackend(ApiCluster cluster, JsonNode? backend)
    {
        if (backend.At("service") is not { } service)
            return Answers(backend.Text("url"));
        return cluster.Objects.List("endpointslices", service.Text("namespace"))
            .Where(slice => slice.Text("metadata", "labels", "kubernetes.io/service-name") == service.Text("name"))
            .SelectMany(slice => slice.Items("endpoints"))
            .Any(endpoint => endpoint.Flag("conditions", "ready"));
    }
}
