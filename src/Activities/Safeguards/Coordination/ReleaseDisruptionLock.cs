using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Coordination;

[Activity("Masterplan", "Clusters", "Releases the cluster's disruption lock.", DisplayName = "Release lock")]
public sealed class ReleaseDisruptionLock : ClusterActivity, IUnplanned
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await scope.DisruptionLock.ReleaseAsync(scope.Cluster, scope.Run, scope.CancellationToken);
        BodyReservations.Of(scope)?.Forget(BodyReservations.Lock);
        SafePoint.Reach(scope.Context);
        return Progress.Done;
    }
}
