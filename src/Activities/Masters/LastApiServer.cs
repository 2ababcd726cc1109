using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Masters;

/// <summary>A healthy etcd does not prove that another API server can take over.</summary>
internal static class LastApiServer
{
    /// <summary>Null if the node may stop. An only master may, and so may one whose API server is not ready.</summary>
    public static async Task<Progress?> ObstacleAsync(ClusterScope scope, string node)
    {
        var masters = scope.Plan.Masters;
        if (scope.Preview is not null || masters.Count == 1 || masters.All(master => master.Name != node))
            return null;

        var clients = scope.Context.GetRequiredService<IKubernetesClients>();
        var held = await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken);
        var isReady = false;
        foreach (var (master, address) in held.AddressesOf(masters))
        {
            var api = clients.At(scope.Cluster, address, scope.Plan.Spec.Kubernetes.ApiPort);
            if (!await api.IsReadyAsync(scope.CancellationToken))
                continue;
            if (master != node)
                return null;

            isReady = true;
        }

        if (!isReady)
            return null;

        return Progress.NotYet($"Node '{node}' has the only ready API server, and waits until another one is ready");
    }

    /// <summary>Null also if a change to these pods leaves the API server as it is.</summary>
    public static async Task<Progress?> ObstacleAsync(ClusterScope scope, INode node, IEnumerable<StaticPod> desired)
    {
        if (desired.FirstOrDefault(pod => pod.Name == StaticPods.ApiServer)?.Manifest is not { } manifest)
            return null;

        var found = await node.InspectAsync([manifest.Path], scope.CancellationToken);
        var isChanged = found.TryGetValue(manifest.Path, out var fact) && fact != manifest.Fact;
        if (!isChanged)
            return null;

        return await ObstacleAsync(scope, node.Name);
    }
}
