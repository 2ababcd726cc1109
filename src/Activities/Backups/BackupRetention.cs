using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Backups;

/// <summary>Decides which backups expire: in the database, in the bucket, and in plans.</summary>
internal sealed record BackupRetention(BackupSpec Spec, DateTimeOffset Now, IReadOnlyList<EtcdBackup> Local)
{
    /// <summary>The last backup that has passed a drill.</summary>
    public string? Proven { get; init; }

    /// <summary>Backups with a lower id stay until the teardown, and do not count.</summary>
    public string KeptBefore { get; init; } = "";

    /// <summary>The backups that unfinished runs or triggers need.</summary>
    public IReadOnlyCollection<string> InUse { get; init; } = [];

    public BackupRetention WithNextBackup()
    {
        var next = new EtcdBackup("", BackupIds.Of(Now, "next"), "", Now, "", IsBeforeRestore: false, []);
        return this with { Local = [next, .. Local] };
    }

    /// <summary>Newest first, among the local backups and these copies.</summary>
    public List<string> Surplus(params IEnumerable<string> copies)
    {
        var all = Local.Select(backup => new Dated(backup.Id, backup.TakenAt))
            .UnionBy(copies.Select(id => new Dated(id, BackupIds.TimeOf(id)!.Value)), one => one.Id)
            .Where(one => string.CompareOrdinal(one.Id, KeptBefore) >= 0)
            .OrderBy(one => IsMisdated(one.Time))
            .ThenByDescending(one => one.Time)
            .ToList();
        List<Dated> kept =
        [
            .. all.Take(Spec.Keep),
            .. all.Where(one => !one.IsInterim).Take(Spec.Keep),
            .. OnePer(TimeSpan.FromHours(1), all).Take(Spec.KeepHourly),
            .. OnePer(TimeSpan.FromDays(1), all).Take(Spec.KeepDaily),
            .. OnePer(TimeSpan.FromDays(7), all).Take(Spec.KeepWeekly),
        ];

        var lastChecked = Local.Where(IsChecked).MaxBy(backup => backup.TakenAt)?.Id;
        return [.. all.Except(kept).Select(one => one.Id).Except(InUse).Where(id => id != Proven && id != lastChecked)];
    }

    /// <summary>
    /// The last of each period, preferably with volumes. The newest period keeps its first, because its last is kept anyway.
    /// Periods without a backup do not count, so an outage erases no history. Tick 0 is a Monday.
    /// </summary>
    private IEnumerable<Dated> OnePer(TimeSpan period, List<Dated> newestFirst)
    {
        var periods = newestFirst.Where(one => !IsMisdated(one.Time)).GroupBy(one => one.Time.UtcTicks / period.Ticks).ToList();
        return
        [
            .. periods.Take(1).Select(same => same.MinBy(one => (one.IsInterim, one.Time))!),
            .. periods.Skip(1).Select(same => same.MaxBy(one => (!one.IsInterim, one.Time))!),
        ];
    }

    private bool IsChecked(EtcdBackup backup) =>
        backup is { IsBeforeRestore: false, HasUncheckedKeys: false } && !IsMisdated(backup.TakenAt);

    private bool IsMisdated(DateTimeOffset time) => time > Now + EtcdBackups.Skew;

    private sealed record Dated(string Id, DateTimeOffset Time)
    {
        public bool IsInterim => BackupIds.IsInterim(Id);
    }
}
