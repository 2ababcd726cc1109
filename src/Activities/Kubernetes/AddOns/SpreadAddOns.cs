using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.AddOns;

[Activity("Masterplan", "Kubernetes",
    "Scales CoreDNS with the workers. "
    + "Evicts a replica of each add-on whose replicas share a node while another worker has none.",
    DisplayName = "Spread add-ons")]
public sealed class SpreadAddOns : ClusterActivity, IPreviewed, IOnlyChanges
{
    /// <summary>The scheduler may put a replica back, as when the other workers are full.</summary>
    private const int MostEvictions = 3;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var deployments = DeploymentsOf(scope);
        if (deployments.Count == 0)
            return Progress.Done;
        var api = await scope.AnyApiServerAsync();
        if (await CoreDnsAddOn.ResizeAsync(scope, api))
            return Progress.NotYet(new Cause.PodsNotReady(), "CoreDNS is being scaled");

        var workers = (await api.NodesAsync(scope.CancellationToken))
            .Where(TakesPods)
            .Select(node => node.Name())
            .Where(name => scope.Plan.SpareCalled(name) is null)
            .ToList();
        if (workers.Count < 2)
            return Progress.Done;
        var waiting = Progress.Done;
        foreach (var deployment in deployments)
        {
            var progress = await SpreadAsync(scope, api, deployment, workers);
            if (waiting.IsDone)
                waiting = progress;
        }

        return waiting;
    }

    /// <summary>The newest pod of the fullest node, if that node has several and a worker has none.</summary>
    private static V1Pod? Crowded(IReadOnlyList<V1Pod> pods, IReadOnlyList<string> workers)
    {
        var byNode = pods.Where(pod => pod.Spec?.NodeName is not null).ToLookup(pod => pod.Spec.NodeName);
        var fullest = byNode.MaxBy(together => together.Count());
        if (fullest is null || fullest.Count() < 2 || workers.All(byNode.Contains))
            return null;
        return fullest.OrderBy(pod => pod.Metadata.CreationTimestamp).Last();
    }

    /// <summary>
    /// The scheduler decides where drained pods go, so a plan with drains lists no eviction.
    /// </summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var deployments = DeploymentsOf(scope);
        if (deployments.Count == 0 || await scope.FindApiServerAsync() is not { } api)
            return;

        var moment = FutureCluster.Now(scope);
        if (!deployments.Exists(deployment => moment.Find(FutureCluster.IdOf(deployment)) is not null))
            await CoreDnsAddOn.ResizeAsync(scope, api);

        var nodes = await api.NodesAsync(scope.CancellationToken);
        var drains = scope.PlannedChanges.Any(change => change.Data.Verb == Verbs.Cordon);
        if (nodes.Count == 0 || drains)
            return;

        // A machine that an earlier run has created replaces the Node object of its predecessor.
        var stale = scope.PlannedChanges
            .Where(change => change.Data is { Verb: Verbs.Delete, Kind: Subjects.Node })
            .Select(change => change.Data.Name);
        var kept = nodes
            .ExceptBy(stale, node => node.Name())
            .Where(node => !scope.IsAssumed(node.Name()))
            .ToDictionary(node => node.Name());
        var staying = kept.Values.Where(TakesPods).Select(node => node.Name()).ToList();
        var joining = scope.Plan.Workers
            .Where(worker => !kept.ContainsKey(worker.Name) && worker.Pool.Taints.Count == 0)
            .Select(worker => worker.Name);
        List<string> workers = [.. staying, .. joining];
        foreach (var deployment in workers.Count < 2 ? [] : deployments)
        {
            // The pods of a lost node move before its successor has joined.
            var pods = await PodsAsync(scope, api, deployment);
            foreach (var homeless in pods.Where(pod => !kept.ContainsKey(pod.Spec.NodeName ?? "")))
                homeless.Spec.NodeName = staying.MinBy(name => pods.Count(pod => pod.Spec.NodeName == name));

            if (Crowded(pods, workers) is not null)
                await scope.ListAsync(Eviction(deployment));
        }
    }

    private static List<JsonObject> DeploymentsOf(ClusterScope scope) =>
        [.. AddOnManifests.All.SelectMany(name => AddOnManifests.Render(name, scope.Plan)).Where(IsSpread)];

    /// <summary>It names no pod, because that may be newer than the plan.</summary>
    private static Change Eviction(JsonObject deployment) =>
        Change.Of(Verbs.Evict, Subjects.AddOn, $"{deployment["metadata"]!["name"]}");

    private static async Task<List<V1Pod>> PodsAsync(
        ClusterScope scope, KubernetesApi api, JsonObject deployment)
    {
        var all = await api.PodsOfAsync(deployment, scope.CancellationToken);
        var unfinished = all.Where(pod => pod.Status?.Phase is not ("Succeeded" or "Failed"));
        return [.. unfinished.Where(pod => pod.Metadata.DeletionTimestamp is null)];
    }

    private static async Task<Progress> SpreadAsync(
        ClusterScope scope, KubernetesApi api, JsonObject deployment, List<string> workers)
    {
        var name = $"{deployment["metadata"]!["name"]}";
        var key = new JsonProperty<int>($"Evictions of {name}");
        var evictions = scope.Context.Get(key);
        var pods = await PodsAsync(scope, api, deployment);
        // The scheduler counts the old pods of a rollout too, so the new ones may end on one node.
        if (pods.DistinctBy(pod => pod.GetLabel("pod-template-hash")).Count() > 1)
            return Progress.NotYet(new Cause.PodsNotReady(), $"The pods of '{name}' are being replaced");

        var crowded = Crowded(pods, workers);
        if (crowded is null && evictions == 0)
            return Progress.Done;
        // An eviction must leave a replica that serves.
        if (pods.Count < 2 || !pods.TrueForAll(Workload.IsReady))
            return Progress.NotYet(new Cause.PodsNotReady(), $"A replica of '{name}' is starting");
        if (crowded is null)
            return Progress.Done;
        var node = crowded.Spec.NodeName;
        if (evictions >= MostEvictions)
            return GiveUp(scope, name, node);

        var change = Eviction(deployment);
        var refusal = await scope.ChangeAsync(
            [change],
            () => api.EvictAsync(crowded, dryRun: false, scope.CancellationToken),
            refused => refused is null);
        if (refusal is not null)
            return Progress.NotYet(new Cause.NotDrained(), $"A replica of '{name}' may not leave '{node}': {refusal}");
        scope.Context.Set(key, evictions + 1);
        return Progress.NotYet(new Cause.PodsNotReady(), $"A replica of '{name}' is leaving '{node}'");
    }

    private static Progress GiveUp(ClusterScope scope, string name, string node)
    {
        var key = new StepProperty<string>($"Warned of {name}");
        if (scope.Context.Get(key) is null)
            scope.Context.AddExecutionLogEntry(
                "Warning",
                $"The replicas of '{name}' stay together on '{node}', "
                + "because the scheduler puts them back there. Check that the other workers have room.");
        scope.Context.Set(key, node);
        return Progress.Done;
    }

    private static bool IsSpread(JsonObject manifest) =>
        manifest["spec"]?["template"]?["spec"]?["topologySpreadConstraints"] is not null;

    private static bool TakesPods(V1Node node) =>
        node.IsReady()
        && !node.IsCordoned()
        && !PendingDrain.Marks(node)
        && !NodeFit.BlockingTaints(node).Any();
}
