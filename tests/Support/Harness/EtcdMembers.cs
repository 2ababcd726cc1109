using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Rehearsals.Harness;

/// <summary>The members of a cluster's etcd clusters, as a master sees them.</summary>
public static class EtcdMembers
{
    /// <summary>Both etcd clusters have exactly the masters, where these are now, and all are healthy.</summary>
    public static async Task ShouldHaveAllMembersAsync(this Stage stage)
    {
        await using var records = stage.Records;
        var masters = new List<KeyValuePair<string, string>>();
        foreach (var node in (await records.Clusters.PlanAsync("demo")).Masters)
            masters.Add(new(node.Name, (await records.Ledger.FindAsync("demo", ResourceKinds.Instance, node.Name))!.Address!));
        await using var door = await stage.DoorAsync("demo-master-1");
        foreach (var cluster in EtcdCluster.All)
        {
            // A workflow of an earlier release waits only for a quorum.
            var etcd = new EtcdCtl(door, cluster, masters);
            EtcdObservation seen = null!;
            await stage.UntilAsync(async () => EtcdVerdict.Judge(seen = await etcd.ObserveAsync(CancellationToken.None), masters.Count).AllHealthy);
            seen.Members.Select(member => $"{member.Name} {member.PeerUrl}").ShouldBe(masters.Select(master => $"{master.Key} {cluster.PeerUrl(master.Value)}"), ignoreOrder: true);
        }
    }
}
