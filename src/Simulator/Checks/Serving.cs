using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Checks;

/// <summary>No run stops a node under its pods, or takes more pods away than a budget allows.</summary>
internal sealed class Serving(Scene scene)
{
    private readonly HashSet<Guid> _onceFailed = [];
    private List<JsonObject> _pods = [];
    private ApiCluster? _cluster;

    public static List<JsonObject> ReadyPods(Scene scene)
    {
        var pods = scene.World.Cluster?.Objects.List("pods", Workloads.Space) ?? [];
        return [.. pods.Where(pod => !pod.IsEnding() && Budgets.IsReady(pod))];
    }

    public void Check(List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
    {
        _onceFailed.UnionWith(nodes.Where(HasFailed).Select(node => node.Id));

        // A restore takes all objects back in time.
        var before = _cluster == scene.World.Cluster ? _pods : [];
        (_cluster, _pods) = (scene.World.Cluster, ReadyPods(scene));
        if (scene.Runs.Active.Count == 0)
            return;

        foreach (var change in changes.Where(change => change.WentDown && WasSound(change.Before)))
            CheckDrained(change.Before, before);
        foreach (var pod in before.Where(HasLeft))
        {
            if (nodes.Any(node => node.Name == pod.NodeName() && WasSound(node)))
                CheckBudgets(pod);
        }
    }

    private bool HasFailed(NodeState node) => scene.Injuries.Open.ContainsKey(node.Name);

    /// <summary>A node may return by itself after its repair has decided to reboot it.</summary>
    private bool WasSound(NodeState node)
    {
        var isInRepair = _onceFailed.Contains(node.Id) && scene.Runs.Has(WorkflowIds.WorkerRepair);
        return node.IsReady && !HasFailed(node) && !isInRepair;
    }

    private bool HasLeft(JsonObject pod) =>
        scene.Workloads.Find("pods", pod.Name()) is not { } found || found.IsEnding();

    /// <summary>A newer pod may have come after the drain, if a person has removed the cordon.</summary>
    private void CheckDrained(NodeState node, List<JsonObject> pods)
    {
        var began = scene.Runs.Active.Min(run => run.Began);
        if (pods.Find(pod => pod.NodeName() == node.Name && CreationOf(pod) < began) is not { } left)
            return;
        scene.Break(Promise.Workloads,
            $"'{node.Name}' was stopped without a drain, while pod '{left.Name()}' was serving on it.");
    }

    private static DateTimeOffset CreationOf(JsonObject pod) =>
        DateTimeOffset.Parse(pod.Text("metadata", "creationTimestamp")!, CultureInfo.InvariantCulture);

    private void CheckBudgets(JsonObject pod)
    {
        foreach (var budget in _cluster!.Objects.List("poddisruptionbudgets", Workloads.Space))
        {
            var counts = Budgets.Count(_cluster, budget);
            if (counts.Current >= counts.Desired || !Selectors.Matches(budget.At("spec", "selector"), pod))
                continue;
            scene.Break(Promise.Workloads, $"Pod '{pod.Name()}' was taken away. "
                + $"The budget '{budget.Name()}' needs {counts.Desired} pods, and has {counts.Current}.");
        }
    }
}
