using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Runs.Goals;

[assembly: Operation(typeof(CompactionOperation))]

namespace Masterplan.Operations.Clusters.Backups;

internal sealed class CompactionOperation : Operation
{
    public override string Id => "etcd-compaction";

    public override string Command => "compact";

    public override string Summary => "Free the unused space of etcd, and let a full etcd accept changes again.";

    public override string Label => "Compact etcd";

    /// <summary>A full etcd stops every other run, so its repair must not wait for them.</summary>
    public override Footprint Footprint => Footprint.Harmless with { Needs = Parts.None };

    public override IReadOnlyList<string> Effects =>
        ["Both etcd clusters drop their history and return the space, one member at a time. Every object stays."];

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [LiveGoals.OnEach(plan => plan.Masters, (master, token) => StillFullAsync(scope, master, token))];

    private static async Task<string?> StillFullAsync(
        OperationScope scope, INode master, CancellationToken token)
    {
        var plan = await scope.PlanAsync();
        var held = await scope.Get<ResourceLedger>().ListAsync(plan.Name, token);
        foreach (var etcd in EtcdCluster.All)
        {
            var seen = await new EtcdCtl(master, etcd, held.MasterAddresses(plan)).ObserveAsync(token);
            if (seen.Alarms.Any(Defragmentation.IsNoSpace))
                return $"{etcd.Id}-etcd is still full";
        }

        return null;
    }
}
