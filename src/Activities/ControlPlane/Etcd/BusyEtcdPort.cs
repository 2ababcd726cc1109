using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.ControlPlane.Etcd;

/// <summary>A port that another process holds. etcd ends if it cannot open one of its ports, even that of its metrics.</summary>
internal sealed record BusyEtcdPort(string Node, EtcdCluster Etcd, int Port, string Process)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public string Subject => $"Port {Port} of node '{Node}'";

    public string Text => $"{Subject}, which {Etcd.Id}-etcd needs, is held by {Process}.";

    /// <summary>Only explains a fault that was seen otherwise, so a master that does not answer has no busy port.</summary>
    public static async Task<IReadOnlyList<BusyEtcdPort>> ReadAsync(ClusterScope scope, string master)
    {
        var sockets = await Observed.ReadAsync(scope, $"The ports of '{master}'", Patience, async own =>
        {
            await using var node = await own.OpenAsync(master);
            return await node.MustRunAsync(own.CancellationToken, "ss", "-Hltnp");
        });
        return [.. EtcdCluster.All.SelectMany(etcd => Find(sockets.Value ?? "", master, etcd))];
    }

    /// <summary>True if only etcd's own members hold its ports. Throws if a master does not answer.</summary>
    public static async Task<bool> AreAllFreeAsync(ClusterScope scope)
    {
        foreach (var master in await NodeSurvey.BuiltAsync(scope))
        {
            if (master.Role == NodeRole.Master && await IsAnyHeldAsync(scope, master.Name))
                return false;
        }

        return true;
    }

    private static async Task<bool> IsAnyHeldAsync(ClusterScope scope, string master)
    {
        await using var node = await scope.OpenAsync(master);
        var sockets = await node.MustRunAsync(scope.CancellationToken, "ss", "-Hltnp");
        if (EtcdCluster.All.Any(etcd => Find(sockets, master, etcd).Any()))
            return true;

        // An old etcd that has outlived its pod looks like the member.
        var configuration = await scope.ConfigurationAsync(master);
        return await StaticPodChange.IsBlockedAsync(scope, node, configuration.StaticPods.Single(pod => pod.Name == StaticPods.Etcd));
    }

    /// <summary>
    /// A member opens its peer port first and closes it last, so an etcd without that port is a stray one.
    /// A process that shares a port with the member listens at another address.
    /// </summary>
    public static IEnumerable<BusyEtcdPort> Find(string ssOutput, string master, EtcdCluster etcd)
    {
        var listeners = ListeningPort.FindAll(ssOutput, [etcd.ClientPort, etcd.PeerPort, etcd.MetricsPort]).ToList();
        var member = listeners.Find(one => one.Port == etcd.PeerPort && one.Process.StartsWith("etcd", StringComparison.Ordinal));
        return
            from listener in listeners
            group listener.Process by listener.Port into holders
            where !holders.Contains(member?.Process)
            orderby holders.Key
            select new BusyEtcdPort(master, etcd, holders.Key, holders.First());
    }
}
