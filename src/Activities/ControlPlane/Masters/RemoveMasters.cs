using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Masters;

/// <summary>One step changes both etcd and the spec, so that a cancelled run hardly ever leaves them with different masters.</summary>
[Activity("Masterplan", "etcd",
    "Removes the masters that leave from both etcd clusters, one member at a time, and then from the spec.",
    DisplayName = "Remove masters")]
public sealed class RemoveMasters : MasterRemovalActivity, IPreviewed, IOnlyChanges
{
    private protected override async Task<Progress> AttemptAsync(ClusterScope scope, MasterRemoval masters)
    {
        if (masters.Leaving.Count == 0)
            return Progress.Done;

        var holding = await scope.TakeLockAsync(scope.Run, "the removal of masters");
        if (holding.Owner != scope.Run)
            return holding.Wait();

        var lowered = await LoweredAsync(scope, masters);
        ControlPlaneReservation.Take(scope.Service<ReservationBook>(), scope.Cluster, scope.Run);

        await using var node = await scope.OpenAsync(masters.Staying[0]);
        foreach (var cluster in EtcdCluster.All)
        {
            var waiting = await ShrinkAsync(scope, node, cluster, masters);
            if (!waiting.IsDone)
                return waiting;
        }

        await scope.AcceptAsync(lowered);
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var masters = MasterRemoval.Of(scope.Plan, scope.Context.Get(Masters));
        if (masters.Leaving.Count == 0)
            return;

        var removals =
            from cluster in EtcdCluster.All
            from master in masters.Leaving
            select Removal(master, cluster);

        await scope.ListAsync([.. removals]);
        await scope.AcceptAsync(await LoweredAsync(scope, masters));
    }

    private static Change Removal(string master, EtcdCluster cluster) =>
        Change.Of(Verbs.Remove, Subjects.EtcdMember, master, detail: cluster.Id);

    private static async Task<string> LoweredAsync(ClusterScope scope, MasterRemoval masters)
    {
        var known = (await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken))!;
        return SpecEditor.WithMasters(known.ReadSpec().EditableYaml(), masters.Staying.Count);
    }

    private static async Task<Progress> ShrinkAsync(
        ClusterScope scope, INode node, EtcdCluster cluster, MasterRemoval masters)
    {
        while (true)
        {
            var (next, etcd) = await EtcdShrink.ObserveAsync(scope, node, cluster, masters);
            switch (next)
            {
                case EtcdShrink.Remove { Member: var member }:
                    await scope.ChangeAsync(
                        [Removal(member.Name, cluster)],
                        () => etcd.RemoveMemberAsync(member.Id, scope.CancellationToken));
                    break;
                case EtcdShrink.MoveLeader { To: var heir }:
                    await etcd.MoveLeaderAsync(heir.Id, scope.CancellationToken);
                    var news = $"'{heir.Name}' becomes the leader of {cluster.Id}-etcd";
                    return Progress.NotYet(news, TimeSpan.FromSeconds(1));
                case EtcdShrink.Wait wait:
                    return Progress.NotYet(new Cause.EtcdUnhealthy(), $"{cluster.Id}-etcd: {wait.Why}");
                default:
                    return Progress.Done;
            }
        }
    }
}
