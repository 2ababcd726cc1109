using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;

namespace Masterplan.Operations.Monitoring.Status;

/// <summary>A cluster changes only when somebody asks, so its unsafe values are work that is due.</summary>
internal static class ExposureConditions
{
    public static IEnumerable<Condition> Of(ClusterStatus status) => status.Exposures.Select(exposure => Of(exposure, status));

    private static Condition Of(Exposure exposure, ClusterStatus status)
    {
        var due = new Condition($"exposure/{exposure.Field}", "exposure")
        {
            Kind = ConditionKind.Care,
            Alert = $"Cluster '{status.Cluster}' has an unsafe value in {exposure.Field}",
        };
        due = due.Fails($"The old default of {exposure.Field} is unsafe", exposure.Risk);
        if (status.NewerDefaults.Any(newer => newer.IsAdoptable && newer.Field == exposure.Field))
            return due.AdviseCommand($"bootstrap {status.Cluster} --adopt-defaults", "ends that");

        return due.Advise(exposure.ByHand ?? $"Write a safe value into {exposure.Field}.");
    }
}
