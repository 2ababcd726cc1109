namespace Masterplan.Activities.Clusters.Records;

/// <summary>The time that the cluster's last restore has undone. Its end is null while the data is only staged.</summary>
internal sealed record LastRestore(DateTimeOffset BackupTakenAt, DateTimeOffset? RestoredAt)
{
    public static LastRestore? Find(ReservationBook book, string cluster) => book.Find<LastRestore>(KeyOf(cluster));

    public static void NoteStaged(ReservationBook book, string cluster, DateTimeOffset backupTakenAt) =>
        book.Save(KeyOf(cluster), new LastRestore(backupTakenAt, RestoredAt: null));

    public static void NoteRestored(ReservationBook book, string cluster, DateTimeOffset now)
    {
        if (Find(book, cluster) is { RestoredAt: null } staged)
            book.Save(KeyOf(cluster), staged with { RestoredAt = now });
    }

    public bool HasUndone(DateTimeOffset? time) => BackupTakenAt <= time && time <= RestoredAt;

    private static ReservationKey KeyOf(string cluster) => new(cluster, ReservationKinds.Restore);
}
