using Masterplan.Activities.Records.Claims;

namespace Masterplan.Host.Clusters.Claims;

/// <summary>A user's own workflow declares no footprint, so its runs are found by their claims.</summary>
internal sealed class UsersRuns(IWorkflowInstances instances, DisruptionLock disruptionLock, ClaimBook claims)
{
    /// <summary>The unfinished runs that hold the cluster's disruption lock, or have drained one of its nodes.</summary>
    public async Task<IEnumerable<WorkflowInstance>> ListAsync(string cluster, CancellationToken cancellationToken)
    {
        var holders = DrainClaim.Of(claims, cluster).ConvertAll(drain => drain.Run);
        if (await disruptionLock.FindAsync(cluster, cancellationToken) is { } holding)
            holders.Add(DisruptionLock.RunOf(holding.Owner));
        if (holders.Count == 0)
            return [];

        var filter = new InstanceFilter { Ids = holders, Status = WorkflowStatus.Running, Take = holders.Count };
        var page = await instances.ListAsync(filter, cancellationToken);

        // A run that a schedule or a request has started may have any correlation id.
        return
            from run in page.Items
            where !ClusterWorkflows.Ids.Contains(run.DefinitionId)
            select run with { CorrelationId = cluster };
    }
}
