using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>Finds a backup in a bucket, also behind delete markers.</summary>
internal sealed class CopySearch(
    EncryptedBucket bucket, string cluster, DateTimeOffset now, CancellationToken token)
{
    private const int MostNamed = 20;

    /// <summary>
    /// A search for the latest continues with an older one if the manifest or its use meets damage.
    /// </summary>
    public async Task<BackupManifest> FindAsync(string id, Func<BackupManifest, Task> use)
    {
        var isLatest = id == EtcdBackups.Latest;
        var ids = await IdsAsync();
        if (!isLatest && BackupIds.TimeOf(id) is null)
            throw await AbsentAsync(ids);

        SecretException? damage = null;
        foreach (var one in isLatest ? ids : [id])
        {
            try
            {
                if (await ManifestAsync(one) is not { } manifest
                    || (isLatest && manifest.Backup.IsBeforeRestore))
                    continue;

                await use(manifest);
                return manifest;
            }
            catch (SecretException fault)
            {
                damage ??= fault;
                bucket.Note($"Backup {one} was skipped. {fault.Message}");
            }
        }

        if (damage is not null)
            throw new SecretException(
                $"{damage.Message} Restore the key ring, or use another backup.", damage);

        throw await AbsentAsync(ids);
    }

    private async Task<List<string>> IdsAsync()
    {
        // Nothing else names the newest copy, so a second list guards against a short one.
        var folder = EtcdBackups.FolderOf(cluster, "");
        var live = await bucket.Plain.ChildrenAsync(folder, withDeleted: false, token);
        var children = live.Union(await bucket.Plain.ChildrenAsync(folder, withDeleted: true, token));
        return [.. BackupCopies.NewestFirst(children.Where(child => BackupIds.TimeOf(child) is not null), now)];
    }

    private async Task<BackupManifest?> ManifestAsync(string id) =>
        await bucket.FindAsync(ManifestOf(id), token) is { } content
            ? BackupManifest.Read(content, $"Backup '{id}' in bucket '{bucket}'")
            : null;

    private async Task<ConfigurationException> AbsentAsync(List<string> ids)
    {
        var whole = new List<string>();
        foreach (var id in ids.Take(MostNamed))
        {
            if (await bucket.ListAsync(ManifestOf(id), token) is [_, ..])
                whole.Add(id);
        }

        if (ids.Count > MostNamed)
            whole.Add($"and {ids.Count - MostNamed} older ones");

        var available = whole.Count == 0 ? "none of this cluster" : string.Join(", ", whole);
        var problem = $"Bucket '{bucket}' does not have it. It has {available}.";
        if (await bucket.Plain.VersionsAsync(ManifestOf(EtcdBackups.Latest), token) is null)
            problem += " Deleted copies were not searched, because this key cannot list versions.";

        return new($"The backup of cluster '{cluster}'", "backup", problem);
    }

    private string ManifestOf(string id) => CopySurvey.NameOf(cluster, id, CopySurvey.Manifest);
}
