using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Backups;

/// <summary>Once the old keys are dropped, the loss of this host must not lose the only valid ones.</summary>
internal static class KeyCopy
{
    /// <summary>Copies the cluster's records to its bucket, if it has one. Throws while that fails.</summary>
    public static async Task DemandAsync(ClusterScope scope)
    {
        if (BucketAddress.Of(scope.Plan.Spec, scope.Service<IClouds>().IsRehearsal) is { } address)
            await scope.SideEffectAsync(() => CopyAsync(scope, address));
    }

    private static async Task CopyAsync(ClusterScope scope, BucketAddress address)
    {
        try
        {
            await SettleAsync(scope);

            var copies = scope.Service<BackupCopies>();
            using var bucket = Bucket.Open(address, scope.Service<IServiceProvider>());
            await copies.Records.WriteAsync(copies.Encrypted(bucket), scope.Cluster, scope.CancellationToken);
        }
        catch (BucketException fault)
        {
            throw new BucketException($"The old keys stay until the bucket has the new ones. {fault.Message}", fault.IsTransient, fault)
            {
                Cause = new Cause.KeysNotCopied(),
            };
        }
    }

    /// <summary>Precedes each copy of the records.</summary>
    public static async Task SettleAsync(ClusterScope scope)
    {
        try
        {
            await scope.SettleRecordsAsync();
        }
        catch (ExoscaleException)
        {
            // Backups must continue without the cloud. The bucket itself shows whether this host is behind.
        }
    }
}
