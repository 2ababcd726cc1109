using Masterplan.Activities.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Masters;

/// <summary>Protects the quorums in workflows that do not wait for etcd themselves.</summary>
internal static class NeededMaster
{
    /// <summary>Null if the node may stop. A worker may, and so may an only master.</summary>
    public static Task<Progress?> ObstacleAsync(ClusterScope scope, string name, INode? held = null) =>
        ObstacleAsync(scope, name, cluster => EtcdObserver.ObserveAsync(scope, cluster, held, except: name));

    /// <summary>
    /// Null if the node's machine may be deleted. One that has never answered has no member.
    /// A dead one counts like any other: it may be the one that returns, and restores the quorum.
    /// </summary>
    public static async Task<Progress?> ObstacleToDeletionAsync(ClusterScope scope, string name) =>
        await scope.NodeAsync(name) is { ConfiguredAt: null, HostKey: null }
            ? null
            : await ObstacleAsync(scope, name, cluster => EtcdObserver.ObserveRestAsync(scope, cluster, name));

    private static async Task<Progress?> ObstacleAsync(
        ClusterScope scope, string name, Func<EtcdCluster, Task<EtcdHealth>> observe)
    {
        var masters = scope.Plan.Masters;
        if (masters.Count == 1 || masters.All(master => master.Name != name))
            return null;

        foreach (var cluster in EtcdCluster.All)
        {
            var health = await observe(cluster);
            if (!health.HasQuorum)
                return Progress.NotYet($"{cluster.Id}-etcd has no quorum without '{name}': {health.Summary}");
        }

        return await LastApiServer.ObstacleAsync(scope, name);
    }
}
