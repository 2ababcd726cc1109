using k8s.Models;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.AddOns;

[Activity("Masterplan", "Kubernetes",
    "Waits until every Deployment of the add-ons has its replicas available.",
    DisplayName = "Wait for add-ons")]
public sealed class WaitForAddOns : ClusterActivity, IPreviewed
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (scope.Plan.Workers.Count == 0)
            return Progress.Skipped;
        var api = await scope.AnyApiServerAsync();
        var (waiting, missing) = (new List<string>(), new List<string>());
        foreach (var addOn in AddOn.All.Where(addOn => addOn.IsWanted(scope.Plan.Spec)))
        {
            var objects = addOn.Render(scope.Plan);
            // The workflow of an earlier release may have no step for the add-on.
            if (await api.GetAsync(ApiPath.Of(objects[0]), scope.CancellationToken) is null)
                missing.Add(addOn.Name);
            else if (addOn is TraefikAddOn && await TraefikAddOn.StartingAsync(scope, api) is { } starting)
                waiting.Add(starting);
            else
                waiting.AddRange(await StartingAsync(scope, api, objects));
        }

        if (waiting.Count > 0)
        {
            await RemoveLeftCordonsAsync(scope, api);
            return Progress.NotYet(new Cause.PodsNotReady(), $"Add-ons are starting: {string.Join(", ", waiting)}");
        }

        foreach (var name in missing)
            scope.Warn($"The spec asks for the add-on '{name}', but this workflow did not install it. "
                + "Take the shipped version of the workflow, or switch the add-on off.");
        return Progress.Done;
    }

    /// <summary>
    /// Checks the Services and Deployments that the run adds. For a new cluster, the spec's rules do that.
    /// </summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (scope.SpecBeforePlan is null)
            return;

        foreach (var (id, item, _) in FutureCluster.Now(scope).Objects.Where(change => change.IsOfAddOn))
        {
            if (id.Kind is not ("Service" or WorkloadId.Deployment))
                continue;

            var api = await scope.AnyApiServerAsync();
            if (await NodePortCheck.FindAsync(scope, api, item!) is { } taken)
                (taken with { Text = $"{id} of an add-on is refused: {taken.Text}" }).Report(scope);

            var isNew = await api.GetAsync(ApiPath.Of(item!), scope.CancellationToken) is null;
            if (isNew && scope.Plan.Workers.Count > 0)
                (await new PodCheck(scope, api, item!, live: null).FindAsync())?.Report(scope);
        }
    }

    /// <summary>A run that has ended while the API was away has left its cordons, and the pods may have no other node.</summary>
    private static async Task RemoveLeftCordonsAsync(ClusterScope scope, KubernetesApi api)
    {
        var nodes = await api.NodesAsync(scope.CancellationToken);
        if (nodes.Any(node => node.GetAnnotation(Cordon.Annotation) is not null) && scope.FindService<IUnreservedChanges>() is { } left)
            await left.UndoAsync(scope);
    }

    private static async Task<List<string>> StartingAsync(
        ClusterScope scope, KubernetesApi api, IReadOnlyList<JsonObject> objects)
    {
        var starting = new List<string>();
        foreach (var desired in objects.Where(item => (string?)item["kind"] == "Deployment"))
        {
            var live = await api.GetAsync(ApiPath.Of(desired), scope.CancellationToken);
            var available = Count(live?["status"]?["availableReplicas"]);
            var replicas = Count((live ?? desired)["spec"]!["replicas"]);
            if (available >= replicas)
                continue;
            var (name, why) = (desired["metadata"]!["name"], await WhyAsync(scope, api, desired));
            starting.Add($"'{name}' has {available} of {replicas} replicas{why}");
        }

        return starting;
    }

    internal static async Task<string> WhyAsync(
        ClusterScope scope, KubernetesApi api, JsonObject deployment) =>
        Why(await api.ItemsAsync(ApiPath.PodsOf(deployment), scope.CancellationToken));

    internal static string Why(IEnumerable<JsonObject> pods)
    {
        var obstacles = pods.SelectMany(pod =>
            Items(pod, "conditions").Where(condition => $"{condition?["type"]}" == "PodScheduled")
                .Concat(
                    Items(pod, "containerStatuses").Select(container => container?["state"]?["waiting"])));
        return obstacles.FirstOrDefault(one => $"{one?["message"]}".Length > 0) is { } first
            ? $" ({first["reason"]}: {first["message"]})" : "";

        static JsonArray Items(JsonObject pod, string name) => pod["status"]?[name] as JsonArray ?? [];
    }

    private static long Count(JsonNode? node) => long.TryParse(node?.ToString(), out var count) ? count : 0;
}
