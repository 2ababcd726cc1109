using System.Text.RegularExpressions;
using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;

namespace Masterplan.Activities.Upgrades;

internal static class UpgradeFindings
{
    private static readonly Regex RequestedApi =
        new(@"^apiserver_requested_deprecated_apis\{([^}]*)\} [1-9]", RegexOptions.Multiline);

    private static readonly Regex Label = new(@"(\w+)=""([^""]*)""");

    /// <summary>Each API server counts only its own requests, so all are asked.</summary>
    public static Task<IReadOnlyList<string>> ReadAsync(
        KubernetesApi api, IEnumerable<KubernetesApi> all, int minor, CancellationToken cancellationToken) =>
        ReadAsync(api, all, minor, [], cancellationToken);

    /// <summary>Leaves out the budgets, each as namespace/name, that a surge pod satisfies.</summary>
    internal static async Task<IReadOnlyList<string>> ReadAsync(
        KubernetesApi api,
        IEnumerable<KubernetesApi> all,
        int minor,
        HashSet<string> solved,
        CancellationToken cancellationToken)
    {
        var findings = new List<string>();
        foreach (var server in all)
            findings.AddRange(await RemovedApisAsync(server, minor, cancellationToken));

        var webhooks = await WebhookConfiguration.FindFaultsAsync(api, cancellationToken);
        var refusing = webhooks.Where(webhook => !webhook.IsRelaxed).Select(webhook => webhook.Text);
        var budgets = await BudgetsAsync(api, solved, cancellationToken);
        return [.. findings.Distinct(), .. refusing, .. budgets];
    }

    private static async Task<IEnumerable<string>> RemovedApisAsync(
        KubernetesApi server, int minor, CancellationToken cancellationToken)
    {
        if (await server.IsReadyAsync(cancellationToken))
            return RemovedApis(await server.MetricsAsync(cancellationToken), minor);

        var finding = $"The API server '{server.Server}' is not ready, so its requests to removed APIs are unknown. "
            + "Repair its master.";
        return [finding];
    }

    /// <summary>API servers count requests to APIs that a later version removes.</summary>
    public static IEnumerable<string> RemovedApis(string metrics, int minor) =>
        from Match line in RequestedApi.Matches(metrics)
        let labels = LabelsOf(line)
        let removed = labels.GetValueOrDefault("removed_release", "").Split('.')
        where removed.Length == 2 && int.TryParse(removed[1], out var release) && release <= minor
        let api = $"{labels["resource"]} of {labels["group"]}/{labels["version"]}"
        select $"Clients use {api}, which Kubernetes 1.{removed[1]} removes. "
            + "The audit log names them (annotation k8s.io/deprecated). Update them first.";

    private static Dictionary<string, string> LabelsOf(Match line) =>
        Label.Matches(line.Groups[1].Value)
            .ToDictionary(label => label.Groups[1].Value, label => label.Groups[2].Value);

    private static async Task<IEnumerable<string>> BudgetsAsync(
        KubernetesApi api, HashSet<string> solved, CancellationToken cancellationToken) =>
        from budget in await api.ItemsAsync(ApiPath.List<V1PodDisruptionBudget>(), cancellationToken)
        where !solved.Contains($"{budget["metadata"]!["namespace"]}/{budget["metadata"]!["name"]}")
        let status = budget["status"]
        let expected = (int?)status?["expectedPods"] ?? 0
        where expected > 0 && ((int?)status?["desiredHealthy"] ?? 0) >= expected
        let subject = ObjectFields.Described("poddisruptionbudgets", budget)
        select $"{subject} never allows an eviction: it demands all of its {expected} pods. "
            + "Add a replica, or relax the budget.";
}
