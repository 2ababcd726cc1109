using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Composition;

/// <summary>Lets an operation judge its run, which succeeds only if it has reached its goal.</summary>
internal sealed class RunGoals(IServiceProvider services, ApplyParts parts) : IWorkflowCancellationHandler
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>One lost answer must not fail a run.</summary>
    private static readonly TimeSpan ForUnknowns = 2 * Pause;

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

        var goals = operation.GoalsOf(scope).ToLookup(goal => goal.IsLive);
        var recorded = await FirstMissedAsync(goals[false], scope);
        var live = await scope.FindPlanAsync() is null ? null : await FirstMissedAsync(goals[true], scope);
        if (live is null)
            return recorded;

        // A person who skips a step accepts that its work stays undone.
        var tree = await RunDetail.ReadTreeAsync(scope.Get<IRunHistory>(), instance.Id, cancellationToken);
        if (tree.Incidents.All(incident => incident.Resolution != "Skipped"))
            return recorded is null ? live : $"{recorded}, and {live}";

        warn($"A step was skipped, and {live}.");
        return recorded;
    }

    private async Task<string?> FirstMissedAsync(IEnumerable<Goal> goals, OperationScope scope)
    {
        for (var left = ForUnknowns; ; left -= Pause)
        {
            var conditions = new List<Condition>();
            foreach (var goal in goals)
                conditions.Add(await goal.ReadAsync(scope));

            var expectation = Expectation.Of(conditions, baseline: null, new(TimeSpan.Zero, left));
            if (!expectation.Waits)
                return expectation.Faults.Concat(expectation.Lasting).FirstOrDefault()?.Cause;

            var tempo = services.GetService<Tempo>() ?? new();
            await Task.Delay(tempo.ToReal(Pause), scope.Get<TimeProvider>(), scope.CancellationToken);
        }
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
