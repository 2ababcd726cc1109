using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>Waits as `kubectl rollout status` does.</summary>
internal static class Rollouts
{
    public static async Task WaitAsync(ClusterScope scope, ClusterObjects objects, IEnumerable<ObjectKey> keys)
    {
        foreach (var key in keys.Where(key => key is { Group: "apps", Kind: "Deployment" or "StatefulSet" or "DaemonSet" }))
        {
            if (await objects.FindAsync(key) is { Live: { } live } && Obstacle(key.Kind, live) is { } obstacle)
                throw new NotYetException($"{key} {obstacle}{await WhyAsync(scope, objects.Api, live)}");
        }
    }

    public static string? Obstacle(string kind, JsonObject live)
    {
        var (spec, status) = (live["spec"]!, live["status"]);
        var (wanted, available, updated) = kind == "DaemonSet"
            ? (Count(status?["desiredNumberScheduled"]), Count(status?["numberAvailable"]), Count(status?["updatedNumberScheduled"]))
            : (Count(spec["replicas"]), Count(status?["availableReplicas"]), Count(status?["updatedReplicas"]));
        if (Count(status?["observedGeneration"]) < Count(live["metadata"]!["generation"]))
            return "has not begun its rollout";
        if (available < wanted)
            return $"has {available} of {wanted} pods available";
        var strategy = spec["updateStrategy"];
        var rolls = $"{strategy?["type"]}" != "OnDelete" && Count(strategy?["rollingUpdate"]?["partition"]) == 0
            && $"{spec["paused"]}" != "true";
        return rolls && (updated < wanted || Count(status?["replicas"]) > updated) ? "still has pods of its earlier version" : null;
    }

    /// <summary>
    /// A pod that Pod Security refuses does not exist, so only a condition or an event has the reason.
    /// </summary>
    private static async Task<string> WhyAsync(ClusterScope scope, KubernetesApi api, JsonObject live)
    {
        if (StartObstacles.InStatusOf(live) is { } failure)
            return $" ({failure})";

        if (await ClaimLimits.FindBrokenAsync(scope, api, live) is { } broken)
            return $" ({broken})";

        var hasLabels = live["spec"]!["selector"]?["matchLabels"] is JsonObject;
        if (hasLabels && await WaitForAddOns.WhyAsync(scope, api, live) is { Length: > 0 } why)
            return why;

        var refusal = await StartObstacles.InEventsOfAsync(api, live, scope.CancellationToken);
        return refusal is null ? "" : $" ({refusal})";
    }

    private static long Count(JsonNode? node) => long.TryParse(node?.ToString(), CultureInfo.InvariantCulture, out var count) ? count : 0;
}
