using Masterplan.Activities.Claims;
using Masterplan.Activities.Records;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Status;
using Masterplan.Host.Pages.Parts;
using Masterplan.Host.Pages.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Pages.Clusters;

/// <summary>Finds operations that were cancelled or failed after their first change, and that no later run has completed.</summary>
internal sealed class UnfinishedWork(IWorkflowInstances instances, ChangeLog changes, NamedRuns names)
{
    /// <summary>The cluster's own state shows whether these are unfinished.</summary>
    private static readonly string[] Recorded = [WorkflowIds.Upgrade, WorkflowIds.Rollback, WorkflowIds.Apply, WorkflowIds.Rotation];

    /// <summary>After these, the whole cluster matches its spec, or is gone.</summary>
    private static readonly string[] Settling = [WorkflowIds.Bootstrap, WorkflowIds.Apply, WorkflowIds.Teardown];

    private static readonly string[] Watched =
    [
        .. from operation in Operation.All
           where operation.Footprint.Reach is not (Reach.Harmless or Reach.Watching) && !Recorded.Contains(operation.Id)
           select operation.Id,
    ];

    public static Finding? OfVersion(ClusterStatus cluster)
    {
        if (cluster.Upgrade is { IsAbandoned: true } upgrade)
            return new(Status.Warn("A change of version stopped halfway"), cluster.Cluster, upgrade.Text);

        // An edited workflow can record the new version, and skip nodes.
        var behind = cluster.Nodes.Count(node => node.IsReady && node.Kubernetes != cluster.Version);
        if (behind == 0 || cluster is not { Upgrade.Phase: "upgraded", Run: null })
            return null;

        var detail = $"{behind} of {cluster.Nodes.Count} nodes lack Kubernetes {cluster.Version}. "
            + $"`masterplan upgrade {cluster.Cluster} --to {cluster.Version}` completes the upgrade.";
        return new(Status.Warn("An upgrade has left out nodes"), cluster.Cluster, detail);
    }

    public async Task<List<Finding>> FindAsync(ClusterStatus cluster, CancellationToken token)
    {
        var filter = new InstanceFilter
        {
            CorrelationId = cluster.Cluster,
            DefinitionIds = Watched,
            Status = WorkflowStatus.Finished,
            SubStatuses = [WorkflowSubStatus.Cancelled, WorkflowSubStatus.Faulted],
        };
        List<Finding> findings = OfVersion(cluster) is { } version ? [version] : [];
        foreach (var stopped in (await instances.ListAsync(filter, token)).Items.GroupBy(run => run.DefinitionId))
        {
            if (!cluster.Runs.Any(run => run.Definition == stopped.Key) && await FindAsync(cluster.Cluster, stopped, token) is { } found)
                findings.Add(found);
        }

        return findings;
    }

    private async Task<Finding?> FindAsync(string cluster, IGrouping<string, WorkflowInstance> stopped, CancellationToken token)
    {
        var filter = new InstanceFilter
        {
            CorrelationId = cluster,
            DefinitionIds = [stopped.Key, .. Settling],
            SubStatuses = [WorkflowSubStatus.Finished],
            Take = 1,
        };
        var settledAt = (await instances.ListAsync(filter, token)).Items is [var last] ? last.FinishedAt : DateTimeOffset.MinValue;
        foreach (var run in stopped.Where(run => run.FinishedAt > settledAt))
        {
            if (await changes.CountAsync(run.Id, token) == 0)
                continue;

            var named = await names.NameAsync(run, token);
            var detail = $"The {named.Status.Text} run has changed the cluster. "
                + $"Repeat the operation, or bring the cluster to its spec with `masterplan bootstrap {cluster}`.";
            return new(Status.Warn($"{named.Workflow} stopped halfway"), cluster, detail) { Link = ("Open run", named.Path) };
        }

        return null;
    }
}
