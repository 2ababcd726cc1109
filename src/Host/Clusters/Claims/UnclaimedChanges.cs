using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Records.Claims;

namespace Masterplan.Host.Clusters.Claims;

/// <summary>Runs at the end of each run of a cluster, so that no workflow can lack it.</summary>
internal sealed class UnclaimedChanges(
    IServiceProvider services,
    IWorkflowInstances instances,
    ClusterRegistry registry,
    ILogger<UnclaimedChanges> log)
    : IUnclaimedChanges
{
    public Task UndoAsync(ClusterScope scope, KubernetesApi api) =>
        new StrayMarkers(scope, api, run => IsClaimedAsync(run, scope.CancellationToken)).RemoveAsync();

    public async Task UndoAsync(WorkflowInstance ending, string cluster, CancellationToken cancellationToken)
    {
        var reach = ClusterWorkflows.FootprintOf(ending.DefinitionId).Reach;
        var isOwed = reach is Reach.Disruptive or Reach.Alone
            || ending.DefinitionId == WorkflowIds.ScheduledBackup;
        if (!isOwed)
            return;

        try
        {
            var plan = await registry.PlanAsync(cluster, cancellationToken);
            await UndoAsync(ending, plan, cancellationToken);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            log.LogInformation("The next run removes what is left in '{Cluster}': {Message}", cluster, exception.Message);
        }
    }

    private async Task UndoAsync(WorkflowInstance ending, ClusterPlan plan, CancellationToken cancellationToken)
    {
        var scope = new ClusterScope(services, ending.Id, plan, cancellationToken);
        if (await scope.FindApiServerAsync() is not { } api)
            return;

        var markers = new StrayMarkers(scope, api, IsClaimedByAnotherAsync);
        await markers.RemoveAsync();
        if (ending.DefinitionId == WorkflowIds.Restore)
            await markers.RemoveRestoredAsync();

        async Task<bool> IsClaimedByAnotherAsync(string run) =>
            run != ending.Id && await IsClaimedAsync(run, cancellationToken);
    }

    /// <summary>A user's own workflow may succeed and leave a node cordoned on purpose.</summary>
    private async Task<bool> IsClaimedAsync(string id, CancellationToken cancellationToken)
    {
        if (await instances.FindAsync(id, cancellationToken) is not { } run)
            return false;

        var isUsers = !ClusterWorkflows.Ids.Contains(run.DefinitionId);
        return run.FinishedAt is null || (isUsers && run.SubStatus == WorkflowSubStatus.Finished);
    }
}
