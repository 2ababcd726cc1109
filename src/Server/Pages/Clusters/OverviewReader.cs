using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Schedules;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Server.Pages.Parts;
using Masterplan.Server.Pages.Runs;
using Masterplan.Server.Pages.Schedules;

namespace Masterplan.Server.Pages.Clusters;

internal sealed record OverviewView(IReadOnlyList<OverviewRow> Clusters, IReadOnlyList<Finding> Findings,
    IReadOnlyList<string> WorkflowUpdates, IReadOnlyList<NamedRun> Recent, DateTimeOffset Now);

/// <summary>The run is the active one, else the latest.</summary>
internal sealed record OverviewRow(ClusterStatus Cluster, NamedRun? Run);

internal sealed class OverviewReader(ClusterWatch watch, IWorkflowInstances instances, ShippedWorkflows shipped, NamedRuns names,
    ScheduleBoard schedules, RunsWithWork work, DismissedRuns dismissed, Rejections rejections, TimeProvider clock)
{
    private const int RecentRuns = 6;

    public LivePage Page() => new(ReadAsync, LivePage.ChangesARun);

    private async Task<View?> ReadAsync(CancellationToken cancellationToken)
    {
        var rows = new List<OverviewRow>();
        foreach (var cluster in await watch.AllAsync(cancellationToken))
            rows.Add(new(cluster, await RunOfAsync(cluster, cancellationToken)));
        var findings = await SuspendedAsync(rows, cancellationToken);
        findings.AddRange(rows.SelectMany(row => HealthView.Findings(row.Cluster)));
        findings.AddRange(rows.Select(Stopped).OfType<Finding>());
        foreach (var row in rows)
            findings = await rejections.MergeAsync(row.Cluster, findings, cancellationToken);

        var paused = (await schedules.ListAsync(cancellationToken)).Where(line => line is { ServesAll: true, IsPaused: true });
        findings.AddRange(paused.Select(Paused));
        var recent = await RecentAsync(cancellationToken);
        return View.Of<OverviewPage>(new OverviewView(rows, findings, await shipped.OfferedAsync(), recent, clock.GetUtcNow()));
    }

    private async Task<IReadOnlyList<NamedRun>> RecentAsync(CancellationToken cancellationToken)
    {
        var filter = new InstanceFilter
        {
            RootsOnly = true,
            Idle = new(IsIdle: false, RunLine.MayIdle),
            ExceptDefinitionId = WorkflowIds.Webhook,
        };
        var recent = new List<NamedRun>();
        foreach (var run in (await instances.ListAsync(filter, cancellationToken)).Items)
        {
            if (recent.Count < RecentRuns && await work.IncludesAsync(run, cancellationToken))
                recent.Add(await names.NameAsync(run, cancellationToken));
        }

        return recent;
    }

    private async Task<NamedRun?> RunOfAsync(ClusterStatus cluster, CancellationToken cancellationToken)
    {
        if (cluster.Runs.Count > 0)
            return await names.NameAsync(cluster.Run ?? cluster.Runs[0], cancellationToken);
        var filter = new InstanceFilter { CorrelationIdOrTag = cluster.Cluster, RootsOnly = true, IsSkipped = false, Take = 1 };
        var latest = await instances.ListAsync(filter, cancellationToken);
        return latest.Items is [var run] ? await names.NameAsync(run, cancellationToken) : null;
    }

    private Finding? Stopped(OverviewRow row) => row.Run switch
    {
        { Status.Text: "failed" } run when !dismissed.HasAny(row.Cluster.Cluster, run.Id) =>
            About(run, Status.Bad("The last run failed"), run.Workflow),
        { Status.Text: "paused" } run => About(run, Status.Warn("A run is paused"), run.Workflow),
        _ => null,
    };

    private static Finding Paused(ScheduleLine schedule) =>
        new(Status.Warn($"The schedule '{schedule.Title}' is paused"), null, "It does not run for any cluster until it is resumed.")
        {
            Link = ("Open schedules", SchedulePages.Path),
        };

    /// <summary>A schedule starts one run for each cluster. Those are reported, and not the schedule's run above them.</summary>
    private async Task<List<Finding>> SuspendedAsync(List<OverviewRow> rows, CancellationToken cancellationToken)
    {
        var findings = new List<Finding>();
        var left = (await instances.OpenIncidentsAsync(cancellationToken)).ToDictionary(incident => incident.Id, StringComparer.Ordinal);
        foreach (var run in rows.SelectMany(row => row.Cluster.Runs).Where(run => run.Incidents > 0))
        {
            var incidents = await instances.IncidentsAsync(run.Id, cancellationToken: cancellationToken);
            if (incidents.Where(incident => left.Remove(incident.Id)).ToList() is [var first, ..])
                findings.Add(Suspended(await names.NameAsync(run, cancellationToken), first));
        }

        foreach (var incident in left.Values.DistinctBy(incident => incident.RootInstanceId))
        {
            if (await instances.FindAsync(incident.RootInstanceId, cancellationToken) is { FinishedAt: null } run)
                findings.Add(Suspended(await names.NameAsync(RunLine.Of(run, incidents: 1), cancellationToken), incident));
        }

        return findings;
    }

    private static Finding Suspended(NamedRun run, Incident incident) =>
        About(run, Status.Bad($"{run.Workflow} is suspended at '{incident.DisplayName}'"), incident.Message);

    private static Finding About(NamedRun run, Status title, string detail) =>
        new(title, run.Cluster, detail) { Link = ("Open run", run.Path), Run = run.Id };
}
