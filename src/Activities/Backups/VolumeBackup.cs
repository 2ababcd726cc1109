using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>The volumes' part of a backup. Its faults are recorded, and never fail the part of etcd.</summary>
internal static class VolumeBackup
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);

    /// <summary>For a step that saves etcd and then the volumes. A shorter attempt would end before the volumes' own time.</summary>
    public static TimeSpan AttemptTimeout => 2 * Patience;

    public static Change Taking(BoundClaim claim) => Change.Of(Verbs.Take, Subjects.Snapshot, $"{claim}");

    /// <summary>
    /// Precedes the snapshot of etcd, so that a restore keeps the volumes retained.
    /// Null if there is nothing to take or to prune.
    /// </summary>
    public static async Task<List<SavedVolume>?> BeginAsync(ClusterScope scope)
    {
        if (scope.Plan.Spec.SavedVolumes().Count == 0)
        {
            var earlier = await scope.Service<EtcdBackups>().ListAsync(scope.Cluster, scope.CancellationToken);
            return earlier.Any(backup => backup.Volumes is not null) ? [] : null;
        }

        List<SavedVolume> due = [new(SavedVolume.All)];
        await TryAsync(scope, async () =>
        {
            var claims = await RetainAsync(scope, await scope.AnyApiServerAsync());
            due = claims.ConvertAll(claim => new SavedVolume($"{claim}"));
        });
        return due;
    }

    public static async Task FinishAsync(ClusterScope scope, string id)
    {
        var backups = scope.Service<EtcdBackups>();
        var all = await backups.ListAsync(scope.Cluster, scope.CancellationToken);
        if (all.FirstOrDefault(one => one.Id == id) is not { Volumes: { } due } backup)
            return;

        using var late = new CancellationTokenSource(Patience, scope.Clock);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
        var limited = new ClusterScope(scope.Context, scope.Plan, limit.Token);
        SnapshotSet? set = null;
        var isInUse = true;
        var fault = await TryAsync(scope, () => SnapshotRetries.RunAsync(limited, progress: () => set?.Progress ?? 0, async () =>
        {
            var api = await limited.AnyApiServerAsync();
            set ??= new(limited, id, await RetainAsync(limited, api));
            if (set.HasClaims)
            {
                await TryAsync(scope, () => set.PruneAsync(api));
                await set.TakeAsync(api);
            }

            if (await TryAsync(scope, async () => isInUse = await set.PruneAsync(api)) is { } unpruned)
                scope.Warn($"Old snapshots stay until the next backup. {unpruned}");
        }));

        var volumes = set?.Results(fault) ?? [.. due.Select(volume => volume with { Problem = fault })];
        backup = backup with { Snapshots = Attach(isInUse ? volumes : null, backup.Snapshots) };
        await backups.CompleteAsync(scope.Cluster, id, backup.Snapshots, scope.CancellationToken);
        SavedVolume.GapsOf(backup).ForEach(scope.Warn);
        scope.Context.JournalData["Volumes"] = SavedVolume.CountOf(backup);
    }

    public static List<EtcdSnapshot> Attach(List<SavedVolume>? volumes, IEnumerable<EtcdSnapshot> snapshots) =>
        [.. snapshots.Select(one => one.Etcd == EtcdCluster.Kubernetes.Id ? one with { Volumes = volumes } : one)];

    public static async Task PreviewAsync(ClusterScope scope)
    {
        if (scope.Plan.Spec.SavedVolumes().Count == 0 || await scope.FindApiServerAsync() is not { } api)
            return;

        var claims = await RetainAsync(scope, api);
        await scope.ListAsync(claims.ConvertAll(Taking));
        await DescribeCostAsync(scope);
    }

    /// <summary>Snapshots are incremental. Their price is assumed to be that of a disk.</summary>
    public static async Task DescribeCostAsync(ClusterScope scope)
    {
        if (scope.Plan.Spec.SavedVolumes().Count == 0)
            return;

        // A new cluster has no claims yet.
        var api = await scope.FindApiServerAsync();
        var claims = api is null ? [] : await CoveredAsync(scope, api);
        var sizes = claims.Select(claim => new ResourceQuantity(claim.Volume.String("spec.capacity.storage")));
        var gib = sizes.Sum(size => size.ToInt64()) >> 30;
        var spec = scope.Plan.Spec.Backup;
        var kept =
            Math.Min(Math.Max(spec.Keep, spec.KeepDaily) + spec.KeepWeekly, SnapshotPruning.MostSnapshots);
        var (least, most) = (ClusterCost.OfVolume(gib), ClusterCost.OfVolume(gib * kept));
        await scope.DescribeAsync(gib == 0
            ? $"Snapshots of volumes cost about CHF {ClusterCost.OfVolume(1):0.00} a month for each GiB."
            : $"Snapshots of {gib} GiB cost about CHF {least:0.00} a month, "
                + $"and up to {most:0.00} if all data changes between backups.");
    }

    private static async Task<List<BoundClaim>> RetainAsync(ClusterScope scope, KubernetesApi api)
    {
        var claims = await CoveredAsync(scope, api);
        foreach (var claim in claims)
            await VolumeRetention.BeginAsync(scope, api, claim.Volume);

        return claims;
    }

    private static async Task<List<BoundClaim>> CoveredAsync(ClusterScope scope, KubernetesApi api)
    {
        var claims = await BoundClaim.ListAsync(scope, api);
        foreach (var entry in scope.Plan.Spec.SavedVolumes().Except(claims.Select(claim => claim.Entry)))
        {
            if (entry!.Identity() != VolumeBackupSpec.AllNamespaces)
                scope.Warn($"backup.volumes: The entry '{entry.Identity()}' matches no bound PVC.");
        }

        foreach (var claim in claims.Where(claim => claim is { Entry: not null, CloudId: null }))
            scope.Warn($"PVC {claim} gets no snapshot, because its volume is not Exoscale's.");

        return claims.FindAll(claim => claim.IsCovered);
    }

    /// <summary>Returns the fault's message.</summary>
    private static async Task<string?> TryAsync(ClusterScope scope, Func<Task> work)
    {
        try
        {
            await work();
            return null;
        }
        catch (Exception fault) when (fault is not NotYetException && ClusterFaults.IsOfOneCluster(fault, scope.CancellationToken))
        {
            return fault is OperationCanceledException ? "The snapshots took too long." : fault.Message;
        }
    }
}
