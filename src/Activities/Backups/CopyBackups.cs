namespace Masterplan.Activities.Etcd.Backups;

[Activity("Masterplan", "etcd",
    "Copies new backups, encrypted, to the bucket that the spec names, and removes the oldest there. Does nothing without a bucket.",
    DisplayName = "Copy to bucket")]
public sealed class CopyBackups : ClusterActivity, IPreviewed
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (BucketAddress.Of(scope.Plan.Spec, scope.Context.GetRequiredService<IClouds>().IsRehearsal) is not { } address)
            return Progress.Done;
        var failures = scope.Context.GetRequiredService<CopyFailures>();
        try
        {
            using var bucket = new Bucket(address, scope.Context.GetService<BucketKey>());
            var copied = await scope.Context.GetRequiredService<BackupCopies>()
                .UpdateAsync(bucket, scope.Cluster, scope.Plan.Spec.Backup.Keep, scope.CancellationToken);
            scope.Context.JournalData["Bucket"] = $"{address}";
            scope.Context.JournalData["Copied"] = string.Join(", ", copied);
            await failures.ClearAsync(scope.Cluster, scope.CancellationToken);
        }
        catch (MasterplanException exception)
        {
            await failures.RecordAsync(scope.Cluster, exception.Message, scope.CancellationToken);
            if (exception is not BucketException { IsTransient: false } || !scope.Context.Get(MayFail))
                throw;
            scope.Context.AddExecutionLogEntry("Warning", exception.Message);
        }

        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.Plan.Spec.Backup.Bucket is { Length: > 0 } bucket && scope.Preview!.Effects.Contains(BackupEtcd.Effect)
            ? scope.DescribeAsync($"The backup is copied to bucket '{bucket}'.")
            : Task.CompletedTask;
}
