using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

internal static class SoakRules
{
    public static IEnumerable<ConfigurationFault> Check(ClusterRow cluster, UpgradeRecord? record, string version, string duration)
    {
        foreach (var fault in SoakTime.Faults("soak", duration))
            yield return fault;
        if (version == cluster.Version)
            yield return new("soak", $"The cluster has {version} already, so there is nothing to soak.");
        if (record is { Phase: UpgradePhase.Upgrading or UpgradePhase.RollingBack } && record.From == cluster.Version)
            yield return new("soak", $"The cluster is between {record.From} and {record.To}. Upgrade without a soak, or roll back first.");
        foreach (var (path, _) in EmulationFlags.Of(cluster.ReadSpec().Spec))
            yield return new(path, "With this flag, a soak has no safe way back. Remove it first.");
    }
}
