using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Cloud;

/// <summary>The volume driver names volumes and snapshots after the cluster and the claim's or snapshot's uid, and gives them no
/// labels.</summary>
internal static class ClusterVolumes
{
    public static async Task<IReadOnlyList<ClusterVolume>> ListAsync(
        IExoscaleApi cloud, ClusterPlan plan, CancellationToken cancellationToken) =>
        plan.Spec.AddOns.Volumes ? await FindAsync(cloud, plan, cancellationToken) : [];

    /// <summary>Includes snapshots that people made of the cluster's volumes.</summary>
    public static async Task<IReadOnlyList<ClusterVolume>> FindAsync(
        IExoscaleApi cloud, ClusterPlan plan, CancellationToken cancellationToken)
    {
        var all = await cloud.BlockStorage.ListAsync(cancellationToken);
        var volumes = all.Where(one => IsOf(plan, one.Name, one.CreatedAt)).ToList();
        return
        [
            .. from volume in volumes select new ClusterVolume(ResourceKinds.Volume, volume.Id, volume.Name, volume.Size),
            .. from snapshot in await cloud.BlockStorage.ListSnapshotsAsync(cancellationToken)
               where snapshot.State != "destroyed"
               where IsOf(plan, snapshot.Name, snapshot.CreatedAt) || volumes.Exists(volume => volume.Id == snapshot.BlockStorageVolume?.Id)
                   || BackupSnapshot.Parse(plan, snapshot) is not null
               let source = all.FirstOrDefault(volume => volume.Id == snapshot.BlockStorageVolume?.Id)
               select new ClusterVolume(ResourceKinds.VolumeSnapshot, snapshot.Id, snapshot.Name, source?.Size ?? snapshot.VolumeSize),
        ];
    }

    /// <summary>The backups' snapshots come and go, so their volume stands for them.</summary>
    internal static async Task ConfirmDeletionAsync(ClusterScope scope)
    {
        var all = await ListAsync(scope.Cloud, scope.Plan, scope.CancellationToken);
        var volumes = all.Where(one => one.Kind == ResourceKinds.Volume).Select(one => one.Deletion);
        var teardown = DataLoss.OfTeardown(scope.Cluster);
        await (teardown with { Items = [.. teardown.Items, .. volumes] }).ConfirmAsync(scope);
    }

    internal static async Task<Progress> DetachAsync(ClusterScope scope, IReadOnlyList<Volume> volumes)
    {
        try
        {
            return await CloudOrders.ChangeAllAsync(scope, volumes, volume =>
                scope.Cloud.BlockStorage.DetachAsync(volume.Id, scope.CancellationToken),
                volume => Change.Of(Verbs.Detach, Subjects.Volume, volume.Name));
        }
        catch (ExoscaleException exception) when (exception.Kind is ExoscaleErrorKind.Conflict or ExoscaleErrorKind.Refused)
        {
            // The cluster's volume driver may do the same.
            return CloudOrders.Wait($"Volume '{volumes[0].Name}' cannot be detached yet: {exception.Message}");
        }
    }

    /// <summary>An earlier cluster of the same name may have left its volumes.</summary>
    internal static bool IsOf(ClusterPlan plan, string name, DateTimeOffset? createdAt) => !(createdAt < plan.CreatedAt)
        && name.StartsWith($"{plan.Name}-", StringComparison.Ordinal) && Guid.TryParseExact(name[(plan.Name.Length + 1)..], "D", out _);
}

/// <summary>Size is in GiB. A snapshot has the size of its volume, or 0 if that is unknown.</summary>
internal sealed record ClusterVolume(string Kind, Guid Id, string Name, long Size)
{
    internal Loss Deletion => new(LossKind.Volume, $"{Id}", $"The {this} is deleted with its data.");

    public override string ToString() => Size > 0 ? $"{Kind} {Name} ({Size} GiB)" : $"{Kind} {Name}";
}
