using Masterplan.Activities.Certificates;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Clusters.Reboots;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Server.Pages.Schedules;

namespace Masterplan.Server.Pages.Clusters;

/// <summary>Without a time, the remark says why the work is not scheduled.</summary>
internal sealed record NextWork(string Name, DateTimeOffset? At, string? Remark = null)
{
    /// <summary>Soonest first. The shipped schedules check often, so the time that counts is the one at which the cluster is due.</summary>
    public static IReadOnlyList<NextWork> Of(ClusterStatus cluster, IReadOnlyList<ScheduleRow> schedules, DateTimeOffset now)
    {
        List<NextWork> work = [Backup(cluster, schedules, now)];
        foreach (var window in cluster.Maintenance)
            work.Add(Due<MaintenanceOperation>($"Reboot window of {window.Role}s", window.Opens, schedules));
        if (Renewal(cluster, schedules, now) is { } renewal)
            work.Add(renewal);
        var own = schedules
            .Where(row => row.Cluster == cluster.Cluster && row.Line is { ServesAll: false, Finding: null })
            .Select(row => row.Line);
        work.AddRange(own.Select(line => new NextWork(line.Title, line.NextAt, line.IsPaused ? "paused" : "not due again")));
        return [.. work.OrderBy(one => one.At ?? DateTimeOffset.MaxValue)];
    }

    public static NextWork Backup(ClusterStatus cluster, IReadOnlyList<ScheduleRow> schedules, DateTimeOffset now)
    {
        if (cluster.Backup.EveryHours == 0)
            return new("Backup", null, "switched off");

        return Due<BackupOperation>("Backup", cluster.Backup.TakenAt?.Add(cluster.Backup.Pace) ?? now, schedules);
    }

    public static NextWork? Renewal(ClusterStatus cluster, IReadOnlyList<ScheduleRow> schedules, DateTimeOffset now) =>
        cluster is { CertificateDays: { } days, Maintenance: [var masters, ..] }
            ? Due<RenewalOperation>("Certificate renewal", RenewalAt(days, masters, now), schedules)
            : null;

    /// <summary>The masters' window is daily. Certificates that are about to expire do not wait for it.</summary>
    private static DateTimeOffset RenewalAt(int daysLeft, MaintenanceView masters, DateTimeOffset now)
    {
        var daysToWait = daysLeft - IssueCertificate.UsualRenewBefore.Days;
        return daysToWait < 0 ? now : masters.Opens.AddDays(daysToWait);
    }

    private static NextWork Due<TOperation>(string name, DateTimeOffset due, IReadOnlyList<ScheduleRow> schedules)
        where TOperation : Operation
    {
        var lines = schedules
            .Select(row => row.Line)
            .Where(line => line.Cluster is null && line.Definition == Operation.Of<TOperation>().Id)
            .ToList();
        if (lines.Min(line => line.NextAt) is not { } check)
            return new(name, null, lines.Exists(line => line.IsPaused) ? "paused" : "no schedule");
        return new(name, due > check ? due : check);
    }
}
