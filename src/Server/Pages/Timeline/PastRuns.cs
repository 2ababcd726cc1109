using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Masterplan.Server.Pages.Runs;

namespace Masterplan.Server.Pages.Timeline;

/// <summary>Finds the runs that have worked since some time. A schedule's run for all clusters appears as its run for each.</summary>
internal sealed class PastRuns(IWorkflowInstances instances, NamedRuns names, RunOrigins starters, RunsWithWork work)
{
    /// <summary>For the successes, and again for the other runs, so that no number of successes hides a failure.</summary>
    public const int MostRead = 500;

    public async Task<(List<TimelineEvent> Events, bool IsComplete)> ReadAsync(DateTimeOffset since, CancellationToken cancellationToken)
    {
        var listed = RunLine.Listed(new() { RootDefinitionIds = ClusterWorkflows.Ids, Take = MostRead });
        var ended = listed with { Times = [new(InstanceTime.FinishedAt, TimeComparison.GreaterThanOrEqual, since)] };
        InstanceFilter[] filters =
        [
            listed with { Status = WorkflowStatus.Running },
            ended with { SubStatuses = [WorkflowSubStatus.Faulted, WorkflowSubStatus.Cancelled] },
            ended with { SubStatuses = [WorkflowSubStatus.Finished], Idle = new(IsIdle: false, RunLine.MayIdle) },
        ];

        var (found, isComplete) = (new List<WorkflowInstance>(), true);
        foreach (var filter in filters)
        {
            var page = await instances.ListAsync(filter, cancellationToken);
            found.AddRange(page.Items);
            isComplete &= page.TotalCount <= MostRead;
        }

        var shown = new List<WorkflowInstance>();
        foreach (var run in found.DistinctBy(run => run.Id))
        {
            if (!IsQuietSchedule(run) && !ClusterWorkflows.IsPart(run, found) && await work.IncludesAsync(run, cancellationToken))
                shown.Add(run);
        }

        var origins = await starters.FindAsync(shown, cancellationToken);
        var events = new List<TimelineEvent>();
        foreach (var run in shown)
            events.Add(EventOf(await names.NameAsync(run, cancellationToken), origins[run.Id]));

        return (events, isComplete);
    }

    private static bool IsQuietSchedule(WorkflowInstance run) =>
        run is { CorrelationId: null, IncidentCount: 0, SubStatus: not (WorkflowSubStatus.Faulted or WorkflowSubStatus.Cancelled) }
        && RunLine.ServesAll(run.DefinitionId);

    private static TimelineEvent EventOf(NamedRun run, RunOrigin origin) =>
        new(EventKind.Run, run.ShownCluster, run.Workflow, run.StartedAt)
        {
            Until = run.FinishedAt ?? DateTimeOffset.MaxValue,
            Path = run.Path,
            Remark = origin.Who is null ? null : $"by {origin.Who}",
            Run = run,
        };
}
