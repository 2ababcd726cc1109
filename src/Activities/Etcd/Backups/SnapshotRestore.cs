namespace Masterplan.Activities.Etcd.Backups;

/// <summary>The way from a backup to etcd's data. Restores and drills share it, so that a drill proves the restore.</summary>
internal static class SnapshotRestore
{
    /// <summary>Each part leaves about 14 MB of large strings and arrays, which the runtime would let pile up beyond 400 MB.</summary>
    private const int PartsBetweenCollections = 4;

    /// <summary>Holds one part in memory at a time.</summary>
    public static async Task CarryAsync(
        EtcdBackup backup, EtcdCluster etcd, Func<int, Task<byte[]>> readPart, INode node, string file, CancellationToken cancellationToken)
    {
        var snapshot = backup.Of(etcd);
        var subject = $"The {etcd.Id}-etcd snapshot of backup '{backup.Id}'";
        var others = $"`masterplan backup {backup.Cluster} --list`";
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await node.DeleteAsync([file], cancellationToken);
        for (var (at, part) = (0L, 0); at < snapshot.Size; at += EtcdBackups.PartLength, part++)
        {
            var content = await readPart(part);
            hash.AppendData(content);
            await node.WriteAsync(file, at, content, cancellationToken);
            if (part % PartsBetweenCollections == PartsBetweenCollections - 1)
                GC.Collect();
        }

        if (Convert.ToHexStringLower(hash.GetHashAndReset()) is var read && read != snapshot.Sha256)
            throw new EtcdException($"{subject} is damaged: expected SHA-256 {snapshot.Sha256}, found {read}. Use another backup: {others}",
                isTransient: false);
        if ((await node.InspectAsync([file], cancellationToken)).GetValueOrDefault(file)?.Sha256 is var found && found != snapshot.Sha256)
            throw new EtcdException($"{subject} arrived damaged on '{node.Name}': expected SHA-256 {snapshot.Sha256}, "
                + $"found {found ?? "no file"}. If this repeats, restore another backup: {others}", isTransient: true);
    }

    public static NodeCommand Command(string file, string folder, RestoredMember member, long bump) => new(
        $"{NodePaths.Binaries}/etcdutl", "snapshot", "restore", file,
        $"--data-dir={folder}",
        $"--name={member.Name}",
        $"--initial-cluster={member.InitialCluster}",
        $"--initial-cluster-token={member.Token}",
        $"--initial-advertise-peer-urls={member.PeerUrl}",
        $"--bump-revision={bump}",
        "--mark-compacted")
    {
        Limit = NodeLimits.Download,
    };
}

internal sealed record RestoredMember(string Name, string PeerUrl, string InitialCluster, string Token);
