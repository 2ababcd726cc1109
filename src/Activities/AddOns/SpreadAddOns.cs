using k8s.Models;
using Masterplan.Activities.AddOns;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;
using Masterplan.Activities.Workloads;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes",
    "Scales CoreDNS with the workers. Evicts a replica of each add-on whose replicas share a node while another worker has none.",
    DisplayName = "Spread add-ons")]
public sealed class SpreadAddOns : ClusterActivity, IUnplanned, IOnlyChanges
{
    /// <summary>The scheduler may put a replica back, as when the other workers are full.</summary>
    private const int MostEvictions = 3;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var deployments = AddOnManifests.All.SelectMany(name => AddOnManifests.Render(name, scope.Plan)).Where(IsSpread).ToList();
        if (deployments.Count == 0)
            return Progress.Done;
        var api = await scope.AnyApiServerAsync();
        if (await CoreDnsAddOn.ResizeAsync(scope, api))
            return Progress.NotYet("CoreDNS is being scaled");

        var workers = (await api.NodesAsync(scope.CancellationToken)).Where(TakesPods).Select(node => node.Name())
            .Where(name => scope.Plan.SpareCalled(name) is null).ToList();
        if (workers.Count < 2)
            return Progress.Done;
        Progress? waiting = null;
        foreach (var deployment in deployments)
        {
            var progress = await SpreadAsync(scope, api, deployment, workers);
            waiting ??= progress;
        }

        return waiting ?? Progress.Done;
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

    private static async Task<Progress?> SpreadAsync(ClusterScope scope, KubernetesApi api, JsonObject deployment, List<string> workers)
    {
        var name = $"{deployment["metadata"]!["name"]}";
        var key = $"Evictions of {name}";
        var evictions = int.Parse(scope.Context.GetProperty<string>(key) ?? "0", CultureInfo.InvariantCulture);
        var all = await api.PodsOfAsync(deployment, scope.CancellationToken);
        var pods = all.Where(pod => pod.Metadata.DeletionTimestamp is null && pod.Status?.Phase is not ("Succeeded" or "Failed")).ToList();
        // The scheduler counts the old pods of a rollout too, so the new ones may end on one node.
        if (pods.DistinctBy(pod => pod.GetLabel("pod-template-hash")).Count() > 1)
            return Progress.NotYet($"The pods of '{name}' are being replaced");

        var crowded = Crowded(pods, workers);
        if (crowded is null && evictions == 0)
            return null;
        // An eviction must leave a replica that serves.
        if (pods.Count < 2 || !pods.TrueForAll(Workload.IsReady))
            return Progress.NotYet($"A replica of '{name}' is starting");
        if (crowded is null)
            return null;
        var node = crowded.Spec.NodeName;
        if (evictions >= MostEvictions)
            return GiveUp(scope, name, node);

        var change = Change.Of(
            Verbs.Evict, Subjects.Pod, $"{crowded.Namespace()}/{crowded.Name()}", node, cause: name);
        var refusal = await scope.ChangeAsync([change], () => api.EvictAsync(crowded, dryRun: false, scope.CancellationToken),
            refused => refused is null);
        if (refusal is not null)
            return Progress.NotYet($"A replica of '{name}' may not leave '{node}': {refusal}");
        scope.Context.SetProperty(key, $"{evictions + 1}");
        return Progress.NotYet($"A replica of '{name}' is leaving '{node}'");
    }

    private static Progress? GiveUp(ClusterScope scope, string name, string node)
    {
        var key = $"Warned of {name}";
        if (scope.Context.GetProperty<string>(key) is null)
            scope.Context.AddExecutionLogEntry("Warning", $"The replicas of '{name}' stay together on '{node}', because the scheduler "
                + "puts them back there. Check that the other workers have room.");
        scope.Context.SetProperty(key, node);
        return null;
    }

    private static bool IsSpread(JsonObject manifest) => manifest["spec"]?["template"]?["spec"]?["topologySpreadConstraints"] is not null;

    private static bool TakesPods(V1Node node) =>
        node.IsReady() && !node.IsCordoned() && !PendingDrain.Marks(node) && !NodeFit.BlockingTaints(node).Any();
}
