namespace Masterplan.Real.Watching;

/// <summary>Judges by the order of events, never by how long something took.</summary>
public static class Verdict
{
    public static IReadOnlyList<Request> Unannounced(IEnumerable<Request> requests, IReadOnlyList<Gap> gaps) =>
        [.. requests.Where(request => request.Error is not null && !gaps.Any(gap => gap.Covers(request)))];

    public static IReadOnlyList<Write> Lost(IEnumerable<Write> acknowledged, IReadOnlySet<string> found) =>
        [.. acknowledged.Where(write => !found.Contains(write.Name))];

    /// <summary>
    /// The writes that a restore has undone. They follow each other without a break, from after the backup's start until
    /// before the restore's end. Any other missing write is lost.
    /// </summary>
    public static IReadOnlyList<Write> Undone(
        IEnumerable<Write> acknowledged, IReadOnlySet<string> found, DateTimeOffset backupBegan, DateTimeOffset restoreEnded) =>
    [
        .. acknowledged
            .SkipWhile(write => write.Ended < backupBegan || found.Contains(write.Name))
            .TakeWhile(write => write.Began < restoreEnded && !found.Contains(write.Name)),
    ];
}
