namespace Masterplan.Activities.Kubernetes;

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
        var addresses = (await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken)).AddressesOf(masters);
        var isReady = false;
        foreach (var (master, address) in addresses)
        {
            if (!await clients.At(scope.Cluster, address, scope.Plan.Spec.Kubernetes.ApiPort).IsReadyAsync(scope.CancellationToken))
                continue;
            if (master != node)
                return null;
            isReady = true;
        }

        return isReady ? Progress.NotYet($"Node '{node}' has the only ready API server, and waits until another one is ready") : null;
    }

    /// <summary>Null also if a change to these pods leaves the API server as it is.</summary>
    public static async Task<Progress?> ObstacleAsync(ClusterScope scope, INode node, IEnumerable<StaticPod> desired)
    {
        if (desired.FirstOrDefault(pod => pod.Name == StaticPods.ApiServer)?.Manifest is not { } manifest)
            return null;
        var found = await node.InspectAsync([manifest.Path], scope.CancellationToken);
        return found.TryGetValue(manifest.Path, out var fact) && fact != manifest.Fact ? await ObstacleAsync(scope, node.Name) : null;
    }
}
