using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Etcd.Backups;

[Activity("Masterplan", "etcd",
    "Copies new backups, encrypted, to the bucket that the spec names, and removes the oldest there. "
    + "Does nothing without a bucket.",
    DisplayName = "Copy to bucket")]
public sealed class CopyBackups : ClusterActivity, IPreviewed
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var isRehearsal = scope.Context.GetRequiredService<IClouds>().IsRehearsal;
        if (BucketAddress.Of(scope.Plan.Spec, isRehearsal) is not { } address)
            return Progress.Skipped;

        var failures = scope.Context.GetRequiredService<CopyFailures>();
        try
        {
            using var bucket = Bucket.Open(address, scope.Service<IServiceProvider>());
            var copies = scope.Context.GetRequiredService<BackupCopies>();
            var keep = scope.Plan.Spec.Backup.Keep;
            var copied = await copies.UpdateAsync(bucket, scope.Cluster, keep, scope.CancellationToken);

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

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (BucketAddress.Of(scope.Plan.Spec, scope.Service<IClouds>().IsRehearsal) is not { } address)
            return Task.CompletedTask;

        try
        {
            using var bucket = Bucket.Open(address, scope.Service<IServiceProvider>());
        }
        catch (BucketException closed)
        {
            scope.Obstruct(closed.Message);
        }

        if (!scope.Preview!.Effects.Contains(BackupEtcd.Effect))
            return Task.CompletedTask;

        return scope.DescribeAsync($"The backup is copied to bucket '{scope.Plan.Spec.Backup.Bucket}'.");
    }
}
