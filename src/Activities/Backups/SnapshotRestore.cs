using System.Buffers;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Backups;

/// <summary>The way from a backup to etcd's data. Restores and drills share it, so that a drill proves the restore.</summary>
internal static class SnapshotRestore
{
    /// <summary>Each write starts a command on the node, so it takes several parts.</summary>
    private const int WriteLength = 8 * EtcdBackups.PartLength;

    public static async Task CarryAsync(
        EtcdBackup backup,
        EtcdCluster etcd,
        Func<int, Task<byte[]>> readPart,
        INode node,
        string file,
        CancellationToken cancellationToken)
    {
        var snapshot = backup.Of(etcd);
        var subject = $"The {etcd.Id}-etcd snapshot of backup '{backup.Id}'";
        var others = $"`masterplan backup {backup.Cluster} --list`";

        await node.DeleteAsync([file], cancellationToken);
        var read = await SendAsync(snapshot.Size, readPart, node, file, cancellationToken);
        if (read != snapshot.Sha256)
        {
            throw new EtcdException(
                $"{subject} is damaged: expected SHA-256 {snapshot.Sha256}, found {read}. "
                + $"Use another backup: {others}",
                isTransient: false);
        }

        var facts = await node.InspectAsync([file], cancellationToken);
        var arrived = facts.GetValueOrDefault(file)?.Sha256;
        if (arrived != snapshot.Sha256)
        {
            var found = arrived ?? "no file";
            throw new EtcdException(
                $"{subject} arrived damaged on '{node.Name}': expected SHA-256 {snapshot.Sha256}, found {found}. "
                + $"If this repeats, restore another backup: {others}",
                isTransient: true);
        }
    }

    public static NodeCommand Command(string file, string folder, RestoredMember member, long bump, bool isFileCopy) => new(
        $"{NodePaths.Binaries}/etcdutl", "snapshot", "restore", file,
        $"--data-dir={folder}",
        $"--name={member.Name}",
        $"--initial-cluster={member.InitialCluster}",
        $"--initial-cluster-token={member.Token}",
        $"--initial-advertise-peer-urls={member.PeerUrl}",
        $"--bump-revision={bump}",
        isFileCopy ? "--skip-hash-check=true" : "--skip-hash-check=false",
        "--mark-compacted")
    {
        Limit = NodeLimits.Download,
    };

    /// <summary>Returns the SHA-256 of what it has read. Fills one buffer while the other is on its way.</summary>
    private static async Task<string> SendAsync(
        long size, Func<int, Task<byte[]>> readPart, INode node, string file, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var filling = new ArrayBufferWriter<byte>();
        var sending = new ArrayBufferWriter<byte>();
        var writing = Task.CompletedTask;
        try
        {
            for (var (at, part) = (0L, 0); at < size; at += WriteLength)
            {
                filling.ResetWrittenCount();
                var end = Math.Min(at + WriteLength, size);
                for (; (long)part * EtcdBackups.PartLength < end; part++)
                    filling.Write<byte>(await readPart(part));
                hash.AppendData(filling.WrittenSpan);

                await writing;
                (filling, sending) = (sending, filling);
                writing = node.WriteAsync(file, at, sending.WrittenMemory, cancellationToken);
            }

            await writing;
            return Convert.ToHexStringLower(hash.GetHashAndReset());
        }
        finally
        {
            // After a part that cannot be read, the node must be free for the cleanup.
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}

internal sealed record RestoredMember(string Name, string PeerUrl, string InitialCluster, string Token);
