using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups;

/// <summary>A snapshot on the disk of a master.</summary>
internal sealed record SnapshotFile(EtcdCluster Etcd, string Master, string Path, long Revision, long Keys)
{
    public bool IsFileCopy { get; init; }

    /// <summary>etcdutl checks the structure of the whole file.</summary>
    public static async Task<SnapshotFile> ReadAsync(INode node, EtcdCluster etcd, string path, CancellationToken cancellationToken)
    {
        var json = await node.MustRunAsync(cancellationToken, $"{NodePaths.Binaries}/etcdutl", "snapshot", "status", path, "-w", "json");
        var status = JsonNode.Parse(json)!;
        return new(etcd, node.Name, path, (long)status["revision"]!, (long)status["totalKey"]!);
    }

    /// <summary>Moves it into the backup with this id.</summary>
    public async Task<EtcdSnapshot> StoreAsync(ClusterScope scope, INode node, string id)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        long size = 0;
        for (var part = 0; ; part++)
        {
            var content = await node.ReadAsync(Path, size, EtcdBackups.PartLength, scope.CancellationToken);
            hash.AppendData(content);
            size += content.Length;
            scope.Service<EtcdBackups>().Write(scope.Cluster, id, Etcd, part, content);
            if (content.Length < EtcdBackups.PartLength)
                break;
        }

        var sha256 = Convert.ToHexStringLower(hash.GetHashAndReset());
        var facts = await node.InspectAsync([Path], scope.CancellationToken);
        var found = facts.GetValueOrDefault(Path)?.Sha256 ?? "no file";
        if (found != sha256)
        {
            throw new EtcdException(
                $"The snapshot of {Etcd.Id}-etcd was damaged on its way from '{node.Name}': SHA-256 {sha256} here, {found} there",
                isTransient: true);
        }

        await node.DeleteAsync([Path], scope.CancellationToken);

        var hasKeys = Etcd != EtcdCluster.Kubernetes || await BackupKeys.LackingAsync(scope, node) is [];
        return new(Etcd.Id, Master, Revision, Keys, size, sha256)
        {
            IsFileCopy = IsFileCopy,
            HasUncheckedKeys = !hasKeys,
        };
    }
}
