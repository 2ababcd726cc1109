namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Who may disrupt a node when. The steps and the simulator's check both read this table.</summary>
internal sealed record CalendarRule(string Work, bool NeedsWindow, bool WaitsInFreeze)
{
    public static CalendarRule Reboot { get; } = new("reboots", NeedsWindow: true, WaitsInFreeze: true);

    public static CalendarRule Patch { get; } = new("automatic patches", NeedsWindow: true, WaitsInFreeze: true);

    public static CalendarRule Renewal { get; } = new("renewal of certificates", NeedsWindow: true, WaitsInFreeze: true);

    public static CalendarRule UrgentRenewal { get; } =
        new("renewal in a certificate's last week", NeedsWindow: false, WaitsInFreeze: false);

    public static CalendarRule Repair { get; } =
        new("a repair reboots or replaces a node", NeedsWindow: false, WaitsInFreeze: true);

    public static CalendarRule BegunUpgrade { get; } =
        new("an upgrade continues after its soak", NeedsWindow: false, WaitsInFreeze: true);

    public static CalendarRule Schedule { get; } =
        new("your unattended workflow disrupts a node", NeedsWindow: false, WaitsInFreeze: true);

    public static CalendarRule ScaleDown { get; } =
        new("cluster-autoscaler removes workers", NeedsWindow: false, WaitsInFreeze: true);

    public static CalendarRule Person { get; } =
        new("a run that a person has started", NeedsWindow: false, WaitsInFreeze: false);

    public bool IsFrozen(MaintenanceSpec spec, DateTimeOffset now) =>
        WaitsInFreeze && MaintenanceCalendar.IsFrozen(spec, now);

    public bool Allows(MaintenanceSpec spec, NodeRole role, DateTimeOffset now) =>
        NeedsWindow ? MaintenanceWindow.Open(spec, role, now) is not null : !IsFrozen(spec, now);
}
