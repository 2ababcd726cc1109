using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Monitoring.Notifications;

/// <summary>Finds the problems of runs in the store, and those of clusters in their status.</summary>
internal sealed class ProblemReports(
    Notifier notifier,
    IWorkflowInstances instances,
    ClusterRegistry registry,
    ClusterWatch watch,
    UsersRuns usersRuns,
    HookEnds hooks,
    ApprovalBook approvals,
    TimeProvider clock)
    : IProblemReports
{
    private const string Suspended = "suspended/";
    private const string Failed = "failed/";

    /// <summary>Failures before the first channel was added are old news after this time.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromDays(1);

    public async Task OfRunsAsync(CancellationToken cancellationToken)
    {
        if (notifier.HasChannels)
        {
            List<Notice> current = [.. await SuspendedAsync(cancellationToken), .. await FailedAsync(cancellationToken)];
            await notifier.ReconcileAsync(current, problem => Is(problem, Suspended) || Is(problem, Failed), cancellationToken);
        }

        await hooks.HandOverOrphansAsync(cancellationToken);
    }

    public async Task OfClustersAsync(CancellationToken cancellationToken)
    {
        var statuses = new List<ClusterStatus>();
        foreach (var cluster in await registry.ListAsync(cancellationToken))
        {
            if (await watch.FindAsync(cluster.Name, cancellationToken, isFresh: true) is { } status)
                statuses.Add(status);
        }

        // Any problem of a cluster ends with its teardown.
        var known = statuses.Select(status => status.Cluster).ToHashSet(StringComparer.Ordinal);
        await notifier.ReconcileAsync([.. statuses.SelectMany(ConditionAlerts.Of)], IsOver, cancellationToken);

        bool IsOver(Notice problem) =>
            statuses.Exists(status => ConditionAlerts.Resolves(status, problem.Cause!)) || IsOfGoneCluster(problem, known);
    }

    private static bool Is(Notice problem, string kind) => problem.Cause!.StartsWith(kind, StringComparison.Ordinal);

    /// <summary>A bootstrap can suspend before its cluster is known.</summary>
    private static bool IsOfGoneCluster(Notice problem, HashSet<string> known) =>
        problem.Cluster is { } cluster && !known.Contains(cluster) && !Is(problem, Suspended) && !Is(problem, Failed);

    /// <summary>A user's workflow may have any correlation id, and thousands of them.</summary>
    private static string? ClusterOf(WorkflowInstance run) =>
        ClusterWorkflows.Ids.Contains(run.DefinitionId) || run.Tags.Count > 0 ? RunLine.ClusterOf(run) : null;

    private async Task<Notice> OfRunAsync(
        string kind, WorkflowInstance run, string happened, string message, CancellationToken token)
    {
        var cluster = ClusterOf(run);
        var name = cluster is null ? run.DefinitionId : await usersRuns.WorkflowNameAsync(run, token);
        var subject = cluster is null ? $"A run of '{name}'" : $"The run of '{name}' for cluster '{cluster}'";
        return new($"{subject} {happened}", message) { Cause = $"{kind}{run.DefinitionId}/{cluster}", Cluster = cluster, Run = run.Id };
    }

    /// <summary>One problem for each workflow and cluster, however many of its runs and steps are suspended.</summary>
    private async Task<IEnumerable<Notice>> SuspendedAsync(CancellationToken cancellationToken)
    {
        var incidents = await instances.OpenIncidentsAsync(cancellationToken);
        if (incidents.Count == 0)
            return [];

        var filter = new InstanceFilter { Status = WorkflowStatus.Running, Ascending = true, Take = int.MaxValue };
        var running = (await instances.ListAsync(filter, cancellationToken)).Items.ToDictionary(run => run.Id, StringComparer.Ordinal);
        foreach (var tagged in await instances.ListTaggedAsync(cancellationToken))
            running[tagged.Id] = tagged;

        var suspended =
            from incident in incidents.OrderBy(incident => incident.Timestamp)
            where running.ContainsKey(incident.InstanceId)
            let run = Responsible(running[incident.InstanceId], running)
            // The check of repairs cancels these runs, and reports their worker.
            where !run.Does(Duties.RepairWorkers)
            select (Run: run, Incident: incident);

        var problems = new List<Notice>();
        foreach (var (run, incident) in suspended.DistinctBy(one => KeyOf(one.Run)))
        {
            var message = Describe(incident, run);
            var problem = await OfRunAsync(Suspended, run, "is suspended", message, cancellationToken);
            problems.Add(problem with { Remedies = RunRemedies.DataOf(incident, ClusterOf(run), run.Id) });
        }

        return problems;
    }

    private static (string Workflow, string? Cluster) KeyOf(WorkflowInstance run) =>
        (run.DefinitionId, ClusterOf(run));

    /// <summary>The outermost run for a cluster, so that a schedule's run for all clusters reports each. Otherwise, the root.</summary>
    private static WorkflowInstance Responsible(WorkflowInstance run, Dictionary<string, WorkflowInstance> running)
    {
        List<WorkflowInstance> line = [run];
        while (line[^1] is { IsRoot: false, ParentInstanceId: { } id } && running.TryGetValue(id, out var parent))
            line.Add(parent);
        return line.FindLast(member => ClusterOf(member) is not null) ?? line[^1];
    }

    private static string Describe(Incident incident, WorkflowInstance run)
    {
        var next = IncidentRemedy.Closing([incident], run.Id, hint => $"{hint}");
        return $"""
            Step '{incident.DisplayName}' failed: {incident.Message}
            {RunRemedies.Of([incident], ClusterOf(run))}
            Details: `masterplan runs show {run.Id}`. {next}.
            """;
    }

    /// <summary>A failure lasts until a later run of the same workflow and cluster has succeeded.</summary>
    private async Task<IEnumerable<Notice>> FailedAsync(CancellationToken cancellationToken)
    {
        var failures = new InstanceFilter { RootsOnly = true, SubStatuses = [WorkflowSubStatus.Faulted], OrderBy = InstanceOrder.Finished };
        var since = new TimeFilter(InstanceTime.FinishedAt, TimeComparison.GreaterThan, clock.GetUtcNow() - Recent);
        var recent = (await instances.ListAsync(failures with { Times = [since], Take = 1_000 }, cancellationToken)).Items;
        var reported = (await notifier.ReadAsync(cancellationToken)).Open.Where(problem => Is(problem, Failed)).ToList();
        var earlier = reported.Count == 0
            ? []
            : (await instances.ListAsync(failures with { Ids = reported.ConvertAll(one => one.Run!) }, cancellationToken)).Items;

        // A person's no to a loss ends the run, and leaves nothing to attend to.
        var decided = recent.Count + earlier.Count == 0 ? [] : await approvals.ListAsync(cluster: null, cancellationToken);
        var rejected = decided.Where(one => one is { Decision: Approval.Rejected, Step: not null }).Select(one => one.Run);

        var withTags = new List<WorkflowInstance>();
        foreach (var run in recent.Concat(earlier).ExceptBy(rejected, run => run.Id))
            withTags.Add(await instances.FindAsync(run.Id, cancellationToken) ?? run);

        var problems = new List<Notice>();
        foreach (var run in withTags.DistinctBy(KeyOf))
        {
            var message = $"See what happened with: `masterplan runs show {run.Id}`";
            if (!await HasSucceededSinceAsync(run, cancellationToken))
                problems.Add(await OfRunAsync(Failed, run, "has failed", message, cancellationToken));
        }

        return problems;
    }

    private async Task<bool> HasSucceededSinceAsync(WorkflowInstance failed, CancellationToken cancellationToken)
    {
        var later = new InstanceFilter
        {
            DefinitionId = failed.DefinitionId,
            CorrelationIdOrTag = ClusterOf(failed),
            SubStatuses = [WorkflowSubStatus.Finished],
            Times = [new(InstanceTime.FinishedAt, TimeComparison.GreaterThan, failed.FinishedAt!.Value)],
            Take = 1,
        };
        return (await instances.ListAsync(later, cancellationToken)).TotalCount > 0;
    }
}
