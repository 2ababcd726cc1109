using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.ControlPlane.Masters;

/// <summary>The next change of an etcd cluster from which masters leave. No change may cost the quorum.</summary>
internal abstract record EtcdShrink
{
    private EtcdShrink()
    {
    }

    public static EtcdShrink Next(EtcdObservation seen, MasterRemoval masters)
    {
        var staying = seen.Members.Where(member => masters.Staying.Contains(member.Name)).ToList();
        var health = EtcdVerdict.Judge(seen with { Members = staying }, masters.Staying.Count);
        if (!health.AllHealthy)
            return new Wait($"Of the masters that stay: {health.Summary}");

        // A member that has never started has no name, and no data.
        var others = seen.Members.Except(staying).ToList();
        if (others.Find(member => member.HasStarted && !masters.Leaving.Contains(member.Name)) is { } unknown)
            return new Wait($"The member '{unknown.Name}' belongs to no master of the spec");
        if (others.Count == 0)
            return new Done();

        // The removal of a leader would stop all writes until an election ends.
        if (others.Find(member => member.Status?.MemberId == staying[0].Status!.Leader) is { } leader)
            return new MoveLeader(leader, staying[0]);

        // A member that is down still counts for the majority, so it goes first.
        return new Remove(others.OrderBy(IsUp).First());
    }

    public static async Task<(EtcdShrink Next, EtcdCtl Etcd)> ObserveAsync(
        ClusterScope scope, INode node, EtcdCluster cluster, MasterRemoval masters)
    {
        // A master that leaves may never have been launched.
        var held = await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken);
        var addresses = held.MasterAddresses(scope.Plan);
        var seen = await new EtcdCtl(node, cluster, addresses).ObserveAsync(scope.CancellationToken);
        var next = Next(seen, masters);
        IReadOnlyList<string> asked = next is MoveLeader move ? [move.From.Name] : masters.Staying;
        return (next, new(node, cluster, [.. addresses.Where(master => asked.Contains(master.Key))]));
    }

    private static bool IsUp(EtcdMember member) => member.Status is { Errors: [], Leader: not ("0" or "") };

    public sealed record Wait(string Why) : EtcdShrink;

    public sealed record MoveLeader(EtcdMember From, EtcdMember To) : EtcdShrink;

    public sealed record Remove(EtcdMember Member) : EtcdShrink;

    public sealed record Done : EtcdShrink;
}
