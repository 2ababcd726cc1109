using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

[Activity("Masterplan", "etcd",
    "Copies new backups, encrypted, to the bucket that the spec names. "
    + "Deletes expired copies if its run deletes expired backups. "
    + "Does nothing without a bucket.",
    DisplayName = "Copy to bucket")]
public sealed class CopyBackups : ClusterActivity, IPreviewed
{
    /// <summary>It completes the bootstrap of a new cluster.</summary>
    internal bool IsFirst { get; init; }

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var isRehearsal = scope.Context.GetRequiredService<IClouds>().IsRehearsal;
        if (BucketAddress.Of(scope.Plan.Spec, isRehearsal) is not { } address)
            return Progress.Skipped;

        var failures = scope.Context.GetRequiredService<CopyFailures>();
        try
        {
            using var bucket = Bucket.Open(address, scope.Service<IServiceProvider>());
            scope.Context.JournalData["Bucket"] = $"{address}";
            await UpdateAsync(scope, scope.Service<BackupCopies>().Encrypted(bucket));
            await failures.ClearAsync(scope.Cluster, scope.CancellationToken);
            if (IsFirst)
                scope.Warn(WhatToKeep(scope.Cluster, address));
        }
        catch (MasterplanException exception) when (exception is not OldRecordsException)
        {
            await failures.RecordAsync(scope.Cluster, exception.Message, scope.CancellationToken);
            if (exception is not BucketException { IsTransient: false } || !scope.Context.Get(MayFail))
                throw;

            scope.Context.AddExecutionLogEntry("Warning", exception.Message);
        }

        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (BucketAddress.Of(scope.Plan.Spec, scope.Service<IClouds>().IsRehearsal) is not { } address)
            return;

        try
        {
            using var bucket = Bucket.Open(address, scope.Service<IServiceProvider>());
        }
        catch (BucketException closed)
        {
            scope.Obstruct(closed.Message);
        }

        if (!scope.HasDescribed(BackupEtcd.Effect))
            return;

        await scope.DescribeAsync($"The backup is copied to bucket '{scope.Plan.Spec.Backup.Bucket}'.");
        if (await BackupLosses.MayPruneAsync(scope))
            await BackupLosses.ListInBucketAsync(scope);
    }

    private static string WhatToKeep(string cluster, BucketAddress address) =>
        "Keep the recovery code away from this host: `masterplan key-ring code` prints it. Nothing else opens the bucket. "
        + $"A new host takes over with `masterplan key-ring restore` and `masterplan backup {cluster} --fetch {address}`.";

    private static async Task UpdateAsync(ClusterScope scope, EncryptedBucket bucket)
    {
        var (copies, token) = (scope.Service<BackupCopies>(), scope.CancellationToken);
        await KeyCopy.SettleAsync(scope);

        var copied = await copies.AddAsync(bucket, scope.Cluster, token);
        scope.Context.JournalData["Copied"] = string.Join(", ", copied);

        var local = await scope.Service<EtcdBackups>().ListAsync(scope.Cluster, token);
        if (local.All(backup => backup.Run != scope.Run))
            return;

        var prunes = await BackupLosses.MayPruneAsync(scope);
        if (prunes && !await copies.TryPruneAsync(bucket, scope.Cluster, scope.Plan.Spec.Backup, await BackupUses.ListAsync(scope), token))
            scope.Context.JournalData["Expired copies"] = "They stay, because the bucket refuses deletions.";

        foreach (var skipped in bucket.Skipped)
            scope.Warn(skipped);
    }
}
