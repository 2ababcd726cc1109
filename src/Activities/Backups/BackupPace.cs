using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Backups;

internal enum DueBackup
{
    None,
    Interim,
    Full,
}

internal static class BackupPace
{
    /// <summary>
    /// A backup begins after its schedule has fired, and would otherwise miss every second firing.
    /// </summary>
    private static readonly TimeSpan Slack = TimeSpan.FromMinutes(7);

    /// <summary>A server checks again within this time, so a backup that is later has no server.</summary>
    public static TimeSpan Tolerance { get; } = TimeSpan.FromHours(2);

    /// <summary>Without a backup, the time counts from the cluster's creation.</summary>
    public static TimeSpan Delay(BackupSpec spec, DateTimeOffset last, DateTimeOffset now)
    {
        if (spec.EveryHours == 0)
            return TimeSpan.Zero;

        var pace = spec.EveryMinutes > 0 ? TimeSpan.FromMinutes(spec.EveryMinutes) : TimeSpan.FromHours(spec.EveryHours);
        return now - last - pace;
    }

    public static DueBackup Due(BackupSpec spec, IEnumerable<EtcdBackup> backups, DateTimeOffset now)
    {
        if (spec.EveryHours == 0)
            return DueBackup.None;

        var regular = backups
            .Where(backup => !backup.IsBeforeRestore && backup.TakenAt <= now + EtcdBackups.Skew)
            .ToList();
        var hasInterim = spec.EveryMinutes > 0;
        var soon = hasInterim ? now + Slack : now;
        if (!regular.Exists(backup => !backup.IsInterim && backup.TakenAt.AddHours(spec.EveryHours) > soon))
            return DueBackup.Full;

        var isFresh = regular.Exists(backup => backup.TakenAt.AddMinutes(spec.EveryMinutes) > soon);
        return hasInterim && !isFresh ? DueBackup.Interim : DueBackup.None;
    }
}
