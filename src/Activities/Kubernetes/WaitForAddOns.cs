using Masterplan.Activities.Kubernetes.AddOns;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes", "Waits until every Deployment of the add-ons has its replicas available.",
    DisplayName = "Wait for add-ons")]
public sealed class WaitForAddOns : ClusterActivity
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (scope.Plan.Workers.Count == 0)
            return Progress.Done;
        var api = await scope.AnyApiServerAsync();
        var waiting = new List<string>();
        foreach (var desired in AddOnManifests.All.SelectMany(name => AddOnManifests.Render(name, scope.Plan))
            .Where(manifest => manifest["kind"]!.GetValue<string>() == "Deployment"))
        {
            var live = await api.GetAsync(ObjectPath.Of(desired), scope.CancellationToken);
            var (available, replicas) = (Count(live?["status"]?["availableReplicas"]), Count(desired["spec"]!["replicas"]));
            var name = desired["metadata"]!["name"];
            if (available < replicas)
                waiting.Add($"'{name}' has {available} of {replicas} replicas{await WhyAsync(scope, api, desired)}");
        }

        return waiting.Count == 0 ? Progress.Done : Progress.NotYet($"Add-ons are starting: {string.Join(", ", waiting)}");
    }

    private static async Task<string> WhyAsync(ClusterScope scope, KubernetesApi api, JsonObject deployment)
    {
        var labels = deployment["spec"]!["selector"]!["matchLabels"]!.AsObject().Select(label => $"{label.Key}%3D{label.Value}");
        var pods = await api.ItemsAsync(
            $"/api/v1/namespaces/{deployment["metadata"]!["namespace"]}/pods?labelSelector={string.Join(',', labels)}",
            scope.CancellationToken);
        var obstacles = pods.SelectMany(pod => Items(pod, "conditions").Where(condition => $"{condition?["type"]}" == "PodScheduled")
            .Concat(Items(pod, "containerStatuses").Select(container => container?["state"]?["waiting"])));
        return obstacles.FirstOrDefault(one => $"{one?["message"]}".Length > 0) is { } first
            ? $" ({first["reason"]}: {first["message"]})" : "";

        static JsonArray Items(JsonObject pod, string name) => pod["status"]?[name] as JsonArray ?? [];
    }

    private static long Count(JsonNode? node) => long.TryParse(node?.ToString(), out var count) ? count : 0;
}
