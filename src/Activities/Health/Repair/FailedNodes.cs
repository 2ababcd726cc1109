using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Repair;

/// <summary>The time is that of the last change of its condition Ready. A node without a Node object has none.</summary>
internal sealed record UnhealthyNode(string Name, string Why, DateTimeOffset? ChangedAt = null);

/// <summary>The masters and workers that are not Ready, and the number of workers that are.</summary>
internal sealed record FailedNodes(IReadOnlyList<UnhealthyNode> Masters, IReadOnlyList<UnhealthyNode> Workers, int ReadyWorkers)
{
    /// <summary>The workers that are not Ready, but that another run keeps from a repair.</summary>
    public IReadOnlyList<UnhealthyNode> Held { get; init; } = [];

    /// <summary>Nodes that were never configured do not count, unless a repair has left them so.
    /// Neither do those that another run takes away on purpose.</summary>
    public static async Task<FailedNodes> ReadAsync(ClusterScope scope, RepairRecord record)
    {
        var snapshot = await new ClusterObserver(scope).TakeAsync(SnapshotParts.Nodes);
        var registered = snapshot.Nodes.Value?.Values ?? throw new KubernetesException(snapshot.Nodes.Reason, isTransient: true);
        var built = snapshot.Built.Select(node => node.Name).Concat(snapshot.Members).ToHashSet(StringComparer.Ordinal);
        var watched = scope.Plan.AllNodes.Where(node => built.Contains(node.Name) || record.HasTouched(node.Name));
        var situation = await scope.SituationAsync();
        var byRight = watched.ToLookup(node => Arbiter.Decide(new Request.Repair(scope.Run, node.Name, Replaces: false), situation).IsYes);
        return Of(byRight[true], registered) with { Held = Of(byRight[false], registered).Workers };
    }

    public static FailedNodes Of(IEnumerable<PlannedNode> watched, IEnumerable<V1Node> registered)
    {
        var nodes = registered.ToDictionary(node => node.Name(), StringComparer.Ordinal);
        var (masters, workers, readyWorkers) = (new List<UnhealthyNode>(), new List<UnhealthyNode>(), 0);
        foreach (var planned in watched)
        {
            var node = nodes.GetValueOrDefault(planned.Name);
            if (NodeRule.OfReadiness(planned.Name, node).IsTrue)
                readyWorkers += planned.Role == NodeRole.Worker ? 1 : 0;
            else if (planned.Role == NodeRole.Master)
                masters.Add(Describe(planned.Name, node));
            else if (!IsCordonedByOthers(node))
                workers.Add(Describe(planned.Name, node));
        }

        return new(masters, workers, readyWorkers);
    }

    public UnhealthyNode? Worker(string name) => Workers.FirstOrDefault(worker => worker.Name == name);

    /// <summary>A person works on such a node, or cluster-autoscaler is about to remove it.</summary>
    public static bool IsCordonedByOthers(V1Node? node) => node?.IsCordoned() == true && node.GetAnnotation(Cordon.Annotation) is null;

    private static UnhealthyNode Describe(string name, V1Node? node)
    {
        var changed = node?.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready")?.LastTransitionTime;
        return new(name, NodeRule.WhyNotReady(node), changed?.ToUniversalTime());
    }
}
