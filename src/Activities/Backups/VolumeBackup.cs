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
    public const string TookTooLong = "The snapshots took too long.";

    /// <summary>How long transient faults are retried without progress. The step's own retries would end in an incident.</summary>
    public static readonly TimeSpan PatienceWithFaults = TimeSpan.FromMinutes(2);
    public static readonly TimeSpan PauseAfterFault = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);

    /// <summary>For a step that saves etcd and then the volumes. A shorter attempt would end before the volumes' own time.</summary>
    public static TimeSpan AttemptTimeout => 2 * Patience;

    public static Change Taking(string claim) => Change.Of(Verbs.Take, Subjects.Snapshot, claim);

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

    /// <summary>Done once the backup has the result of each volume, which may be a problem.</summary>
    public static async Task<Progress> FinishAsync(ClusterScope scope, string id)
    {
        var backups = scope.Service<EtcdBackups>();
        var all = await backups.ListAsync(scope.Cluster, scope.CancellationToken);
        if (all.FirstOrDefault(one => one.Id == id) is not { Volumes: { } due } backup)
            return Progress.Done;

        var work = new VolumeWork(scope, id, scope.Context.Get(SnapshotState.Property) ?? new());
        var progress = await work.AdvanceAsync(Patience);
        scope.Context.Set(SnapshotState.Property, progress.IsDone ? null : work.State);
        if (!progress.IsDone)
        {
            DurableActivity.RenewDeadline(scope.Context);
            return progress;
        }

        var volumes = work.IsInUse ? work.State.Results(due, work.Fault) : null;
        backup = backup with { Snapshots = Attach(volumes, backup.Snapshots) };
        await backups.CompleteAsync(scope.Cluster, id, backup.Snapshots, scope.CancellationToken);
        SavedVolume.GapsOf(backup).ForEach(scope.Warn);
        scope.Context.JournalData["Volumes"] = SavedVolume.CountOf(backup);
        return Progress.Done;
    }

    public static List<EtcdSnapshot> Attach(List<SavedVolume>? volumes, IEnumerable<EtcdSnapshot> snapshots) =>
        [.. snapshots.Select(one => one.Etcd == EtcdCluster.Kubernetes.Id ? one with { Volumes = volumes } : one)];

    public static async Task PreviewAsync(ClusterScope scope)
    {
        if (scope.Plan.Spec.SavedVolumes().Count == 0 || await scope.FindApiServerAsync() is not { } api)
            return;

        var claims = await RetainAsync(scope, api);
        await scope.ListAsync(claims.ConvertAll(claim => Taking($"{claim}")));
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

    public static async Task<List<BoundClaim>> RetainAsync(ClusterScope scope, KubernetesApi api)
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
    public static async Task<string?> TryAsync(ClusterScope scope, Func<Task> work)
    {
        try
        {
            await work();
            return null;
        }
        catch (Exception fault) when (fault is not NotYetException && ClusterFaults.IsOfOneCluster(fault, scope.CancellationToken))
        {
            return fault is OperationCanceledException ? TookTooLong : fault.Message;
        }
    }
}
