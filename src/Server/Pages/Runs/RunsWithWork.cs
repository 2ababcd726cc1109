using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Pages.Runs;

/// <summary>Separates the runs that people want to see from the scheduled checks that found nothing to do.</summary>
internal sealed class RunsWithWork(IWorkflowInstances instances, ChangeLog changes)
{
    public async Task<bool> IncludesAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        if (run.IncidentCount > 0 || run.SubStatus is WorkflowSubStatus.Faulted or WorkflowSubStatus.Cancelled)
            return true;
        if (!run.IsRoot)
            return await HasWorkedAsync(run, cancellationToken);
        if (run.CorrelationId is not null || !RunLine.MayIdle.Contains(run.DefinitionId))
            return true;

        foreach (var child in (await instances.ListAsync(new() { ParentInstanceId = run.Id }, cancellationToken)).Items)
        {
            if (await IncludesAsync(child, cancellationToken))
                return true;
        }

        return false;
    }

    /// <summary>A backup or a drill is work, although it changes nothing. A patch leaves its changes to an upgrade.</summary>
    private async Task<bool> HasWorkedAsync(WorkflowInstance dispatched, CancellationToken cancellationToken) =>
        dispatched.FinishedAt is null
        || dispatched.DefinitionId is WorkflowIds.ScheduledBackup or WorkflowIds.Backup or WorkflowIds.Drill or WorkflowIds.Patch
        || await changes.CountAsync(dispatched.Id, cancellationToken) > 0;
}
