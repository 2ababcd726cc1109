using Masterplan.Activities.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Masters;

/// <summary>Protects the quorums in workflows that do not wait for etcd themselves.</summary>
internal static class NeededMaster
{
    /// <summary>Null if the node may stop. A worker may, and so may an only master.</summary>
    public static async Task<Progress?> ObstacleAsync(ClusterScope scope, string name, INode? held = null)
    {
        var masters = scope.Plan.Masters;
        if (masters.Count == 1 || masters.All(master => master.Name != name))
            return null;

        foreach (var cluster in EtcdCluster.All)
        {
            var health = await EtcdObserver.ObserveAsync(scope, cluster, held, except: name);
            if (!health.HasQuorum)
                return Progress.NotYet($"{cluster.Id}-etcd has no quorum without '{name}': {health.Summary}");
        }

        return await LastApiServer.ObstacleAsync(scope, name);
    }
}
