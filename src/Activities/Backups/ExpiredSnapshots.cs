using System.Collections.Concurrent;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Backups;

/// <summary>Deletes the snapshots of expired backups, and releases the volumes that only they have kept.</summary>
internal sealed class ExpiredSnapshots(ClusterScope scope, List<BoundClaim> claims)
{
    private readonly HashSet<Guid> _ordered = [];

    private CancellationToken Token => scope.CancellationToken;

    /// <summary>Whether snapshots or retained volumes are left.</summary>
    public bool AreAnyLeft { get; private set; } = true;

    /// <summary>Done once the snapshots' room in the quota is free.</summary>
    public Task<Progress> PruneAsync(KubernetesApi api) => CloudActivity.ConvergeAsync(scope, () => NextAsync(api));

    private async Task<Progress> NextAsync(KubernetesApi api)
    {
        var volumes = await api.ItemsAsync(BoundClaim.Volumes, Token);
        var backups = await scope.Service<EtcdBackups>().ListAsync(scope.Cluster, Token);
        var covered = claims.Select(claim => claim.CloudId).ToHashSet();
        var atStake = BoundClaim.CloudIdsOf(volumes.Where(VolumeRetention.IsMarked)).FindAll(id => !covered.Contains(id));
        var all = await CloudLists.SnapshotsAsync(scope, await KnownSnapshotsAsync(atStake, backups));

        var full = backups.Where(one => !one.IsInterim).Select(one => one.Id);
        var pruning = new SnapshotPruning([.. full], scope.Plan.Spec.Backup.Keep) { InUse = await BackupUses.ListAsync(scope) };
        var own = BackupSnapshot.Among(scope.Plan, all);
        var others = all
            .Where(snapshot => BackupSnapshot.Parse(scope.Plan, snapshot) is null)
            .ToLookup(snapshot => snapshot.BlockStorageVolume?.Id);
        var surplus = own.GroupBy(snapshot => snapshot.Volume)
            .SelectMany(set => pruning.Surplus([.. set], others[set.Key].Count(), covered.Contains(set.Key)))
            .ToList();
        var deletions = await DeleteAsync(surplus);
        if (!deletions.IsDone)
            return deletions;

        var needed = own.Except(surplus).Select(snapshot => (Guid?)snapshot.Volume).Union(covered).ToHashSet();
        var retained = volumes.Where(VolumeRetention.IsMarked).ToLookup(IsNeeded);
        foreach (var volume in retained[false])
            await VolumeRetention.EndAsync(scope, api, volume);

        AreAnyLeft = needed.Count > 0 || retained.Contains(true);
        return Progress.Done;

        bool IsNeeded(JsonObject volume) =>
            BoundClaim.CloudIdOf(volume) is var id && (needed.Contains(id) || others.Contains(id));
    }

    /// <summary>The snapshots that the backups have recorded, and those that the volumes name themselves.</summary>
    private async Task<IEnumerable<Guid>> KnownSnapshotsAsync(List<Guid> volumes, IReadOnlyList<EtcdBackup> backups)
    {
        if (volumes.Count == 0)
            return [];

        var inCloud = await CloudLists.VolumesAsync(scope, volumes);
        var named = inCloud.IntersectBy(volumes, volume => volume.Id).SelectMany(volume => volume.SnapshotIds);
        return named.Union(backups.SelectMany(one => volumes.SelectMany(one.SnapshotsOf)));
    }

    private async Task<Progress> DeleteAsync(List<BackupSnapshot> surplus)
    {
        var orders = new ConcurrentQueue<CloudOrder>();
        await SnapshotSet.EachAsync(surplus.ExceptBy(_ordered, snapshot => snapshot.InCloud.Id), async snapshot =>
        {
            var id = snapshot.InCloud.Id;
            var change = Change.Of(Verbs.Delete, Subjects.Snapshot, snapshot.InCloud.Name);
            try
            {
                var deletion = await scope.ChangeAsync([change], () => scope.Cloud.BlockStorage.DeleteSnapshotAsync(id, Token));
                orders.Enqueue(new(deletion, change.What));
            }
            catch (ExoscaleException gone) when (gone.Kind == ExoscaleErrorKind.NotFound)
            {
                // Another backup was faster.
            }
        });

        _ordered.UnionWith(surplus.Select(snapshot => snapshot.InCloud.Id));
        return CloudOrders.Of([.. orders]);
    }
}
