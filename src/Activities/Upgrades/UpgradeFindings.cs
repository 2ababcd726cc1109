using System.Text.RegularExpressions;

namespace Masterplan.Activities.Kubernetes;

public static class UpgradeFindings
{
    private static readonly Regex RequestedApi = new(@"^apiserver_requested_deprecated_apis\{([^}]*)\} [1-9]", RegexOptions.Multiline);
    private static readonly Regex Label = new(@"(\w+)=""([^""]*)""");

    /// <summary>Each API server counts only its own requests, so all are asked.</summary>
    public static Task<IReadOnlyList<string>> ReadAsync(
        KubernetesApi api, IEnumerable<KubernetesApi> all, int minor, CancellationToken cancellationToken) =>
        ReadAsync(api, all, minor, [], cancellationToken);

    /// <summary>Leaves out the budgets, each as namespace/name, that an extra replica satisfies.</summary>
    internal static async Task<IReadOnlyList<string>> ReadAsync(
        KubernetesApi api, IEnumerable<KubernetesApi> all, int minor, HashSet<string> solved, CancellationToken cancellationToken)
    {
        var findings = new List<string>();
        foreach (var server in all)
            findings.AddRange(await server.IsReadyAsync(cancellationToken)
                ? RemovedApis(await server.MetricsAsync(cancellationToken), minor)
                : [$"The API server '{server.Server}' is not ready, so its requests to removed APIs are unknown. Repair its master."]);
        var webhooks = await WebhooksAsync(api, cancellationToken);
        return [.. findings.Distinct(), .. webhooks.Select(webhook => webhook.Text), .. await BudgetsAsync(api, solved, cancellationToken)];
    }

    /// <summary>API servers count requests to APIs that a later version removes.</summary>
    public static IEnumerable<string> RemovedApis(string metrics, int minor) =>
        from Match line in RequestedApi.Matches(metrics)
        let labels = Label.Matches(line.Groups[1].Value).ToDictionary(label => label.Groups[1].Value, label => label.Groups[2].Value)
        let removed = labels.GetValueOrDefault("removed_release", "").Split('.')
        where removed.Length == 2 && int.TryParse(removed[1], out var release) && release <= minor
        select $"Clients use {labels["resource"]} of {labels["group"]}/{labels["version"]}, which Kubernetes "
            + $"1.{removed[1]} removes. The audit log names them (annotation k8s.io/deprecated). Update them first.";

    internal static async Task<IReadOnlyList<(string Name, string Text)>> WebhooksAsync(
        KubernetesApi api, CancellationToken cancellationToken)
    {
        var findings = new List<(string, string)>();
        foreach (var kind in new[] { "validatingwebhookconfigurations", "mutatingwebhookconfigurations" })
            foreach (var configuration in await api.ItemsAsync($"/apis/admissionregistration.k8s.io/v1/{kind}", cancellationToken))
                foreach (var webhook in (configuration["webhooks"] as JsonArray ?? []).OfType<JsonObject>()
                    .Where(webhook => (string?)webhook["failurePolicy"] != "Ignore"))
                    if (webhook["clientConfig"]?["service"] is { } service
                        && !await HasEndpointAsync(api, $"{service["namespace"]}", $"{service["name"]}", cancellationToken))
                        findings.Add(($"{webhook["name"]}",
                            $"The webhook '{webhook["name"]}' refuses every request that it should check, because its "
                            + $"service '{service["namespace"]}/{service["name"]}' has no endpoint. Repair the service, or "
                            + $"delete {Described(kind, configuration)}."));
        return findings;
    }

    internal static async Task<bool> HasEndpointAsync(KubernetesApi api, string space, string name, CancellationToken cancellationToken) =>
        (await api.ItemsAsync(
            $"/apis/discovery.k8s.io/v1/namespaces/{space}/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3D{name}",
            cancellationToken))
            .SelectMany(slice => slice["endpoints"] as JsonArray ?? [])
            .Any(endpoint => endpoint?["conditions"]?["ready"]?.GetValue<bool>() != false);

    private static async Task<IEnumerable<string>> BudgetsAsync(
        KubernetesApi api, HashSet<string> solved, CancellationToken cancellationToken) =>
        from budget in await api.ItemsAsync("/apis/policy/v1/poddisruptionbudgets", cancellationToken)
        where !solved.Contains($"{budget["metadata"]!["namespace"]}/{budget["metadata"]!["name"]}")
        let status = budget["status"]
        let expected = (int?)status?["expectedPods"] ?? 0
        where expected > 0 && ((int?)status?["desiredHealthy"] ?? 0) >= expected
        select $"{Described("poddisruptionbudgets", budget)} never allows an eviction: it demands all of "
            + $"its {expected} pods. Add a replica, or relax the budget.";

    private static string Described(string kind, JsonObject item)
    {
        var (metadata, space) = (item["metadata"]!, (string?)item["metadata"]!["namespace"]);
        var owner = (string?)metadata["annotations"]?["meta.helm.sh/release-name"]
            ?? (string?)metadata["labels"]?["app.kubernetes.io/managed-by"];
        return $"{kind[..^1]} '{(space is null ? "" : $"{space}/")}{metadata["name"]}'{(owner is null ? "" : $" (of {owner})")}";
    }
}
