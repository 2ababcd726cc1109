using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Backups;

/// <summary>The last line of Masterplan's audit log when a backup was copied. Its hash covers all earlier lines.</summary>
internal sealed record AuditHead(long Line, string Hash)
{
    private const int MostRead = 100;

    public static Task<AuditHead?> ReadAsync(ClusterDatabase database, CancellationToken token) => database.Audit
        .OrderByDescending(row => row.Id)
        .Select(row => new AuditHead(row.Id, row.Hash))
        .FirstOrDefaultAsync(token);

    /// <summary>The newest head is not enough, because a backup after a change of the log would confirm that change.</summary>
    public static async Task<List<CopiedHead>> ReadAllAsync(EncryptedBucket bucket, string cluster, CancellationToken token)
    {
        var children = await bucket.Plain.ChildrenAsync(EtcdBackups.FolderOf(cluster, ""), withDeleted: false, token);
        var ids = children.Where(child => BackupIds.TimeOf(child) is not null).OrderDescending(StringComparer.Ordinal);
        var heads = new List<CopiedHead>();
        foreach (var id in ids.Take(MostRead))
        {
            var place = $"backup {id} of cluster '{cluster}'";
            try
            {
                var content = await bucket.FindAsync(CopySurvey.NameOf(cluster, id, CopySurvey.Manifest), token);
                if (content is not null && BackupManifest.Read(content, place) is { Audit: { } head } manifest)
                    heads.Add(new(head, manifest.Backup.TakenAt, place));
            }
            catch (Exception unreadable) when (unreadable is SecretException or NewerCopyException)
            {
                bucket.Note(unreadable.Message);
            }
        }

        return heads;
    }
}

internal sealed record CopiedHead(AuditHead Head, DateTimeOffset TakenAt, string Place);
