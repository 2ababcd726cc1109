using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>A backup, its keys, and the cluster that took it.</summary>
internal sealed record OpenBackup(
    EtcdBackup Backup,
    ClusterPlan Owner,
    IReadOnlyList<EncryptionKey> Keys,
    Func<int, Task<byte[]>> ReadPartAsync);

/// <summary>The place from which an undelete takes the backups of one cluster.</summary>
internal interface IBackupOrigin : IDisposable
{
    /// <summary>The ids, newest first, or only the named one. Throws if there is none.</summary>
    Task<List<string>> ListAsync(string named);

    Task<OpenBackup> OpenAsync(string id);

    /// <summary>A cluster that this host does not know may share the bucket of the receiving one.</summary>
    static async Task<IBackupOrigin> OfAsync(ClusterScope scope, UndeleteRequest request)
    {
        if (!request.IsForeign(scope.Cluster))
            return new StoredOrigin(scope, scope.Plan);

        var (source, token) = (request.SourceFor(scope.Cluster), scope.CancellationToken);
        if (BucketAddress.Parse(request.Bucket) is { } named)
            return new BucketOrigin(scope, named, source);
        if (await scope.Registry.FindAsync(source, token) is not null)
            return new StoredOrigin(scope, await scope.Registry.PlanAsync(source, token));
        if (BucketAddress.Of(scope.Plan.Spec, scope.Service<IClouds>().IsRehearsal) is { } shared)
            return new BucketOrigin(scope, shared, source);

        var problem = $"This host does not know cluster '{source}'. Name its bucket with --bucket URL.";
        throw new ConfigurationException("The undelete", "from", problem);
    }
}

/// <summary>The backups in Masterplan's database.</summary>
internal sealed class StoredOrigin(ClusterScope scope, ClusterPlan owner) : IBackupOrigin
{
    private readonly EtcdBackups _backups = scope.Service<EtcdBackups>();

    public async Task<List<string>> ListAsync(string named)
    {
        var all = await _backups.ListAsync(owner.Name, scope.CancellationToken);
        if (named.Length == 0 && all.Count > 0)
            return [.. all.Select(backup => backup.Id)];

        var only = await OpenAsync(named.Length > 0 ? named : EtcdBackups.Latest);
        return [only.Backup.Id];
    }

    public async Task<OpenBackup> OpenAsync(string id)
    {
        var backup = await _backups.FindAsync(owner.Name, id, scope.CancellationToken);
        return new(backup, owner, scope.Secrets.EncryptionKeys(owner.Name), ReadAsync);

        Task<byte[]> ReadAsync(int part) =>
            Task.FromResult(_backups.Read(backup, EtcdCluster.Kubernetes, part));
    }

    public void Dispose()
    {
    }
}
