namespace Masterplan.Host.Composition;

/// <summary>Releases the locks and cordons of a run when it ends.</summary>
internal sealed class CancellationCleanup(IServiceProvider services, DisruptionLock locks, DataFolder folder) : IWorkflowCancellationHandler
{
    /// <summary>Resolved on use, because it needs node connections, which a host without a cloud does not have.</summary>
    private RunCleanup Cleanup => services.GetRequiredService<RunCleanup>();

    /// <summary>Child runs share the locks of their parent, except those that a schedule dispatched for a cluster.</summary>
    private static bool MayHoldLocks(WorkflowInstance instance) =>
        instance.ParentInstanceId is null || (instance.CorrelationId is not null && RunConflicts.Workflows.Contains(instance.DefinitionId));

    public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        MayHoldLocks(instance) ? Cleanup.CleanAsync(instance.Id, cancellationToken) : Task.CompletedTask;

    public async Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (MayHoldLocks(instance) && await locks.IsHeldByAsync(instance.Id, cancellationToken))
            await Cleanup.CleanAsync(instance.Id, cancellationToken);
        if (instance is { ParentInstanceId: null, DefinitionId: "cluster-teardown", CorrelationId: { } cluster }
            && File.Exists(folder.KubeconfigOf(cluster)))
            File.Delete(folder.KubeconfigOf(cluster));
    }

    public async Task<string?> MissedAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (instance.ParentInstanceId is not null
            || instance.DefinitionId is not ("cluster-teardown" or "cluster-upgrade" or "worker-add" or "worker-remove"))
            return null;
        var (registry, cluster, input) = (services.GetRequiredService<ClusterRegistry>(), instance.CorrelationId ?? "",
            RunInput.Of(instance));
        if (await registry.FindAsync(cluster, cancellationToken) is not { } known)
            return null;
        return instance.DefinitionId switch
        {
            "cluster-teardown" => $"cluster '{cluster}' is still known",
            "cluster-upgrade" => known.Version == input.Text("Version") ? null
                : $"cluster '{cluster}' still has Kubernetes {known.Version}",
            "worker-remove" when WorkerRemoval.Names(input.Text("Nodes")) is { Length: > 0 } names =>
                (await registry.PlanAsync(cluster, cancellationToken)).Workers.FirstOrDefault(node => names.Contains(node.Name)) is { } left
                    ? $"cluster '{cluster}' still has {left.Name}" : null,
            _ => (await registry.PlanAsync(cluster, cancellationToken)).WorkersOf(input.Text("Pool")).Count is var workers
                && workers == input.Number("Workers") ? null : $"cluster '{cluster}' has {workers} workers",
        };
    }
}
