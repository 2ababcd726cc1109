using Masterplan.Activities.Claims;
using Masterplan.Activities.Drills;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Lifecycle;
using Masterplan.Activities.Records;
using Masterplan.Host.Clusters.Apply;
using Masterplan.Host.Clusters.Claims;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Host.Clusters.Steering;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Composition;

/// <summary>Releases the locks and cordons of a run when it ends.</summary>
internal sealed class CancellationCleanup(IServiceProvider services, DisruptionLock locks) : IWorkflowCancellationHandler
{
    /// <summary>Resolved on use, because it needs node connections, which a host without a cloud does not have.</summary>
    private RunCleanup Cleanup => services.GetRequiredService<RunCleanup>();

    /// <summary>Child runs share the locks of their parent, except those that a schedule dispatched for a cluster.</summary>
    private static bool MayHoldLocks(WorkflowInstance instance) =>
        instance.ParentInstanceId is null || (instance.CorrelationId is not null && ClusterWorkflows.Ids.Contains(instance.DefinitionId));

    private DrainLeftovers Leftovers => services.GetRequiredService<DrainLeftovers>();

    public async Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (!MayHoldLocks(instance))
        {
            await UndoChildAsync(instance, cancellationToken);
            return;
        }

        try
        {
            await services.GetRequiredService<CopyPlaces>().CleanAsync(instance.Id, cancellationToken);
            await Cleanup.CleanAsync(instance.Id, cancellationToken);
        }
        finally
        {
            await UndoDrainsAsync(instance, cancellationToken);
        }
    }

    public async Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (MayHoldLocks(instance) && await locks.IsHeldByAsync(instance.Id, cancellationToken))
            await Cleanup.CleanAsync(instance.Id, cancellationToken);
        if (MayHoldLocks(instance))
            await UndoDrainsAsync(instance, cancellationToken);
        if (instance.CorrelationId is { } cluster && ClusterWorkflows.Ids.Contains(instance.DefinitionId))
            await services.GetRequiredService<UnclaimedChanges>().UndoAsync(instance, cluster, cancellationToken);
        if (instance is { ParentInstanceId: null, CorrelationId: not null })
            Operation.Find(instance.DefinitionId)?.OnEnded(ScopeOf(instance, cancellationToken));
    }

    public async Task<string?> MissedAsync(WorkflowInstance instance, Action<string> warn, CancellationToken cancellationToken)
    {
        var isAskedFor = instance.ParentInstanceId is null
            || await services.GetRequiredService<ApplyParts>().IsPartAsync(instance, cancellationToken);
        if (!isAskedFor || Operation.Find(instance.DefinitionId) is not { } operation)
            return null;
        var scope = ScopeOf(instance, cancellationToken);
        if (await scope.FindAsync() is null)
            return null;

        return await operation.MissedAsync(scope) ?? await MissedLiveAsync(instance, operation, scope, warn);
    }

    /// <summary>A person who skips a step accepts that its work stays undone.</summary>
    private static async Task<string?> MissedLiveAsync(
        WorkflowInstance instance, Operation operation, OperationScope scope, Action<string> warn)
    {
        if (await scope.FindPlanAsync() is not { } plan || operation.GoalOf(scope, plan) is not { } goal)
            return null;

        var conditions = await new LiveGoalCheck(scope, plan).CheckAsync(goal);
        if (conditions.FirstOrDefault(condition => condition.IsUnknown) is { } unread)
            warn($"The goal of this run could not be checked. {unread.Cause} `masterplan status {plan.Name}` looks again.");
        if (conditions.FirstOrDefault(condition => condition.IsFalse) is not { Cause: var missed })
            return null;

        var tree = await RunDetail.ReadTreeAsync(scope.Get<IRunHistory>(), instance.Id, scope.CancellationToken);
        var hasSkippedStep = tree.Incidents.Any(incident => incident.Resolution == "Skipped");
        return hasSkippedStep ? null : missed;
    }

    /// <summary>An ending run cannot wait for pods and instances, so a run of its own removes what is left.</summary>
    private async Task UndoDrainsAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        var instances = services.GetRequiredService<IWorkflowInstances>();
        if (UsersRuns.Includes(instance))
            instance = await instances.GetAsync(instance.Id, cancellationToken);

        foreach (var cluster in instance.Tags.Append(instance.CorrelationId).OfType<string>().Distinct())
            await UndoDrainsAsync(instance, cluster, cancellationToken);
    }

    private async Task UndoDrainsAsync(
        WorkflowInstance instance, string cluster, CancellationToken cancellationToken)
    {
        var id = Operation.Of<DrainCleanupOperation>().Id;
        var isUndone = await Leftovers.TryUndoAsync(cluster, instance.Id, cancellationToken);
        var mayHaveCancelledCleanup = ClusterWorkflows.FootprintOf(instance.DefinitionId).Takes != Parts.None;
        if (isUndone && !(mayHaveCancelledCleanup && await Leftovers.HasSparesAsync(cluster, cancellationToken)))
            return;
        await services.GetRequiredService<IWorkflowRuntime>().StartAsync(new(id)
        {
            Input = { [RunInput.ClusterName] = cluster }, CorrelationId = cluster, Name = $"{id} {cluster}",
            IdempotencyKey = $"{id} {cluster} after {instance.Id}",
        }, cancellationToken);
    }

    /// <summary>
    /// A child is cancelled beside its parent, so its last attempt may add a cordon, replica or lock after the parent's cleanup.
    /// </summary>
    private async Task UndoChildAsync(WorkflowInstance child, CancellationToken cancellationToken)
    {
        var input = (await services.GetRequiredService<IWorkflowInstances>().GetAsync(child.Id, cancellationToken)).Input;
        if (!input.TryGetValue("Node", out var node) || !input.TryGetValue(RunInput.ClusterName, out var cluster))
            return;

        var name = NodeNames.InFull($"{cluster}", $"{node}");
        await Leftovers.UndoDrainAsync($"{cluster}", name, cancellationToken);
        if (!input.TryGetValue("Run", out var run))
            return;

        await Leftovers.UncordonAsync($"{cluster}", $"{run}", name, cancellationToken);
        await Cleanup.ReleaseRebootLockAsync($"{cluster}", $"{run}", cancellationToken);
    }

    private OperationScope ScopeOf(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        var input = RunInput.Of(instance);
        input.Values[RunInput.ClusterName] = instance.CorrelationId ?? "";
        return new(services, input, cancellationToken) { Run = instance.Id, Began = instance.CreatedAt };
    }
}
