using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>A suspended apply that a request replaces, and the part in which it has stopped.</summary>
internal sealed record SuspendedApply(string Run, WorkflowInstance? Part)
{
    public IReadOnlyList<string> Runs => Part is null ? [Run] : [Part.Id, Run];

    /// <summary>A person has paused a run on purpose, so no pipeline replaces it.</summary>
    public static async Task<SuspendedApply?> FindAsync(OperationScope scope)
    {
        var (instances, token) = (scope.Get<IWorkflowInstances>(), scope.CancellationToken);
        var active = await scope.Get<ActiveRuns>().ListAsync(scope.Cluster, token);
        if (active.FirstOrDefault(run => run.Does(Duties.ApplySpec)) is not { IsPaused: false } apply)
            return null;
        if (await instances.IncidentsAsync(apply.Id, cancellationToken: token) is [])
            return null;

        // Between two parts, the same spec may come with a new consent.
        var part = active.FirstOrDefault(run => ClusterWorkflows.IsPart(run, active));
        var asked = RunInput.Of(await instances.GetAsync(apply.Id, token));
        if (part is not null && Operation.Of<ApplyOperation>().AsksForSame(scope, asked))
            return null;

        return new(apply.Id, part);
    }

    /// <summary>
    /// Null at a safe point. A bootstrap completes any half-done bootstrap or removal of workers.
    /// Mixed versions and half-removed masters need their own operation.
    /// </summary>
    public async Task<string?> ObstacleAsync(OperationScope scope, IEnumerable<ApplyStep> steps)
    {
        if (Part is null || !Part.Does(Duties.ChangeVersion | Duties.RemoveMasters))
            return null;
        if (steps.Any(step => step.Operation.Id == Part.DefinitionId))
            return null;
        if (await scope.Get<ChangeLog>().CountAsync(Part.Id, scope.CancellationToken) == 0)
            return null;

        return $"Run {Run} applies another spec, and is suspended in the middle of '{Part.DefinitionId}'. "
            + $"This spec would not complete that. `masterplan status {scope.Cluster}` lists the remedies.";
    }

    /// <summary>Returns when its locks and cordons are released.</summary>
    public async Task CancelAsync(OperationScope scope)
    {
        var (runtime, token) = (scope.Get<IWorkflowRuntime>(), scope.CancellationToken);
        var children = await scope.Get<IWorkflowInstances>().DescendantsAsync(Run, token);
        await runtime.CancelAsync(Run, token);
        foreach (var child in children.Where(child => child.FinishedAt is null))
            await runtime.WaitAsync(child.Id, token);

        await runtime.WaitAsync(Run, token);
    }
}
