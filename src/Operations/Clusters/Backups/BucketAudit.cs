using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Clusters.Backups;

/// <summary>Checks the audit log, also against the buckets of all clusters. A bucket that fails is named, and is no fault.</summary>
internal sealed class BucketAudit(IServiceProvider services, CancellationToken token)
{
    private readonly List<CopiedHead> _heads = [];
    private readonly List<string> _notes = [];

    public async Task<AuditCheck> CheckAsync()
    {
        foreach (var cluster in await services.GetRequiredService<ClusterRegistry>().ListAsync(token))
            await ReadHeadsAsync(cluster);

        var check = await services.GetRequiredService<AuditLog>().CheckAsync(_heads, token);
        return check with { Notes = [.. check.Notes, .. _notes] };
    }

    private async Task ReadHeadsAsync(ClusterRow cluster)
    {
        if (cluster.ReadSpec().LastKnown is not { } spec || BucketAddress.Of(spec, await IsRehearsalAsync(cluster)) is not { } address)
            return;

        try
        {
            using var plain = Bucket.Open(address, services);
            var bucket = services.GetRequiredService<BackupCopies>().Encrypted(plain);
            _heads.AddRange(await AuditHead.ReadAllAsync(bucket, cluster.Name, token));
            _notes.AddRange(bucket.Skipped);
        }
        catch (BucketException failure)
        {
            _notes.Add($"The backups of cluster '{cluster.Name}' were not compared. {failure.Message}");
        }
    }

    /// <summary>A command that only reads has no cloud.</summary>
    private async Task<bool> IsRehearsalAsync(ClusterRow cluster)
    {
        if (services.GetService<IClouds>() is { } clouds)
            return clouds.IsRehearsal;

        var held = await services.GetRequiredService<ResourceLedger>().ListAsync(cluster.Name, cancellationToken: token);
        return held.Any(entry => CloudChoice.IsRehearsalAddress(entry.Address));
    }
}
