using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Health;

/// <summary>Causes that show in the Kubernetes API, or in the answers to the spec's own checks.</summary>
internal static class LiveFindings
{
    public static async Task<IEnumerable<Finding>> OfChecksAsync(ClusterScope scope, KubernetesApi? api)
    {
        var problems = await new RequestChecks(scope, api).RunAsync();
        return problems.Select(problem => new Finding(problem.Key, "A health check fails", problem.Text, []));
    }

    public static async Task<IEnumerable<Finding>> OfWebhooksAsync(KubernetesApi api, CancellationToken cancellationToken)
    {
        var remedy = Remedy.Work(Remedy.WebhookDown, "Repair or delete the webhook.");
        var webhooks = await UpgradeFindings.WebhooksAsync(api, cancellationToken);
        return webhooks.Select(webhook =>
            new Finding($"webhook/{webhook.Name}", "A webhook refuses requests", webhook.Text, [remedy]));
    }

    /// <summary>
    /// A cancel between the removal and the return of a manifest leaves a Ready master without its API server.
    /// </summary>
    public static async Task<IEnumerable<Finding>> OfApiServersAsync(
        ClusterReading reading, IReadOnlyList<string> answering)
    {
        var command = $"bootstrap {reading.Scope.Cluster}";
        var remedy = Remedy.Run(Remedy.Always, command);
        return
            from master in await reading.UnreadyApiServersAsync(answering)
            let text = $"'{master}' runs, but its API server is not ready. "
                + $"`masterplan {command}` restores its files."
            select new Finding($"api/{master}", "An API server is not ready", text, [remedy]);
    }

    public static IEnumerable<Finding> OfNodes(ClusterPlan plan, IEnumerable<V1Node> nodes, UpgradeRecord? upgrade)
    {
        foreach (var node in nodes.Where(node => node.IsReady() && plan.FindNode(node.Name()) is not null))
        {
            if (node.Status.Conditions.Any(condition => condition is { Type: "DiskPressure", Status: "True" }))
                yield return UnderPressure(node.Name());

            if (upgrade is { Phase: UpgradePhase.RolledBack } && node.KubeletVersion() == upgrade.To)
                yield return LeftBehind(plan.Name, node.Name(), upgrade);
        }
    }

    private static Finding UnderPressure(string node) => new(
        $"pressure/{node}",
        "A node's disk is nearly full",
        $"'{node}' is short of disk space, and evicts pods. Make room there, or raise its pool's diskGib.",
        [Remedy.Work(Remedy.DiskFull, "Make room on the node's disk.")])
    {
        IsIndependentOfRuns = true,
    };

    private static Finding LeftBehind(string cluster, string node, UpgradeRecord rollback) => new(
        $"version/{node}",
        "A node has missed a rollback",
        $"'{node}' still has {rollback.To}. `masterplan rollback {cluster}` takes it back to {rollback.From}.",
        [Remedy.Run(Remedy.Always, $"rollback {cluster}")]);
}
