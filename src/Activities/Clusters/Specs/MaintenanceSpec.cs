using System.ComponentModel;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record MaintenanceSpec
{
    [Description("The time zone of the windows and freezes, as in Europe/Zurich.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public string TimeZone { get; init; } = "UTC";

    [Description("When masters may be rebooted.")]
    public MaintenanceWindowSpec Masters { get; init; } = new() { Start = "04:00" };

    [Description("When workers may be rebooted.")]
    public MaintenanceWindowSpec Workers { get; init; } = new() { Start = "05:00" };

    [Description("Days on which no window opens, no repair reboots or replaces a worker, and cluster-autoscaler removes none, "
        + "as in 2026-12-24 or 2026-12-20..2027-01-05.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public IReadOnlyList<string> Freezes { get; init; } = [];

    [Description("How many workers an upgrade may drain at the same time, 1 to 100. It always respects PodDisruptionBudgets.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int MaxUnavailable { get; init; } = 1;

    [Description("How many surge nodes each pool gets while an upgrade or a replacement drains its workers, 0 to 100.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int MaxSurge { get; init; }

    [Description("Whether a drain first adds a replica to a Deployment that would otherwise have downtime, or whose budget allows no "
        + "eviction.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public bool ExtraReplicas { get; init; } = true;

    [Description("How many minutes a run waits for a surge pod, or for a moved pod that cannot start, 1 to 45.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int ExtraReplicaMinutes { get; init; } = 5;
}

internal sealed record MaintenanceWindowSpec
{
    [Description("The weekdays on which the window opens, as in Sat or Mon-Thu. Empty: every day.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public IReadOnlyList<string> Days { get; init; } = [];

    [Description("The time of day at which the window opens, as in 04:00.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public string Start { get; init; } = "";

    [Description("How many minutes it stays open, 15 to 1440. A reboot starts only if it can finish within the window.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int Minutes { get; init; } = 60;
}
