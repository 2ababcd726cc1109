using Elsa.Common;
using Elsa.Common.RecurringTasks;
using Elsa.Mediator.Contracts;
using Elsa.Workflows.Management;
using Elsa.Workflows.Management.Filters;
using Elsa.Workflows.Runtime.Notifications;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Migrations;
using Masterplan.Activities.Safeguards.Cleanup;
using Masterplan.Activities.Safeguards.Reservations;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Composition.ElsaServer;

/// <summary>Must run before any workflow.</summary>
[Order(-100)]
internal sealed class ClusterTables(IDbContextFactory<ClusterDatabase> databases) : IStartupTask
{
    public async Task ExecuteAsync(CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        ClusterFile.Migrate(database.Database.GetDbConnection().DataSource);
    }
}

internal sealed class ElsaRuns(IServiceScopeFactory scopes) : IClusterRuns
{
    public async Task<bool> IsAnyUnderWayAsync(string cluster, CancellationToken cancellationToken)
    {
        await using var scope = scopes.CreateAsyncScope();
        var filter = new WorkflowInstanceFilter { CorrelationId = cluster, WorkflowStatus = WorkflowStatus.Running };
        return await scope.ServiceProvider.GetRequiredService<IWorkflowInstanceStore>().CountAsync(filter, cancellationToken) > 0;
    }

    async Task<Duties> IClusterRuns.DutiesOfAsync(string run, CancellationToken cancellationToken)
    {
        await using var scope = scopes.CreateAsyncScope();
        var store = scope.ServiceProvider.GetRequiredService<IWorkflowInstanceStore>();
        var found = await store.SummarizeManyAsync(new WorkflowInstanceFilter { Id = run }, cancellationToken);
        return found.FirstOrDefault()?.DefinitionId switch
        {
            WorkflowIds.WorkerRemove => Duties.RemoveWorkers,
            WorkflowIds.MasterRemove => Duties.RemoveMasters,
            _ => Duties.None,
        };
    }
}

internal sealed class CancelledRuns(RunCleanup cleanup, ClusterRegistry registry, DrainLeftovers leftovers)
    : INotificationHandler<WorkflowCancelled>
{
    public async Task HandleAsync(WorkflowCancelled notification, CancellationToken cancellationToken)
    {
        foreach (var cluster in await registry.ListAsync(cancellationToken))
            await leftovers.TryUndoAsync(cluster.Name, notification.WorkflowInstanceId, cancellationToken);
        await cleanup.CleanAsync(notification.WorkflowInstanceId, cancellationToken);
    }
}
