using k8s.Models;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Records.Claims;

namespace Masterplan.Activities.Repair;

/// <summary>The time is that of the last change of its condition Ready. A node without a Node object has none.</summary>
internal sealed record UnhealthyNode(string Name, string Why, DateTimeOffset? ChangedAt = null);

/// <summary>The masters and workers that are not Ready, and the number of workers that are.</summary>
internal sealed record ClusterHealth(IReadOnlyList<UnhealthyNode> Masters, IReadOnlyList<UnhealthyNode> Workers, int ReadyWorkers)
{
    /// <summary>Nodes that were never configured do not count, unless a repair has left them so.
    /// Neither do those that another run takes away on purpose.</summary>
    public static async Task<ClusterHealth> ReadAsync(ClusterScope scope, RepairRecord record)
    {
        var reading = new ClusterReading(scope);
        var registered = await reading.NodesAsync();
        var built = (await reading.BuiltAsync()).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var members = await LostMasters.MembersAsync(scope);
        built.UnionWith(members.Select(row => row.Name));
        var watched = scope.Plan.AllNodes.Where(node => built.Contains(node.Name) || record.HasTouched(node.Name));
        var situation = await scope.SituationAsync();
        return Of(watched.Where(node => Arbiter.Decide(new Request.Repair(scope.Run, node.Name, Replaces: false), situation).IsYes),
            registered);
    }

    public static ClusterHealth Of(IEnumerable<PlannedNode> watched, IEnumerable<V1Node> registered)
    {
        var nodes = registered.ToDictionary(node => node.Name(), StringComparer.Ordinal);
        var (masters, workers, readyWorkers) = (new List<UnhealthyNode>(), new List<UnhealthyNode>(), 0);
        foreach (var planned in watched)
        {
            var node = nodes.GetValueOrDefault(planned.Name);
            if (node?.IsReady() == true)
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
    private static bool IsCordonedByOthers(V1Node? node) => node?.IsCordoned() == true && node.GetAnnotation(Cordon.Annotation) is null;

    private static UnhealthyNode Describe(string name, V1Node? node)
    {
        if (node is null)
            return new(name, "it has no Node object");
        var changed = node.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready")?.LastTransitionTime;
        return new(name, node.WhyNotReady().TrimEnd('.'), changed?.ToUniversalTime());
    }
}
