using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

[Activity("Masterplan", "Kubernetes",
    "Removes the surge pods that interrupted drains have left. "
        + "Keeps a number that somebody else has set since.",
    DisplayName = "Remove surge pods")]
public sealed class RemoveExtraReplicas : ClusterActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var extras = await scope.Service<DrainRecords>().ReplicasAsync(scope.Cluster, scope.CancellationToken);
        foreach (var extra in extras)
            await ExtraReplicas.RestoreAsync(scope, await scope.AnyApiServerAsync(), extra);

        return Progress.Done;
    }
}
