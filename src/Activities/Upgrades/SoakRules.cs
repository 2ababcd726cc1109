using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

internal static class SoakRules
{
    public static IEnumerable<ConfigurationFault> Check(ClusterRow cluster, UpgradeRecord? record, string version, string duration)
    {
        if (SoakTime.Parse(duration) is null)
            yield return new("soak", $"'{duration}' is not a time from 1s to {SoakTime.Longest.Days}d; write it as 2d, 36h or 1h30m.");
        if (version == cluster.Version)
            yield return new("soak", $"The cluster has {version} already, so there is nothing to soak.");
        if (record is { Phase: UpgradePhase.Upgrading or UpgradePhase.RollingBack } && record.From == cluster.Version)
            yield return new("soak", $"The cluster is between {record.From} and {record.To}. Upgrade without a soak, or roll back first.");
        foreach (var (path, _) in EmulationFlags.Of(cluster.ReadSpec().Spec))
            yield return new(path, "With this flag, a soak has no safe way back. Remove it first.");
    }
}
