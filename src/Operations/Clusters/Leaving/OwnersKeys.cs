using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Clusters.Leaving;

/// <summary>The keys without which nobody can look after a cluster, or read the Secrets in its backups.</summary>
internal sealed record OwnersKeys(RootKeys Roots, IReadOnlyList<EncryptionKey> Encryption)
{
    /// <summary>It changes with each new key, and when another key encrypts. A restore only revives keys, which does not count.</summary>
    public string Digest
    {
        get
        {
            string?[] keys =
            [
                .. Roots.Authorities.OrderBy(one => one.Key).Select(one => one.Value.PrivateKey),
                Roots.Signer?.PrivateKey,
                Roots.ServiceAccount.PrivateKey,
                Roots.Ssh.PrivateKey,
                Encryption[0].Secret,
                .. Encryption.Select(key => key.Secret).Order(StringComparer.Ordinal),
            ];
            var text = string.Join('\n', keys);
            return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
        }
    }

    /// <summary>Null if a key is missing. Reading a missing key would create it.</summary>
    public static OwnersKeys? Find(ClusterSecrets secrets, string cluster)
    {
        if (secrets.Missing(cluster).Count > 0)
            return null;

        return new(secrets.CurrentKeys(cluster), EncryptionKey.Revive(secrets.EncryptionKeys(cluster)));
    }

    public override string ToString() => "the keys of a cluster";
}

/// <summary>The time and the backup are those of the last file. Both are null if no file was written.</summary>
internal sealed record WrittenOut(bool IsCurrent, DateTimeOffset? At, string? Backup);

/// <summary>Remembers which keys have reached a file. It is a document, so that no applied spec erases it.</summary>
internal sealed class WrittenKeys(
    IDbContextFactory<ClusterDatabase> databases, ClusterSecrets secrets, ResourceLedger ledger, TimeProvider clock)
{
    public async Task<WrittenOut> ReadAsync(string cluster, CancellationToken cancellationToken)
    {
        var mark = await databases.FindDocumentAsync<Mark>(DocumentOf(cluster), cancellationToken);
        var isCurrent = mark is not null && AreCurrent(cluster, mark.Keys);
        return new(isCurrent, mark?.At, mark?.Backup);
    }

    /// <summary>Only the receiver knows that the whole file is stored, so sending it records nothing.</summary>
    public async Task ConfirmAsync(string cluster, string backup, string keys, CancellationToken cancellationToken)
    {
        if (!AreCurrent(cluster, keys))
        {
            var problem = $"They are not the current keys. Run `masterplan backup {cluster} --out FILE` again.";
            throw new ConfigurationException($"The file of cluster '{cluster}'", "keys", problem);
        }

        var mark = new Mark(keys, backup, clock.GetUtcNow(), await MachinesAsync(cluster, cancellationToken));
        await databases.ChangeDocumentAsync<Mark>(DocumentOf(cluster), _ => mark, cancellationToken);
    }

    public async Task<bool> HasSameMachinesAsync(string cluster, CancellationToken cancellationToken)
    {
        var mark = await databases.FindDocumentAsync<Mark>(DocumentOf(cluster), cancellationToken);
        return mark?.Machines == await MachinesAsync(cluster, cancellationToken);
    }

    private static string DocumentOf(string cluster) => $"clusters/{cluster}/written-out";

    private bool AreCurrent(string cluster, string digest) => OwnersKeys.Find(secrets, cluster)?.Digest == digest;

    private async Task<string> MachinesAsync(string cluster, CancellationToken cancellationToken)
    {
        var machines = (await ledger.ListAsync(cluster, cancellationToken)).Where(entry => entry.Kind == ResourceKinds.Instance);
        return string.Join(' ', machines.Select(machine => machine.ResourceId).Order(StringComparer.Ordinal));
    }

    private sealed record Mark(string Keys, string Backup, DateTimeOffset At, string? Machines);
}
