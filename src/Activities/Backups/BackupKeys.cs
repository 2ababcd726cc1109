using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups;

/// <summary>
/// The Secrets in a snapshot are encrypted with the masters' keys, and a restore has only the host's.
/// </summary>
internal static class BackupKeys
{
    private const int LargestFile = 1 << 20;

    /// <summary>
    /// The names of the master's keys that the host lacks. Null if its keys cannot be read.
    /// </summary>
    public static Task<List<string>?> LackingAsync(ClusterScope scope, INode master) =>
        OrNullAsync(async () =>
        {
            var file =
                await master.ReadAsync(ControlPlaneFiles.Encryption, 0, LargestFile, scope.CancellationToken);
            var used = ControlPlaneFiles.KeysIn(file);
            var stored = EncryptionKey.Revive(scope.Secrets.EncryptionKeys(scope.Cluster));
            return used.Count == 0 ? null : [.. used.Except(stored).Select(key => key.Name)];
        });

    /// <summary>
    /// The majority of the masters that answer decides, so that one damaged master stops no backup.
    /// Returns false if none shows its keys, and throws if the host lacks one.
    /// </summary>
    public static async Task<bool> ConfirmAsync(ClusterScope scope, IReadOnlyList<string> masters)
    {
        var answers = new List<List<string>>();
        foreach (var name in masters)
        {
            if (await LackingAsync(scope, name) is { } answer)
                answers.Add(answer);
            if (Agreeing() * 2 > masters.Count)
                break;
        }

        if (answers.Count == 0)
            return false;
        if (Agreeing() * 2 > answers.Count)
            return true;

        throw Refusal(scope, string.Join(", ", answers.SelectMany(keys => keys).Distinct()));

        int Agreeing() => answers.Count(lacking => lacking.Count == 0);
    }

    private static SecretException Refusal(ClusterScope scope, string keys) => new(
        $"No backup was taken, because this host lacks an encryption key of cluster '{scope.Cluster}' ({keys}). "
        + "A restore could not read the Secrets. "
        + $"`masterplan backup {scope.Cluster} --fetch` brings the state up to date.");

    private static Task<List<string>?> LackingAsync(ClusterScope scope, string master) =>
        OrNullAsync(async () =>
        {
            await using var node = await scope.OpenAsync(master);
            return await LackingAsync(scope, node);
        });

    private static async Task<List<string>?> OrNullAsync(Func<Task<List<string>?>> read)
    {
        try
        {
            return await read();
        }
        catch (NodeException)
        {
            return null;
        }
    }
}
