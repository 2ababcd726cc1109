using Masterplan.Activities.Kubernetes.AddOns;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes", "Waits until every Deployment of the add-ons has its replicas available.",
    DisplayName = "Wait for add-ons")]
public sealed class WaitForAddOns : ClusterActivity
{
    /// <summary>The bootstrap of the first release has no steps for these.</summary>
    private static readonly string[] Later = [AddOnManifests.Volumes, AddOnManifests.NetworkPolicies, AddOnManifests.ClusterAutoscaler];

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (scope.Plan.Workers.Count == 0)
            return Progress.Done;
        var api = await scope.AnyApiServerAsync();
        var waiting = new List<string>();
        var addOns = AddOnManifests.All.ToDictionary(name => name, name => AddOnManifests.Render(name, scope.Plan));
        var missing = await MissingAsync(scope, api, addOns);
        foreach (var desired in addOns.Keys.Except(missing).SelectMany(name => addOns[name])
            .Where(manifest => manifest["kind"]!.GetValue<string>() == "Deployment"))
        {
            var live = await api.GetAsync(ObjectPath.Of(desired), scope.CancellationToken);
            var (available, replicas) = (Count(live?["status"]?["availableReplicas"]), Count((live ?? desired)["spec"]!["replicas"]));
            var name = desired["metadata"]!["name"];
            if (available < replicas)
                waiting.Add($"'{name}' has {available} of {replicas} replicas{await WhyAsync(scope, api, desired)}");
        }

        if (waiting.Count > 0)
            return Progress.NotYet($"Add-ons are starting: {string.Join(", ", waiting)}");
        foreach (var name in missing)
            scope.Context.AddExecutionLogEntry("Warning", $"The spec asks for the add-on '{name}', but this workflow did not install it. "
                + "Take the shipped version of the workflow, or switch the add-on off.");
        return Progress.Done;
    }

    private static async Task<List<string>> MissingAsync(
        ClusterScope scope, KubernetesApi api, Dictionary<string, IReadOnlyList<JsonObject>> addOns)
    {
        var missing = new List<string>();
        foreach (var name in Later.Where(name => addOns[name].Count > 0))
        {
            if (await api.GetAsync(ObjectPath.Of(addOns[name][0]), scope.CancellationToken) is null)
                missing.Add(name);
        }

        return missing;
    }

    private static async Task<string> WhyAsync(ClusterScope scope, KubernetesApi api, JsonObject deployment)
    {
        var pods = await api.ItemsAsync(KubernetesApi.PodsPath(deployment), scope.CancellationToken);
        var obstacles = pods.SelectMany(pod => Items(pod, "conditions").Where(condition => $"{condition?["type"]}" == "PodScheduled")
            .Concat(Items(pod, "containerStatuses").Select(container => container?["state"]?["waiting"])));
        return obstacles.FirstOrDefault(one => $"{one?["message"]}".Length > 0) is { } first
            ? $" ({first["reason"]}: {first["message"]})" : "";

        static JsonArray Items(JsonObject pod, string name) => pod["status"]?[name] as JsonArray ?? [];
    }

    private static long Count(JsonNode? node) => long.TryParse(node?.ToString(), out var count) ? count : 0;
}
