using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Diagnosis;

/// <summary>Reads the last errors of the units and static pods that do not run, on the nodes for which a step waits.</summary>
internal static class NodeLogs
{
    private const int MostNodes = 3;
    private const int MostLogs = 3;

    public static async Task<string> ReadAsync(ClusterScope scope, Cause cause)
    {
        var found = new List<string>();
        foreach (var node in (await NodesOfAsync(scope, cause)).Take(MostNodes))
        {
            if (found.Count < MostLogs)
                found.AddRange(await ReadNodeAsync(scope, node));
        }

        return string.Join(' ', found.Take(MostLogs));
    }

    /// <summary>A master whose infra-etcd is down looks well from outside.</summary>
    private static async Task<IEnumerable<string>> NodesOfAsync(ClusterScope scope, Cause cause)
    {
        if (cause is Cause.OfNode named)
            return [named.Node];

        var suspects = await Suspects.FindAsync(scope, cause);
        return suspects.Names.Union(scope.Plan.Masters.Select(master => master.Name));
    }

    private static async Task<IReadOnlyList<string>> ReadNodeAsync(ClusterScope scope, string name)
    {
        var memory = await scope.Registry.NodeAsync(scope.Cluster, name, scope.CancellationToken);
        if (memory.HostKey is null)
            return [];

        try
        {
            await using var node = await scope.OpenAsync(name);
            var parts = new StartingParts(scope, node) { IsOfAnyManifest = true };
            var (units, pods) = await ExpectedAsync(scope, node);
            var conditions = await parts.OfUnitsAsync(units);
            foreach (var pod in pods)
                conditions.Add(await parts.OfPodAsync(pod, mayBeStarting: false));

            var found = new List<string>();
            foreach (var problem in conditions.Where(condition => !condition.IsTrue))
                found.Add(await parts.ErrorsAsync(problem, pods));
            if (found.TrueForAll(string.IsNullOrEmpty) && scope.Context.Activity is WaitForNodesReady or WaitForNodeReturn)
                found.Add(await parts.ErrorsAsync(StartingParts.Starting(NodeUnits.Kubelet, ""), pods));

            return [.. found.Where(text => text.Length > 0).Distinct()];
        }
        catch (NodeException)
        {
            return [];
        }
    }

    private static async Task<(List<string> Units, List<StaticPod> Pods)> ExpectedAsync(ClusterScope scope, INode node)
    {
        if (scope.Context.Activity is WaitForNode)
            return ([NodeArtifacts.UnpackUnit], []);

        var desired = await scope.ConfigurationAsync(node.Name);
        var pods = desired.StaticPods.ToList();
        if (desired.Haproxy?.Relay is { } relay
            && await node.InspectAsync([relay.Manifest.Path], scope.CancellationToken) is { Count: > 0 })
            pods.Add(relay);

        return ([.. desired.Units.Select(unit => unit.Name)], pods);
    }
}
