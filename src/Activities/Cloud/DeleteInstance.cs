using Masterplan.Exoscale.BlockStorage;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Cloud", "Deletes the instance of a node with its disk. Detaches its volumes first, and keeps them.",
    DisplayName = "Delete node's instance")]
public sealed class DeleteInstance : CloudNodeActivity
{
    protected override async Task<CloudStep> NextAsync(ClusterScope scope, PlannedNode node)
    {
        // The ledger's instance counts under any name.
        if (await CloudResources.InstancesAsync(scope, node.Name) is [var ours, ..])
            return await AdvanceAsync(scope, ours);
        await scope.Ledger.RemoveAsync(scope.Cluster, ResourceKinds.Instance, node.Name, scope.CancellationToken);
        await scope.Registry.ForgetNodeAsync(scope.Plan, node, scope.CancellationToken);
        scope.Secrets.DeleteCertificates(scope.Cluster, node.Name);
        return CloudStep.Settled;
    }

    /// <summary>A drain has moved the volumes away by then.</summary>
    internal static async Task PreviewAsync(ClusterScope scope, PlannedNode node)
    {
        await DeleteAsync(scope, await CloudResources.InstanceAsync(scope, await scope.InstanceAsync(node.Name)));
        await scope.ForgetAsync(ResourceKinds.Instance, node.Name);
        scope.Secrets.DeleteCertificates(scope.Cluster, node.Name);
    }

    internal static async Task<CloudStep> AdvanceAsync(ClusterScope scope, Instance instance) =>
        await DetachVolumesAsync(scope, instance) ?? await DeleteAsync(scope, instance);

    private static Task<CloudStep> DeleteAsync(ClusterScope scope, Instance instance) => CloudStep.ChangeAsync(
        scope, $"Deleting instance '{instance.Name}'", () => scope.Cloud.Instances.DeleteAsync(instance.Id, scope.CancellationToken));

    /// <summary>Shuts the machine down first, so that nothing writes to the volumes. Null if it has none.</summary>
    private static async Task<CloudStep?> DetachVolumesAsync(ClusterScope scope, Instance instance)
    {
        if (!scope.Plan.Spec.AddOns.Volumes)
            return null;
        var volumes = (await scope.Cloud.BlockStorage.ListAsync(scope.CancellationToken))
            .Where(volume => volume.Instance?.Id == instance.Id).ToList();
        var attached = volumes.Where(volume => volume.State == VolumeState.Attached).ToList();
        if (volumes.Count == 0)
            return null;
        if (attached.Count == 0 || instance.State == InstanceState.Stopping)
            return CloudStep.Waiting($"The volumes of instance '{instance.Name}' are being detached");
        if (instance.State == InstanceState.Running)
            return await CloudStep.ChangeAsync(scope, $"Stopping instance '{instance.Name}'",
                () => scope.Cloud.Instances.StopAsync(instance.Id, scope.CancellationToken));
        return await ClusterVolumes.DetachAsync(scope, attached);
    }
}
