using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.ControlPlane.Masters;

/// <summary>Writes that are on their way to a stopping leader time out, so another member leads first.</summary>
internal static class EtcdLeadership
{
    /// <summary>For a machine that may be lost or stolen. Without an API server, there are no writes to protect.</summary>
    public static async Task HandOverFromPeerAsync(ClusterScope scope, string stopping)
    {
        if (!HasPeers(scope, stopping) || await scope.FindApiServerAsync() is null)
            return;

        var masters = NodeTarget.MastersOf(scope.Plan, await scope.HeldAsync(), scope.Secrets);
        var peers = masters.Where(master => master.Name != stopping).ToList();
        if (peers.Count == 0)
            return;

        var connector = scope.Service<INodeConnector>();
        await using var peer = await connector.OpenAnyAsync(peers, scope.CancellationToken);
        await HandOverAsync(scope, peer, stopping);
    }

    /// <summary>A failure only warns, because a restart may be what repairs the member.</summary>
    public static async Task HandOverAsync(ClusterScope scope, INode node, string stopping)
    {
        if (HasPeers(scope, stopping))
            await scope.SideEffectAsync(() => MoveLeaderAsync(scope, node, stopping));
    }

    private static async Task MoveLeaderAsync(ClusterScope scope, INode node, string stopping)
    {
        var held = await scope.HeldAsync();
        var masters = held.MasterAddresses(scope.Plan);
        var etcd = new EtcdCtl(node, EtcdCluster.Kubernetes, masters);
        var seen = await etcd.ObserveAsync(scope.CancellationToken);
        if (HeirOf(stopping, seen) is not { } heir)
            return;

        var leading = masters.Where(master => master.Key == stopping).ToList();
        var leader = new EtcdCtl(node, EtcdCluster.Kubernetes, leading);
        try
        {
            await leader.MoveLeaderAsync(heir.Id, scope.CancellationToken);
        }
        catch (EtcdException exception)
        {
            scope.Warn($"'{stopping}' stops as the leader of etcd, so writes may time out: {exception.Message}");
        }
    }

    private static bool HasPeers(ClusterScope scope, string node) =>
        scope.Plan.Masters.Count > 1 && scope.Plan.Masters.Any(master => master.Name == node);

    /// <summary>
    /// Null if the member does not lead, or no other one can. Masters change in order, so the first has had its turn.
    /// </summary>
    private static EtcdMember? HeirOf(string stopping, EtcdObservation seen)
    {
        var health = EtcdVerdict.Judge(seen, seen.Members.Count);
        if (health.Leader != stopping)
            return null;

        return seen.Members
            .Where(member => member.Name != stopping && health.Healthy.Contains(member.Name))
            .MinBy(member => member.Name, StringComparer.Ordinal);
    }
}
