using Masterplan.Activities.Cloud;

namespace Masterplan.Activities.Backups;

/// <summary>Decides which of the backups' snapshots to delete.</summary>
internal sealed record SnapshotPruning(IReadOnlyList<string> Backups, int Keep)
{
    /// <summary>Exoscale allows 20 for each volume. One place stays free for the next backup, or a user.</summary>
    public const int MostSnapshots = 19;

    /// <summary>The backups that unfinished runs or triggers need.</summary>
    public IReadOnlyCollection<string> InUse { get; init; } = [];

    /// <param name="own">The snapshots of one volume, newest first.</param>
    /// <param name="others">The number of its other snapshots.</param>
    /// <param name="isCovered">If so, its last snapshot stays even while no new one succeeds.</param>
    public IEnumerable<BackupSnapshot> Surplus(List<BackupSnapshot> own, int others, bool isCovered)
    {
        var ready = own.FindAll(snapshot => snapshot.IsReady);
        var kept = ready
            .Where((snapshot, index) => !HasExpired(snapshot.Backup) || (isCovered && index == 0))
            .Take(Math.Max(1, MostSnapshots - others));
        var unused = ready.Except(kept).Where(snapshot => !InUse.Contains(snapshot.Backup));
        return unused.Concat(own.Where(snapshot => snapshot.HasFailed));
    }

    /// <summary>A host that has taken over from the bucket does not know all backups that it has.</summary>
    private bool HasExpired(string backup) =>
        !Backups.Contains(backup) && Backups.Count(id => string.CompareOrdinal(id, backup) > 0) >= Keep;
}
