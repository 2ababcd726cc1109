using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>Describes a backup's copy in a bucket. Every later format keeps the member <see cref="Format"/>.</summary>
internal sealed record BackupManifest(BackupRow Backup, IReadOnlyList<string> Parts, ClusterRecords Records)
{
    /// <summary>
    /// Format 2 added the resolved spec to the cluster's record. Without it, the defaults of format 1 apply.
    /// Format 3 has the state of an upgrade as a claim, and no longer as a secret.
    /// Format 4 has the records of its own time. The newest are in <see cref="RecordCopies"/>.
    /// </summary>
    public const int NewestFormat = 4;

    public int Format { get; } = NewestFormat;

    /// <summary>Null in the copies of releases up to 0.5.0, and on an Elsa server.</summary>
    public AuditHead? Audit { get; init; }

    /// <summary>Format 1 did not name itself.</summary>
    public static int FormatOf(byte[] content) => (int?)JsonNode.Parse(content)![nameof(Format)] ?? 1;

    /// <summary>Databases store times with different precisions.</summary>
    public bool IsOf(ClusterRow cluster) =>
        (Records.Cluster.CreatedAt - cluster.CreatedAt).Duration() <= TimeSpan.FromMilliseconds(1);

    public static BackupManifest Read(byte[] content, string name)
    {
        DemandKnownFormat(content, name);
        return JsonSerializer.Deserialize<BackupManifest>(content)!;
    }

    public static void DemandKnownFormat(byte[] content, string name)
    {
        var format = FormatOf(content);
        if (format > NewestFormat)
        {
            throw new NewerCopyException(
                $"{name} was written by a newer Masterplan: it has format {format}, and this program supports format {NewestFormat}. "
                + "Nothing was changed. Use the newer program, or name an older backup.");
        }
    }
}

internal sealed class NewerCopyException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 11);
