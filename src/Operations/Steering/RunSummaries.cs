using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Composition;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Webhooks;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Steering;

internal sealed class RunSummaries(
    IServiceProvider services,
    IWorkflowInstances instances,
    RunDetails details,
    ClusterRegistry registry,
    DrillReports reports,
    WebhookRuns webhooks,
    DataFolder folder,
    RunClouds clouds)
{
    public async Task<RunSummary> ReadAsync(string id, CancellationToken cancellationToken)
    {
        var run = await instances.GetAsync(id, cancellationToken);
        var detail = await details.ReadAsync(id, cancellationToken);
        var isHalted = !detail.Run.IsOver && (detail.Run.IsPaused || detail.Blocked is not null);
        return new(
            id,
            run.DefinitionId,
            RunLine.ClusterOf(run) ?? "",
            isHalted ? RunLine.Suspended : detail.Run.Status,
            detail.Changes.Count,
            0,
            await ChainAsync(run, cancellationToken),
            [.. detail.Open])
        {
            Cloud = (await clouds.CompleteAsync(detail.Run, cancellationToken)).Cloud,
            Version = run.Does(Duties.ChangeVersion)
                ? (await registry.FindAsync(run.CorrelationId ?? "", cancellationToken))?.Version
                : null,
            FailedCluster = run.Tags.Count > 1 ? (detail.Run with { Clusters = run.Tags }).ClusterOf(detail.Open) : null,
            Blocked = detail.Blocked,
            Missed = detail.Missed,
            Problem = detail.Problem,
            HandledFailure = detail.Run.HandledFailure,
            IsTimedOut = detail.Run.IsTimedOut,
            IsCleaningUp = detail.IsCleaningUp,
            IsIdle = detail.Run.IsIdle,
            Warnings = detail.Warnings,
            Report = Operation.Find(run.DefinitionId) is ReportingOperation reporting
                ? await reporting.ReportAsync(reports, run.CorrelationId ?? "", id, cancellationToken)
                : null,
            Webhook = await webhooks.SettleAsync(id, cancellationToken),
        };
    }

    private async Task<double> ChainAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        // Resolved on use, because a host that only reads has no cloud.
        var waits = services.GetService<CloudEndpoint>() is { } cloud
            ? await RunMarks.WaitsAsync(folder, cloud, run.Id, cancellationToken) : [];
        if (waits.Count == 0 || Operation.Find(run.DefinitionId) is not { } operation)
            return 0;
        var scope = new OperationScope(services, RunInput.Of(run.CorrelationId ?? ""), cancellationToken);
        return Math.Round(await operation.WaitChainAsync(scope, waits), 1);
    }
}
