using System.Collections.Concurrent;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Backups;

/// <summary>Takes the snapshots of one backup, and deletes those of expired ones.</summary>
internal sealed class SnapshotSet(ClusterScope scope, string backup, List<BoundClaim> claims)
{
    private const int Rounds = 3;
    private const int AtOnce = 16;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<BoundClaim, string?> _preparations = new();
    private readonly ConcurrentDictionary<BoundClaim, string> _refusals = new();
    private ILookup<Guid, BackupSnapshot>? _seen;
    private int _progress;

    /// <summary>Grows with each preparation, each accepted order, and each look at snapshots that are still under way.</summary>
    public int Progress => _progress;

    public bool HasClaims => claims.Count > 0;

    private CancellationToken Token => scope.CancellationToken;

    /// <summary>A snapshot counts only if the cloud has listed it as complete.</summary>
    public List<SavedVolume> Results(string? interruption) => claims.ConvertAll(claim =>
        SeenOf(claim).FirstOrDefault(snapshot => snapshot.IsReady) is { } ready
            ? new SavedVolume($"{claim}", ready.InCloud.Id, ready.IsPrepared ? null : WhyUnprepared(claim))
            : new SavedVolume($"{claim}", null, _refusals.GetValueOrDefault(claim) ?? interruption));

    public async Task TakeAsync(KubernetesApi api)
    {
        var users = await ClaimUser.ListAsync(api, Token);
        var missing = await MissingAsync();
        for (var round = 0; round < Rounds && missing.Count > 0; round++)
        {
            await Task.Delay(scope.Tempo.ToReal(Pause * round), scope.Clock, Token);

            // The volumes of one pod get their snapshots together.
            var groups = missing.GroupBy(claim => users.GetValueOrDefault($"{claim}") ?? (object)claim);
            await EachAsync(groups, group => TakeAsync(group.Key as ClaimUser, [.. group]));
            missing = await MissingAsync();
        }
    }

    /// <summary>Returns whether snapshots or retained volumes are left.</summary>
    public async Task<bool> PruneAsync(KubernetesApi api)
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
        await EachAsync(surplus, DeleteAsync);

        var needed = own.Except(surplus).Select(snapshot => (Guid?)snapshot.Volume).Union(covered).ToHashSet();
        var retained = volumes.Where(VolumeRetention.IsMarked).ToLookup(IsNeeded);
        foreach (var volume in retained[false])
            await VolumeRetention.EndAsync(scope, api, volume);

        return needed.Count > 0 || retained.Contains(true);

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

    private string WhyUnprepared(BoundClaim claim) =>
        _preparations.GetValueOrDefault(claim) ?? "Its command or flush failed before the host restarted.";

    private IEnumerable<BackupSnapshot> SeenOf(BoundClaim claim) => _seen?[claim.CloudId!.Value] ?? [];

    /// <summary>Waits for the snapshots under way. The answer to their order may have been lost.</summary>
    private async Task<List<BoundClaim>> MissingAsync()
    {
        while (true)
        {
            var listed = await BackupSnapshot.ListAsync(scope);
            var current = listed.FindAll(snapshot => snapshot.Backup == backup && !snapshot.HasFailed);
            _seen = current.ToLookup(snapshot => snapshot.Volume);
            if (current.TrueForAll(snapshot => snapshot.IsReady))
                return claims.FindAll(claim => !SeenOf(claim).Any());

            Interlocked.Increment(ref _progress);
            await Task.Delay(scope.Tempo.ToReal(Pause), scope.Clock, Token);
        }
    }

    private async Task TakeAsync(ClaimUser? user, List<BoundClaim> ofUser)
    {
        if (user is not null && !_preparations.ContainsKey(ofUser[0]))
        {
            var problem = await user.PrepareAsync(scope, ofUser);
            ofUser.ForEach(claim => _preparations[claim] = problem);
            Interlocked.Increment(ref _progress);
        }

        await Task.WhenAll(ofUser.Select(OrderAsync));
    }

    private async Task OrderAsync(BoundClaim claim)
    {
        var volume = claim.CloudId!.Value;
        var isPrepared = _preparations.GetValueOrDefault(claim) is null;
        var name = BackupSnapshot.NameOf(scope.Plan, backup, volume, isPrepared);
        try
        {
            await ChangeAsync(
                VolumeBackup.Taking(claim),
                () => scope.Cloud.BlockStorage.CreateSnapshotAsync(volume, name, Token));
            Interlocked.Increment(ref _progress);
        }
        catch (ExoscaleException refusal)
        {
            _refusals[claim] = refusal.Message;
        }
    }

    private async Task DeleteAsync(BackupSnapshot snapshot)
    {
        try
        {
            await ChangeAsync(
                Change.Of(Verbs.Delete, Subjects.Snapshot, snapshot.InCloud.Name),
                () => scope.Cloud.BlockStorage.DeleteSnapshotAsync(snapshot.InCloud.Id, Token));
        }
        catch (ExoscaleException gone) when (gone.Kind == ExoscaleErrorKind.NotFound)
        {
            // Another backup was faster.
        }
    }

    private async Task ChangeAsync(Change change, Func<Task<Operation>> begin)
    {
        var waiter = new OperationWaiter(scope.Cloud.Operations, scope.Clock, scope.Tempo.Speed);
        await waiter.WaitAsync(await scope.ChangeAsync([change], begin), change.What, atMost: null, Token);
    }

    /// <summary>One failure stops no other item.</summary>
    private static async Task EachAsync<T>(IEnumerable<T> items, Func<T, Task> act)
    {
        using var turns = new SemaphoreSlim(AtOnce);
        await Task.WhenAll(items.Select(async item =>
        {
            await turns.WaitAsync();
            try
            {
                await act(item);
            }
            finally
            {
                turns.Release();
            }
        }));
    }
}
