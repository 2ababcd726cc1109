using Masterplan.Activities.Claims;
using Masterplan.Activities.Cleanup;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Rotation;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Clusters.Claims;

/// <summary>Runs at the end of each run of a cluster, so that no workflow can lack it.</summary>
internal sealed class UnclaimedChanges(
    IServiceProvider services,
    IWorkflowInstances instances,
    ClusterRegistry registry,
    ClaimBook claims,
    ILogger<UnclaimedChanges> log)
    : IUnclaimedChanges
{
    public async Task UndoAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        await MarkersOf(scope, api).RemoveAsync();
    }

    public async Task UndoAsync(WorkflowInstance ending, string cluster, CancellationToken cancellationToken)
    {
        // Each part of an apply has done it.
        if (!IsOwedBy(ending.DefinitionId) || ending.DefinitionId == WorkflowIds.Apply)
            return;

        ControlPlaneClaim.Release(claims, cluster, ending.Id);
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

    /// <summary>A cluster that does not answer is skipped, as at the end of the run.</summary>
    public async Task PreviewAsync(string workflow, Preview preview, CancellationToken cancellationToken)
    {
        if (!IsOwedBy(workflow) || preview.Stored is not { } stored || preview.Unreached.ContainsKey(Preview.Api))
            return;

        try
        {
            var scope = new ClusterScope(services, run: "", new(stored), cancellationToken);
            if (await scope.FindApiServerAsync() is { } api)
                await MarkersOf(scope, api).PreviewAsync(preview);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            log.LogDebug("The cordons of '{Cluster}' are unknown: {Message}", stored.Name, exception.Message);
        }
    }

    private static bool IsOwedBy(string workflow) =>
        ClusterWorkflows.FootprintOf(workflow).Reach is Reach.Disruptive or Reach.Alone
        || workflow == WorkflowIds.ScheduledBackup;

    private StrayMarkers MarkersOf(ClusterScope scope, KubernetesApi api) =>
        new(scope, api, run => IsClaimedAsync(run, scope.CancellationToken));

    private async Task UndoAsync(WorkflowInstance ending, ClusterPlan plan, CancellationToken cancellationToken)
    {
        var scope = new ClusterScope(services, ending.Id, plan, cancellationToken);
        if (await scope.FindApiServerAsync() is not { } api)
            return;

        var markers = new StrayMarkers(scope, api, IsClaimedByAnotherAsync);
        await markers.RemoveAsync();
        if (ending.DefinitionId is WorkflowIds.Restore or WorkflowIds.Recovery)
        {
            await DropOldTrust.DropAsync(scope);
            await markers.RemoveRestoredAsync();
        }

        async Task<bool> IsClaimedByAnotherAsync(string run) =>
            run != ending.Id && await IsClaimedAsync(run, cancellationToken);
    }

    /// <summary>A user's own workflow may succeed and leave a node cordoned on purpose.</summary>
    public async Task<bool> IsClaimedAsync(string id, CancellationToken cancellationToken)
    {
        if (await instances.FindAsync(id, cancellationToken) is not { } run)
            return false;

        var isUsers = !ClusterWorkflows.Ids.Contains(run.DefinitionId);
        return run.FinishedAt is null || (isUsers && run.SubStatus == WorkflowSubStatus.Finished);
    }
}
