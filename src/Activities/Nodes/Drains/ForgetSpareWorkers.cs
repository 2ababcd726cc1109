using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

[Activity("Masterplan", "Clusters", "Removes surge nodes whose instances are gone from Masterplan's state.",
    DisplayName = "Forget surge nodes")]
public sealed class ForgetSpareWorkers : ClusterActivity, IUnplanned
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var records = scope.Service<DrainRecords>();
        var spares = await records.SparesAsync(scope.Cluster, scope.CancellationToken);
        foreach (var spare in spares)
        {
            if (await scope.FindInstanceAsync(spare.Name) is null)
                records.ForgetSpare(scope.Cluster, spare.Name);
        }

        return spares.Count == 0 ? Progress.Skipped : Progress.Done;
    }
}
