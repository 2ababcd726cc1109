using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair", "Cancels repairs that have suspended, so that they block no other run. They count as failed.",
    DisplayName = "Cancel suspended repairs")]
public sealed class CancelSuspendedRepairs : DurableActivity, IPreviewed
{
    protected override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var runs = context.GetRequiredService<IClusterRuns>();
        foreach (var run in await runs.SuspendedAsync(WorkflowIds.WorkerRepair, cancellationToken))
        {
            await context.GetRequiredService<RepairRecords>().ChangeAsync(run.Cluster, record =>
            {
                if (record.Current is { Obstacle: null } && record.Current.Run == run.Id)
                    record.Current = record.Current with { Obstacle = run.Cause };
            }, cancellationToken);
            await runs.CancelAsync(run.Id, cancellationToken);
            context.AddExecutionLogEntry("Warning", $"The repair '{run.Id}' of cluster '{run.Cluster}' was cancelled. {run.Cause}");
        }

        foreach (var run in await runs.SuspendedAsync(WorkflowIds.MasterRepair, cancellationToken))
        {
            // A half-replaced master is left to a person, who is notified of the suspended run.
            var record = await context.GetRequiredService<RepairRecords>().ReadAsync(run.Cluster, cancellationToken);
            if (record.ReplacedMaster?.Run != run.Id)
                await runs.CancelAsync(run.Id, cancellationToken);
        }

        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.DescribeAsync("Suspended repairs of all clusters are cancelled.");
}
