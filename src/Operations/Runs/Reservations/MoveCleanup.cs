using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>
/// Forgets a run's moved workloads with the run, and notes those whose interruption a person accepts.
/// </summary>
internal sealed class MoveCleanup(IDbContextFactory<ClusterDatabase> databases)
    : IWorkflowCancellationHandler, IActivitySkipHandler
{
    /// <summary>The node must still be drained, and its upgrade is part of the same step.</summary>
    public bool Repeats(ActivityExecutionContext context) =>
        context.Activity is not WaitForWorkloads && AwaitedWorkloads.Of(context) is not null;

    public async Task OnSkippingAsync(ActivityExecutionContext context)
    {
        if (AwaitedWorkloads.Of(context) is not { } awaited)
            return;

        await databases.ChangeDocumentAsync<MovedWorkloads>(
            awaited.Document, moved => (moved ?? new()).Accepting(awaited.Workloads), CancellationToken.None);
        foreach (var workload in awaited.Workloads)
            context.AddExecutionLogEntry("Warning", $"After the skip, this run may interrupt {workload}.");
    }

    public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        OnEndingAsync(instance, cancellationToken);

    public async Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (instance is { IsRoot: false, CorrelationId: null })
            return;

        var folder = MovedWorkloads.FolderOf(instance.Id);
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        if (await RecordQueries.Of(database).Documents(database, folder).AnyAsync(cancellationToken))
            await database.Documents.Where(row => row.Name.StartsWith(folder)).ExecuteDeleteAsync(cancellationToken);
    }
}
