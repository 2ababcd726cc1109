using Masterplan.Activities.Backups;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Backups;

/// <summary>A cluster's backups with their reasons, which follow from the runs that took them.</summary>
internal sealed class BackupHistory(EtcdBackups backups, IWorkflowInstances instances, IWorkflowDefinitions definitions)
{
    public async Task<IReadOnlyList<EtcdBackup>> ListAsync(string cluster, CancellationToken cancellationToken)
    {
        var described = new List<EtcdBackup>();
        foreach (var backup in await backups.ListAsync(cluster, cancellationToken))
            described.Add(await WithReasonAsync(backup, cancellationToken));

        return described;
    }

    /// <summary>Also asks the cloud for their snapshots, and the bucket for their copies.</summary>
    public async Task<IReadOnlyList<EtcdBackup>> CheckAsync(OperationScope scope)
    {
        var all = await ListAsync(scope.Cluster, scope.CancellationToken);
        if (await scope.FindPlanAsync() is null)
            return all;

        var gaps = await BackupGaps.ReadAsync(await scope.OfClusterAsync(), all, all);
        return [.. all.Select(gaps.Correct)];
    }

    public async Task<EtcdBackup> FindAsync(string cluster, string id, CancellationToken cancellationToken)
    {
        var backup = await backups.FindAsync(cluster, id, cancellationToken);
        return await WithReasonAsync(backup, cancellationToken);
    }

    public static string Describe(EtcdBackup backup)
    {
        var facts = $"{backup.TakenAt.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC, Kubernetes {backup.Version}";
        if (backup.Reason is not null)
            facts += $", {backup.Reason}";

        return $"{backup.Id} ({facts})";
    }

    private async Task<EtcdBackup> WithReasonAsync(EtcdBackup backup, CancellationToken cancellationToken)
    {
        if (backup.IsBeforeRestore)
            return backup with { Reason = "before a restore" };

        var run = await instances.FindAsync(backup.Run, cancellationToken);
        var reason = run?.DefinitionId switch
        {
            null => null,
            var workflow when ClusterWorkflows.FootprintOf(workflow).IsInBackground => "scheduled",
            var workflow => Operation.Find(workflow)?.BackupReason ?? $"by the workflow {await NameOfAsync(run, cancellationToken)}",
        };
        return backup with { Reason = reason };
    }

    private async Task<string> NameOfAsync(WorkflowInstance run, CancellationToken token) =>
        (await definitions.FindByVersionIdAsync(run.DefinitionVersionId, token))?.Name ?? run.DefinitionId;
}
