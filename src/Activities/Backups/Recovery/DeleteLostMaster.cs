using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Repair;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Backups.Recovery;

[Activity("Masterplan", "Repair",
    "Deletes the machine of the master that this run has chosen to repair. "
    + "Before each request, it checks the master, its peers, the quota and the limit of one replacement a day.",
    DisplayName = "Delete lost master")]
public sealed class DeleteLostMaster : CloudNodeActivity, IPreviewed
{
    [Output(DisplayName = "Replace", Description = "Whether the machine is gone, and may get a successor.")]
    public Output<bool> Replace { get; set; } = default!;

    private protected override async Task<Progress> NextAsync(ClusterScope scope, PlannedNode node)
    {
        var record = await scope.RepairsAsync();
        var instance = await CloudResources.InstancesAsync(scope, node.Name) is [var first, ..] ? first : null;
        if (instance is { IsLeaving: true })
            return CloudOrders.Wait($"Instance '{node.Name}' is being deleted");

        var isDeleted = instance is null && record.ReplacedMaster.Own(scope, node.Name) is not null;
        var mayReplace = isDeleted || await DecideAsync(scope, node, record, instance);
        scope.Context.Set(Replace, mayReplace && instance is null);
        return mayReplace && instance is not null ? await DeleteInstance.AdvanceAsync(scope, instance) : Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeAsync($"If the run has chosen '{NodeOf(scope)}' for a repair and it does not boot, its machine is deleted.");

    private static async Task<bool> DecideAsync(ClusterScope scope, PlannedNode node, RepairRecord record, Instance? instance)
    {
        if (record.Master.Own(scope, node.Name) is not { } attempt)
            return false;

        // The masters are read last, so that their state is the newest.
        var refusal = await RefusalOfSuccessorAsync(scope, node, hasPredecessor: instance is not null);
        var snapshot = await MasterRepair.LookAsync(scope);
        if (snapshot.IsReady(node.Name))
            return false;

        if ((MasterRepairPolicy.ObstacleToReplace(snapshot, attempt, record.ReplacedMaster, instance?.State) ?? refusal) is { } obstacle)
        {
            await MasterRepair.GiveUpAsync(scope, node.Name, obstacle);
            return false;
        }

        var why = instance is null ? "Its instance was deleted." : "Its machine does not boot.";
        await MasterRepair.AnnounceAsync(scope, $"Master '{node.Name}' is being replaced", $"{why} The other masters keep the data.");
        await scope.ChangeRepairsAsync(changed => changed.ReplacedMaster = attempt with { At = snapshot.At });
        return true;
    }

    private static async Task<string?> RefusalOfSuccessorAsync(ClusterScope scope, PlannedNode node, bool hasPredecessor)
    {
        var offer = await CloudOffer.OfAsync(scope);
        if (await offer.FaultsOfSuccessorAsync(scope, node) is [var fault, ..])
            return $"Its successor cannot be ordered. {fault.Message}";

        return !hasPredecessor && offer.Instances is { Limit: >= 0 } quota && quota.Usage >= quota.Limit
            ? $"The quota of {quota.Limit} instances has no room for its successor."
            : null;
    }
}
