using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud;

[Activity("Masterplan", "Clusters",
    "Removes the protection of the masters' instances, and writes protected: false into the spec.",
    DisplayName = "Lift protection")]
public sealed class LiftProtection : ClusterActivity, IPreviewed
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        foreach (var instance in await CloudResources.InstancesAsync(scope))
            await Protection.AllowDeletionAsync(scope, instance);

        if (scope.Plan.Spec.Protected)
        {
            var cluster = await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken);
            await scope.AcceptAsync(SpecEditor.WithoutProtection(cluster!.ReadSpec().ToYaml()));
        }

        return scope.Plan.Spec.Protected || scope.HasChanged ? Progress.Done : Progress.Skipped;
    }
}
