using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Certificates;

namespace Masterplan.Operations.Clusters.Leaving;

/// <summary>A backup with everything that its owner needs without Masterplan. Its README.md describes the files.</summary>
internal sealed record BackupArchive(EtcdBackup Backup, OwnersKeys Keys, TarFile Tar)
{
    private const string Owner = "owner";
    private const int KubeconfigDays = 365;

    private static readonly JsonSerializerOptions Readable = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <summary>Finds every fault before the first byte is sent, because a stream cannot report one.</summary>
    public static async Task<BackupArchive> PrepareAsync(OperationScope scope, string id)
    {
        var (backups, secrets) = (scope.Get<EtcdBackups>(), scope.Get<ClusterSecrets>());
        var backup = await backups.FindAsync(scope.Cluster, id, scope.CancellationToken);
        var keys = OwnersKeys.Find(secrets, scope.Cluster) ?? throw new SecretException(
            $"Cluster '{scope.Cluster}' lacks these secrets: {string.Join(", ", secrets.Missing(scope.Cluster))}. "
            + "Restore Masterplan's database from a backup.");

        List<TarMember> members =
        [
            TarMember.OfText("README.md", Page()),
            TarMember.OfText("backup.json", Json(backup)),
            TarMember.OfText("encryption.yaml", ControlPlaneFiles.EncryptionConfiguration(keys.Encryption)),
            .. FilesOf(keys.Roots, folder: ""),
            .. PreviousKeys(secrets.FindRotation(scope.Cluster), backup) is { } previous ? FilesOf(previous, "previous/") : [],
            .. await RecordsAsync(scope),
            .. EtcdCluster.All.Select(etcd => SnapshotOf(backups, backup, etcd)),
        ];

        // The checksums come first, so that they reveal an archive that ends between two files.
        var sums = string.Concat(members.Select(member => $"{member.Sha256}  {member.Name}\n"));
        members.Insert(0, TarMember.OfText("SHA256SUMS", sums));
        return new(backup, keys, new(scope.Cluster, backup.TakenAt, members));
    }

    private static string Json<T>(T value) => JsonSerializer.Serialize(value, Readable) + "\n";

    private static string Page() => File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "docs", "without-masterplan.md"));

    /// <summary>The keys that the last rotation has replaced, if the nodes still trust them, or the backup's data does.</summary>
    private static RootKeys? PreviousKeys(KeyRotation? rotation, EtcdBackup backup)
    {
        if (rotation is not { Stage: >= RotationStage.Issue })
            return null;

        return rotation.IsOpen || backup.TakenAt < rotation.Began[RotationStage.Done] ? rotation.Old : null;
    }

    private static IEnumerable<TarMember> FilesOf(RootKeys keys, string folder)
    {
        var authorities = keys.Authorities.ToDictionary(one => ClusterSecrets.CommonNameOf(one.Key), one => one.Value);
        if (keys.Signer is { } signer)
            authorities["signer-ca"] = signer;

        foreach (var (name, authority) in authorities)
        {
            yield return TarMember.OfText($"{folder}authorities/{name}.crt", authority.Certificate);
            yield return TarMember.OfText($"{folder}authorities/{name}.key", authority.PrivateKey);
        }

        yield return TarMember.OfText($"{folder}service-account.pub", keys.ServiceAccount.PublicKey);
        yield return TarMember.OfText($"{folder}service-account.key", keys.ServiceAccount.PrivateKey);
        yield return TarMember.OfText($"{folder}{NodeAccessFiles.Key}", keys.Ssh.PrivateKey.TrimEnd() + "\n");
        yield return TarMember.OfText($"{folder}{NodeAccessFiles.Key}.pub", keys.Ssh.PublicKey + "\n");
    }

    private static async Task<TarMember[]> RecordsAsync(OperationScope scope)
    {
        var (cluster, token) = (scope.Cluster, scope.CancellationToken);
        var spec = (await scope.KnownAsync()).ReadSpec();
        var held = await scope.Get<ResourceLedger>().ListAsync(cluster, token);
        var bastion = scope.Get<ClusterSecrets>().FindBastion(cluster, NodeRole.Master);
        var rows = await scope.Registry.NodesAsync(cluster, token);
        var nodes = new NodeAccessFiles(await scope.PlanAsync(), held, rows) { Bastion = bastion };
        TarMember[] login = bastion is null ? [] : [TarMember.OfText(NodeAccessFiles.KeyOfBastion, bastion.PrivateKey)];
        var resources = held.Select(one => new { one.Kind, one.Name, Id = one.ResourceId, one.Address, one.PrivateAddress });
        var kubeconfig = await scope.Get<ClusterKubeconfig>().RenderAsync(cluster, Owner, KubeconfigDays, token);
        return
        [
            TarMember.OfText("ssh/config", nodes.SshConfiguration()),
            .. login,
            TarMember.OfText("nodes.tsv", nodes.Table()),
            TarMember.OfText("kubeconfig", kubeconfig),
            TarMember.OfText("spec.yaml", spec.ToResolvedYaml()),
            TarMember.OfText("resources.json", Json(resources)),
        ];
    }

    private static TarMember SnapshotOf(EtcdBackups backups, EtcdBackup backup, EtcdCluster etcd)
    {
        if (!backups.IsIntact(backup, etcd))
        {
            throw new SecretException(
                $"The {etcd.Id}-etcd snapshot of backup '{backup.Id}' is damaged. "
                + $"Write out another backup: `masterplan backup {backup.Cluster} --list`.");
        }

        var snapshot = backup.Of(etcd);
        var count = (int)((snapshot.Size + EtcdBackups.PartLength - 1) / EtcdBackups.PartLength);
        var parts = Enumerable.Range(0, count).Select(part => backups.Read(backup, etcd, part));
        return new($"etcd/{etcd.Id}.db", snapshot.Size, snapshot.Sha256, parts);
    }
}
