using Masterplan.Host.Clusters.Apply;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Host.Clusters.Steering;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Composition;

/// <summary>Lets an operation judge its run, which succeeds only if it has reached its goal.</summary>
internal sealed class RunGoals(IServiceProvider services, ApplyParts parts) : IWorkflowCancellationHandler
{
    public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (instance is { IsRoot: true, CorrelationId: not null })
            Operation.Find(instance.DefinitionId)?.OnEnded(ScopeOf(instance, cancellationToken));

        return Task.CompletedTask;
    }

    public async Task<string?> MissedAsync(
        WorkflowInstance instance, Action<string> warn, CancellationToken cancellationToken)
    {
        if (Operation.Find(instance.DefinitionId) is not { } operation || !await IsAskedForAsync(instance, operation, cancellationToken))
            return null;
        var scope = ScopeOf(instance, cancellationToken);
        if (await scope.FindAsync() is null)
            return null;

        var recorded = await operation.MissedAsync(scope);
        var live = await MissedLiveAsync(instance, operation, scope, warn);
        return recorded is null || live is null ? recorded ?? live : $"{recorded}, and {live}";
    }

    /// <summary>A person who skips a step accepts that its work stays undone.</summary>
    private static async Task<string?> MissedLiveAsync(
        WorkflowInstance instance, Operation operation, OperationScope scope, Action<string> warn)
    {
        if (await scope.FindPlanAsync() is not { } plan || operation.GoalOf(scope, plan) is not { } goal)
            return null;

        var conditions = await new LiveGoalCheck(scope, plan).CheckAsync(goal);
        var missed = conditions.FirstOrDefault(condition => condition.IsFalse)?.Cause;
        if (conditions.FirstOrDefault(condition => condition.IsUnknown) is { } unread)
            missed ??= $"its goal could not be checked. {unread.Cause?.TrimEnd('.')}";
        if (missed is null)
            return null;

        var tree = await RunDetail.ReadTreeAsync(scope.Get<IRunHistory>(), instance.Id, scope.CancellationToken);
        var hasSkippedStep = tree.Incidents.Any(incident => incident.Resolution == "Skipped");
        if (!hasSkippedStep)
            return missed;

        warn($"A step was skipped, and {missed}.");
        return null;
    }

    /// <summary>A run for all clusters calls its own workflow for each, and continues after a failed check.</summary>
    private async Task<bool> IsAskedForAsync(WorkflowInstance instance, Operation operation, CancellationToken cancellationToken)
    {
        if (instance.IsRoot)
            return true;
        if (!operation.IsCheck)
            return await parts.IsPartAsync(instance, cancellationToken);

        var caller = await services.GetRequiredService<IWorkflowInstances>().FindAsync(instance.ParentInstanceId!, cancellationToken);
        return caller?.DefinitionId != instance.DefinitionId;
    }

    private OperationScope ScopeOf(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        var input = RunInput.Of(instance);
        if (instance.IsRoot || instance.CorrelationId is not null)
            input.Values[RunInput.ClusterName] = instance.CorrelationId ?? "";
        return new(services, input, cancellationToken) { Run = instance.Id, Began = instance.CreatedAt };
    }
}
