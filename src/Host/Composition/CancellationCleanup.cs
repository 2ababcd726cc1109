using Masterplan.Activities.Drills;
using Masterplan.Host.Clusters.Operations;

namespace Masterplan.Host.Composition;

/// <summary>Releases the locks and cordons of a run when it ends.</summary>
internal sealed class CancellationCleanup(IServiceProvider services, DisruptionLock locks) : IWorkflowCancellationHandler
{
    /// <summary>Resolved on use, because it needs node connections, which a host without a cloud does not have.</summary>
    private RunCleanup Cleanup => services.GetRequiredService<RunCleanup>();

    /// <summary>Child runs share the locks of their parent, except those that a schedule dispatched for a cluster.</summary>
    private static bool MayHoldLocks(WorkflowInstance instance) =>
        instance.ParentInstanceId is null || (instance.CorrelationId is not null && RunConflicts.Workflows.Contains(instance.DefinitionId));

    public async Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (!MayHoldLocks(instance))
            return;
        await services.GetRequiredService<CopyPlaces>().CleanAsync(instance.Id, cancellationToken);
        await Cleanup.CleanAsync(instance.Id, cancellationToken);
    }

    public async Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (MayHoldLocks(instance) && await locks.IsHeldByAsync(instance.Id, cancellationToken))
            await Cleanup.CleanAsync(instance.Id, cancellationToken);
        if (instance is { ParentInstanceId: null, CorrelationId: not null })
            Operation.Find(instance.DefinitionId)?.OnEnded(ScopeOf(instance, cancellationToken));
    }

    public async Task<string?> MissedAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (instance.ParentInstanceId is not null || Operation.Find(instance.DefinitionId) is not { } operation)
            return null;
        var scope = ScopeOf(instance, cancellationToken);
        return await scope.FindAsync() is null ? null : await operation.MissedAsync(scope);
    }

    private OperationScope ScopeOf(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        var input = RunInput.Of(instance);
        input.Values[RunInput.ClusterName] = instance.CorrelationId ?? "";
        return new(services, input, cancellationToken) { Run = instance.Id };
    }
}
