using System.ComponentModel;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record RepairSpec
{
    [Description("Repair workers that stay NotReady: restart the kubelet, then reboot, then replace the machine with its disk.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public bool Enabled { get; init; } = true;

    [Description("Also repair one lost master of three or more: start or reboot it, then replace at most one machine a day. "
        + "It needs repair.enabled.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public bool Masters { get; init; }

    [Description("How many minutes a node must be NotReady before it is repaired or reported, 1 to 1440.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int AfterMinutes { get; init; } = 5;

    [Description("How many repairs of workers may begin within 24 hours, 1 to 1000.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int PerDay { get; init; } = 3;

    [Description("Repairs stop while more than this percentage of the workers is NotReady, 1 to 100. One worker is always allowed.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int MaxUnhealthyPercent { get; init; } = 40;

    internal IEnumerable<ConfigurationFault> Faults()
    {
        if (AfterMinutes is < 1 or > 1440)
            yield return new("repair.afterMinutes", $"{AfterMinutes} is not possible; use 1 to 1440.");
        if (PerDay is < 1 or > 1000)
            yield return new("repair.perDay", $"{PerDay} is not possible; use 1 to 1000, or write repair.enabled: false.");
        if (MaxUnhealthyPercent is < 1 or > 100)
            yield return new("repair.maxUnhealthyPercent", $"{MaxUnhealthyPercent} is not possible; use 1 to 100.");
    }
}
