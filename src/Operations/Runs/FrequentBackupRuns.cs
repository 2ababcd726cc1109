using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs;

/// <summary>
/// A backup every 15 minutes makes 35,000 runs a year, so such a run expires with its backup.
/// </summary>
internal sealed class FrequentBackupRuns(
    IWorkflowInstances instances, ClusterRegistry registry, EtcdBackups backups)
{
    private const int MostRead = 2_000;

    public async Task<List<WorkflowInstance>> ExpiredAsync(
        DateTimeOffset endedBefore, CancellationToken token)
    {
        var withBackup = new Dictionary<string, HashSet<string>>(StringComparer.Ordinal);
        foreach (var cluster in await registry.ListAsync(token))
        {
            if (cluster.ReadSpec().LastKnown?.Backup.EveryMinutes > 0)
                withBackup[cluster.Name] =
                    [.. (await backups.ListAsync(cluster.Name, token)).Select(one => one.Run)];
        }

        if (withBackup.Count == 0)
            return [];

        var succeeded = new InstanceFilter
        {
            DefinitionId = WorkflowIds.Backup,
            RootsOnly = true,
            SubStatuses = [WorkflowSubStatus.Finished],
            OrderBy = InstanceOrder.Finished,
            Take = MostRead,
        };
        var runs = await instances.ListAsync(succeeded, token);
        var expired = new List<WorkflowInstance>();
        foreach (var run in runs.Items.Where(run => run.CorrelationId is null && run.FinishedAt < endedBefore))
        {
            if ((await instances.DescendantsAsync(run.Id, token)).All(HasExpired))
                expired.Add(run);
        }

        return expired;

        bool HasExpired(WorkflowInstance child) =>
            child is { SubStatus: WorkflowSubStatus.Finished, CorrelationId: { } name }
            && withBackup.GetValueOrDefault(name)?.Contains(child.Id) == false;
    }
}
