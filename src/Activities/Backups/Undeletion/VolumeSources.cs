using Masterplan.Activities.Cloud;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>The volumes and snapshots from which claims can get their data.</summary>
internal sealed record VolumeSources(
    IReadOnlyList<JsonObject> InCluster, List<Volume> InCloud, List<BackupSnapshot> Snapshots)
{
    /// <summary>Null for the cluster's own backup. Two clusters never share a volume.</summary>
    private VolumeFate? ForeignFate { get; init; }

    public static async Task<VolumeSources> ReadAsync(ClusterScope scope, KubernetesApi api, SavedObjects saved)
    {
        var live = await api.ItemsAsync(BoundClaim.Volumes, scope.CancellationToken);
        VolumeFate? fate = saved.OtherCluster switch
        {
            null => null,
            var other when other.Spec.Zone != scope.Plan.Spec.Zone => VolumeFate.InOtherZone,
            _ when !scope.Plan.Spec.AddOns.Volumes => VolumeFate.WithoutDriver,
            _ => VolumeFate.OfOtherCluster,
        };
        var isAnyInCloud = saved.Volumes.Exists(volume => ClaimFate.CloudIdOf(volume.Content) is not null);
        if (!isAnyInCloud || fate is VolumeFate.InOtherZone or VolumeFate.WithoutDriver)
            return new(live, [], []) { ForeignFate = fate };

        var wanted = BoundClaim.CloudIdsOf(saved.Volumes.Select(volume => volume.Content));
        var held = BoundClaim.CloudIdsOf(live.Where(volume => saved.Objects.Exists(one => one.Id == ClaimFate.HolderOf(volume))));
        var listed = await CloudLists.VolumesAsync(scope, wanted.Union(held));
        var staying = listed.Where(volume => volume.State != VolumeState.Deleting);

        var backups = await scope.Service<EtcdBackups>().ListAsync(saved.OtherCluster?.Name ?? scope.Cluster, scope.CancellationToken);
        var recorded = backups.SelectMany(backup => wanted.SelectMany(backup.SnapshotsOf));
        var named = listed.IntersectBy(wanted, volume => volume.Id).SelectMany(volume => volume.SnapshotIds);
        var all = await CloudLists.SnapshotsAsync(scope, recorded.Union(named));
        var snapshots = BackupSnapshot.Among(saved.OtherCluster ?? scope.Plan, all);
        return new(live, [.. staying], snapshots) { ForeignFate = fate };
    }

    /// <summary>If the claim was reverted after its backup, the restored volume counts.</summary>
    public ClaimFate FateOf(SavedObject claim, JsonObject? saved)
    {
        var ids = InCloud.Select(volume => $"{volume.Id}").ToHashSet();
        var name = ClaimFate.VolumeOf(claim.Content);
        if (ForeignFate is { } fate && name.Length > 0)
            return new(claim, name, fate);

        var seen = new HashSet<string>(StringComparer.Ordinal);
        while (seen.Add(name) && ClaimSwap.SuccessorOf(Find(name)) is { } next)
        {
            name = next;
            if (Find(name) is not { } successor)
                return new(claim, name, VolumeFate.Deleted);

            (claim, saved) = (claim.BoundTo(successor), successor);
        }

        return ClaimFate.Of(claim, saved, InCluster, ids);
    }

    /// <summary>That of the volume's backup, or else the newest before it.</summary>
    public BackupSnapshot? SnapshotOf(SavedObject? volume)
    {
        var id = BoundClaim.CloudIdOf(volume?.Content);
        var usable = Snapshots.FindAll(snapshot => snapshot.IsReady && snapshot.Volume == id);
        return usable.Find(snapshot => snapshot.Backup == volume!.Backup)
            ?? usable.Find(snapshot => string.CompareOrdinal(snapshot.Backup, volume!.Backup) < 0);
    }

    /// <summary>Of the snapshot's volume, and of the claim's present or kept ones.</summary>
    public long LargestGib(SavedObject claim, BackupSnapshot snapshot)
    {
        var held = InCluster.Where(one => ClaimFate.HolderOf(one) == claim.Id).ToList();
        var ids = held.Select(BoundClaim.CloudIdOf).Append(snapshot.Volume);
        return InCloud.IntersectBy(ids, volume => volume.Id)
            .Select(volume => volume.Size)
            .Concat(held.Select(RestoredVolume.GibOf))
            .DefaultIfEmpty()
            .Max();
    }

    /// <summary>Null if the account has room for these volumes.</summary>
    public async Task<string?> ShortageAsync(ClusterScope scope, List<RestoredVolume> restored)
    {
        var missing = restored.ExceptBy(InCloud.Select(one => one.Name), one => one.Name).ToList();
        if (missing.Count == 0)
            return null;

        var quotas = await scope.Cloud.Quotas.ListAsync(scope.CancellationToken);
        return Shortage("block-storage-volume", missing.Count, "")
            ?? Shortage("block-storage", missing.Sum(one => one.Gib), " GiB");

        string? Shortage(string resource, long needed, string unit)
        {
            if (quotas.FirstOrDefault(one => one.Resource == resource) is not { } quota || needed <= quota.Free)
                return null;

            return $"The quota of '{resource}' is {quota.Limit}{unit} with {quota.Usage} in use, "
                + $"and this needs {needed} more. Have it raised, or delete other volumes.";
        }
    }

    private JsonObject? Find(string name) =>
        InCluster.FirstOrDefault(volume => volume.String("metadata.name") == name);
}
