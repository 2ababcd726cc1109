using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Rotation;

[Activity("Masterplan", "Certificates", "Waits for the restarted add-ons, and records when the cluster has the new keys.",
    DisplayName = "End rotation stage")]
public sealed class EndRotationStage : ClusterActivity, IUnplanned
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (scope.Secrets.FindRotation(scope.Cluster) is not { Stage: RotationStage.Issue or RotationStage.Serve } rotation)
            return Progress.Done;

        if (scope.Plan.Workers.Count > 0)
        {
            var workloads = RestartAddOns.WorkloadsOf(scope.Plan).Select(workload => workload.Key);
            await Rollouts.WaitAsync(scope, new(scope, await scope.AnyApiServerAsync()), workloads);
        }

        if (rotation.IssuedAt is not null)
            return Progress.Done;

        await scope.OnEachAsync(
            scope.Plan.AllNodes, node => BeginRotationStage.CheckAsync(scope, node, isFirst: false));
        scope.Secrets.SaveRotation(scope.Cluster, rotation with { IssuedAt = scope.Clock.GetUtcNow() });

        return Progress.Done;
    }
}
