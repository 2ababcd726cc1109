using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health;
using Masterplan.Activities.Safeguards.Gates;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>Ends a run's baselines with the run, and adds the problems to them that a person accepts.</summary>
internal sealed class GateCleanup(IServiceProvider services, IDbContextFactory<ClusterDatabase> databases, ClusterRegistry registry)
    : IWorkflowCancellationHandler, IActivitySkipHandler
{
    /// <summary>Otherwise, a failing check would stop the gate of each further node.</summary>
    public async Task OnSkippingAsync(ActivityExecutionContext context)
    {
        if (context.Activity is not PassGate)
            return;

        var (run, accepted) = (CallingRun.Of(context), GateState.Of(context).Problems);
        foreach (var baseline in await ListAsync(run, CancellationToken.None))
        {
            var scope = await ScopeAsync(run, baseline, CancellationToken.None);
            await Baseline.AcceptAsync(scope, accepted);
        }
    }

    public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        OnEndingAsync(instance, cancellationToken);

    public async Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (instance is { IsRoot: false, CorrelationId: null })
            return;

        foreach (var baseline in await ListAsync(instance.Id, cancellationToken))
        {
            // The end of an operation removes all of its cordons. A user's run keeps those that it has set itself.
            if (baseline.Cordoned.Count > 0 && !ClusterWorkflows.Ids.Contains(instance.DefinitionId))
                await CutOffWorkers.ReleaseAsync(await ScopeAsync(instance.Id, baseline, cancellationToken), baseline.Cordoned);

            var name = Baseline.DocumentOf(instance.Id, baseline.Cluster);
            await using var database = await databases.CreateDbContextAsync(cancellationToken);
            await database.Database.ExecuteSqlAsync($"DELETE FROM Documents WHERE Name = {name}", cancellationToken);
        }
    }

    private Task<List<Baseline>> ListAsync(string run, CancellationToken cancellationToken) =>
        databases.ListDocumentsAsync<Baseline>(Baseline.DocumentOf(run), cancellationToken);

    private async Task<ClusterScope> ScopeAsync(string run, Baseline baseline, CancellationToken cancellationToken) =>
        new(services, run, await registry.PlanAsync(baseline.Cluster, cancellationToken), cancellationToken);
}
