using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Upgrades.Patches;

/// <summary>It is tried again. The end is that of its run, whose rollback is not one by hand.</summary>
internal sealed record ExcusedPatch(string Version, string Run, DateTimeOffset? End = null)
{
    public bool Covers(UpgradeRecord rollback) => rollback.To == Version && !(rollback.Since > End);
}
