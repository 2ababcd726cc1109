using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>Reads a cluster's backups from a bucket alone. This host stores none of its records.</summary>
internal sealed class BucketOrigin(ClusterScope scope, BucketAddress address, string cluster) : IBackupOrigin
{
    private readonly BackupCopies _copies = scope.Service<BackupCopies>();

    private readonly EncryptedBucket _bucket =
        new(Bucket.Open(address, scope.Service<IServiceProvider>()), scope.Service<IDataProtector>());

    private CancellationToken Token => scope.CancellationToken;

    public async Task<List<string>> ListAsync(string named)
    {
        if (named.Length > 0)
            return [(await OpenAsync(named)).Backup.Id];

        var names = await _bucket.ListAsync(EtcdBackups.FolderOf(cluster, ""), Token);
        var ids = names.Select(name => name.Split('/'))
            .Where(parts => parts is [.., "manifest"])
            .Select(parts => parts[^2])
            .ToList();
        if (ids.Count > 0)
            return [.. BackupCopies.NewestFirst(ids, scope.Clock.GetUtcNow())];

        var problem = $"Bucket '{address}' has no backup of cluster '{cluster}'.";
        throw new ConfigurationException("The undelete", "from", problem);
    }

    public async Task<OpenBackup> OpenAsync(string id)
    {
        var (row, _, records) = await _copies.FindAsync(_bucket, cluster, id, Token);
        var backup = EtcdBackups.BackupOf(row);
        var spec = records.Cluster.ReadSpec().LastKnown ?? scope.Plan.Spec with { Name = cluster };
        var owner = new ClusterPlan(spec) { CreatedAt = records.Cluster.CreatedAt };
        return new(backup, owner, ClusterSecrets.EncryptionKeysAmong(records.Secrets, cluster), ReadAsync);

        Task<byte[]> ReadAsync(int part) =>
            _copies.ReadPartAsync(_bucket.Plain, backup, EtcdCluster.Kubernetes, part, Token);
    }

    public void Dispose() => _bucket.Plain.Dispose();
}
