using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups;

/// <summary>Which runs delete backups, and how their plans say so.</summary>
internal static class BackupLosses
{
    /// <summary>
    /// An operation that takes a backup as a precaution deletes none, and so needs no consent.
    /// </summary>
    public static async Task<bool> MayPruneAsync(ClusterScope scope) =>
        ((await scope.FootprintAsync()).Duties & ~Duties.SaveData) == Duties.None;

    public static async Task ListInDatabaseAsync(ClusterScope scope)
    {
        var retention = await RetentionAsync(scope);
        foreach (var id in retention.WithNextBackup().Surplus())
        {
            var hasVolumes = retention.Local.Any(backup => backup.Id == id && backup.Volumes is [_, ..]);
            var volumes = hasVolumes ? ", with the snapshots of its volumes" : "";
            scope.Foresee(new(LossKind.ExpiredBackup, id, $"Backup {id} is deleted{volumes}."));
        }
    }

    public static async Task ListInBucketAsync(ClusterScope scope)
    {
        var retention = await RetentionAsync(scope);
        var bucket = retention.Spec.Bucket;
        foreach (var id in await ExpiredCopiesAsync(scope, retention.WithNextBackup()))
        {
            var text = $"The copy of backup {id} is deleted from bucket '{bucket}'.";
            scope.Foresee(new(LossKind.ExpiredBackup, $"{bucket}/{id}", text));
        }
    }

    /// <summary>The schedule asks nobody, so the spec that shortens the history has the loss.</summary>
    public static async Task ConfirmSpecAsync(ClusterScope planned, BackupSpec? stored)
    {
        var spec = planned.Plan.Spec.Backup;
        if (stored is null || !KeepsFewer(spec, stored))
            return;

        var retention = (await RetentionAsync(planned)).WithNextBackup();
        var expired = retention.Surplus().Union(await ExpiredCopiesAsync(planned, retention)).ToList();
        var anyway = (retention with { Spec = stored }).Surplus(expired);

        // The answer covers the new numbers, because it must outlast the next scheduled backup.
        var numbers = $"{planned.Cluster}/{spec.Keep}/{spec.KeepHourly}/{spec.KeepDaily}/{spec.KeepWeekly}";
        var losses =
            from id in expired.Except(anyway)
            let text = $"Backup {id} is deleted by the next backup, because the spec keeps fewer."
            select new Loss(LossKind.BackupHistory, numbers, text);
        await new DataLoss($"Keep fewer backups of cluster '{planned.Cluster}'", [.. losses]).ConfirmAsync(planned);
    }

    private static bool KeepsFewer(BackupSpec spec, BackupSpec stored) =>
        spec.Keep < stored.Keep
        || spec.KeepHourly < stored.KeepHourly
        || spec.KeepDaily < stored.KeepDaily
        || spec.KeepWeekly < stored.KeepWeekly;

    private static async Task<BackupRetention> RetentionAsync(ClusterScope scope) =>
        await scope.Service<EtcdBackups>().RetentionAsync(
            scope.Cluster, scope.Plan.Spec.Backup, await BackupUses.ListAsync(scope), scope.CancellationToken);

    private static async Task<List<string>> ExpiredCopiesAsync(ClusterScope scope, BackupRetention retention)
    {
        if (BucketAddress.Of(scope.Plan.Spec, scope.Service<IClouds>().IsRehearsal) is not { } address)
            return [];

        try
        {
            using var bucket = Bucket.Open(address, scope.Service<IServiceProvider>());
            var copies = scope.Service<BackupCopies>();
            var survey =
                await copies.SurveyAsync(copies.Encrypted(bucket), scope.Cluster, scope.CancellationToken);
            return await new CopyPruning(survey, retention)
                .ExpiredAsync()
                .ToListAsync(scope.CancellationToken);
        }
        catch (BucketException fault)
        {
            scope.Warn($"The bucket may have more copies that expire. {fault.Message}");
            return retention.Surplus();
        }
    }
}
