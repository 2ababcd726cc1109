using Masterplan.Activities.Notifications;

namespace Masterplan.Host.Clusters.Notifications;

/// <summary>Finds the problems of runs in the store, and those of clusters in their status.</summary>
internal sealed class ProblemReports(
    Notifier notifier, IWorkflowInstances instances, ClusterRegistry registry, ClusterStatusReader reader, TimeProvider clock)
    : IProblemReports
{
    private const string Suspended = "suspended/";
    private const string Failed = "failed/";
    private const string Care = "cluster/";
    private const string Found = "found/";

    /// <summary>Renewals begin 30 days before the end, so a certificate that gets this far is not being renewed.</summary>
    private const int CertificateDays = 21;

    /// <summary>Failures before the first channel was added are old news after this time.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromDays(1);

    public async Task OfRunsAsync(CancellationToken cancellationToken)
    {
        List<Notice> current = [.. await SuspendedAsync(cancellationToken), .. await FailedAsync(cancellationToken)];
        await notifier.ReconcileAsync(current, problem => Is(problem, Suspended) || Is(problem, Failed), cancellationToken);
    }

    public async Task OfClustersAsync(CancellationToken cancellationToken)
    {
        var clusters = await registry.ListAsync(cancellationToken);
        var current = new List<Notice>();
        var changing = new List<string>();
        foreach (var cluster in clusters)
        {
            var status = await ReadAsync(cluster, cancellationToken);
            current.AddRange(Problems(status));
            current.AddRange(Findings(status));
            if (status.Health == HealthVerdict.Changing)
                changing.Add(cluster.Name);
        }

        // Any problem of a cluster ends with its teardown.
        var known = clusters.Select(cluster => cluster.Name).ToHashSet(StringComparer.Ordinal);
        await notifier.ReconcileAsync(current, WasChecked, cancellationToken);

        bool WasChecked(Notice problem) =>
            Is(problem, Care) || (Is(problem, Found) && !changing.Contains(problem.Cluster!)) || IsOfGoneCluster(problem, known);
    }

    private static IEnumerable<Notice> Findings(ClusterStatus status) =>
        from finding in status.Findings
        where !finding.IsOfFailedNode
        where finding.IsIndependentOfRuns || status.Health != HealthVerdict.Changing
        select new Notice($"{finding.Title} in cluster '{status.Cluster}'", finding.Text)
        {
            Cause = $"{Found}{status.Cluster}/{finding.Key}", Cluster = status.Cluster, Remedies = finding.Remedies,
        };

    private static bool Is(Notice problem, string kind) => problem.Cause!.StartsWith(kind, StringComparison.Ordinal);

    /// <summary>A bootstrap can suspend before its cluster is known.</summary>
    private static bool IsOfGoneCluster(Notice problem, HashSet<string> known) =>
        problem.Cluster is { } cluster && !known.Contains(cluster) && !Is(problem, Suspended) && !Is(problem, Failed);

    public static IEnumerable<Notice> Problems(ClusterStatus status)
    {
        var name = status.Cluster;
        if (status.Problem is { } problem)
            yield return Of("broken", $"The records of cluster '{name}' cannot be read", problem);
        if (status.Backup.IsLate)
        {
            yield return Of("backup", $"The backup of cluster '{name}' is overdue",
                $"Backups: {status.Backup.Describe()}. `masterplan backup {name}` takes one, or shows why it cannot.", $"backup {name}");
        }

        if (status.Backup.DescribeCopyFailure() is { } failure)
            yield return Of("bucket", $"Backups of cluster '{name}' do not reach their bucket", failure);
        if (status.CertificateDays is { } days and < CertificateDays)
            yield return Of("certificates", $"Certificates of cluster '{name}' expire soon", CertificateLife.Advise(name, days),
                $"certificates {name} --renew");

        Notice Of(string kind, string subject, string message, string? command = null) => new(subject, message)
        {
            Cause = $"{Care}{name}/{kind}", Cluster = name, Remedies = command is null ? [] : [Remedy.Run(Remedy.Always, command)],
        };
    }

    /// <summary>A user's workflow may have any correlation id, and thousands of them.</summary>
    private static string? ClusterOf(WorkflowInstance run) => ClusterWorkflows.Ids.Contains(run.DefinitionId) ? run.CorrelationId : null;

    private static Notice OfRun(string kind, WorkflowInstance run, string happened, string message)
    {
        var cluster = ClusterOf(run);
        var subject = cluster is null ? $"A run of '{run.DefinitionId}'" : $"The run of '{run.DefinitionId}' for cluster '{cluster}'";
        return new($"{subject} {happened}", message) { Cause = $"{kind}{run.DefinitionId}/{cluster}", Cluster = cluster, Run = run.Id };
    }

    private async Task<ClusterStatus> ReadAsync(ClusterRow cluster, CancellationToken cancellationToken)
    {
        try
        {
            var look = await reader.LookAsync(cluster.Name, isFresh: true, cancellationToken);
            return await reader.ReadAsync(cluster.Name, look, cancellationToken);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            return await reader.ReadBrokenAsync(cluster, exception, cancellationToken);
        }
    }

    /// <summary>One problem for each workflow and cluster, however many of its runs and steps are suspended.</summary>
    private async Task<IEnumerable<Notice>> SuspendedAsync(CancellationToken cancellationToken)
    {
        var incidents = await instances.OpenIncidentsAsync(cancellationToken);
        if (incidents.Count == 0)
            return [];

        var filter = new InstanceFilter { Status = WorkflowStatus.Running, Ascending = true, Take = int.MaxValue };
        var running = (await instances.ListAsync(filter, cancellationToken)).Items.ToDictionary(run => run.Id, StringComparer.Ordinal);
        var problems =
            from incident in incidents.OrderBy(incident => incident.Timestamp)
            where running.ContainsKey(incident.InstanceId)
            let run = Responsible(running[incident.InstanceId], running)
            // The check of repairs cancels these runs, and reports their worker.
            where run.DefinitionId != WorkflowIds.WorkerRepair
            let remedies = IncidentRemedy.DataOf(incident, ClusterOf(run), run.Id)
            select OfRun(Suspended, run, "is suspended", Describe(incident, run)) with { Remedies = remedies };
        return problems.DistinctBy(problem => problem.Cause);
    }

    /// <summary>The outermost run for a cluster, so that a schedule's run for all clusters reports each. Otherwise, the root.</summary>
    private static WorkflowInstance Responsible(WorkflowInstance run, Dictionary<string, WorkflowInstance> running)
    {
        List<WorkflowInstance> line = [run];
        while (line[^1].ParentInstanceId is { } id && running.TryGetValue(id, out var parent))
            line.Add(parent);
        return line.FindLast(member => ClusterOf(member) is not null) ?? line[^1];
    }

    private static string Describe(Incident incident, WorkflowInstance run)
    {
        var next = IncidentRemedy.NeedsCancel([incident])
            ? $"To cancel it: `masterplan runs cancel {run.Id}`"
            : $"Then: `masterplan runs retry {run.Id}`";
        return $"""
            Step '{incident.DisplayName}' failed: {incident.Message}
            {IncidentRemedy.Of(incident, ClusterOf(run))}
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

        var problems = new List<Notice>();
        foreach (var run in recent.Concat(earlier).DistinctBy(run => (run.DefinitionId, ClusterOf(run))))
        {
            if (!await HasSucceededSinceAsync(run, cancellationToken))
                problems.Add(OfRun(Failed, run, "has failed", $"See what happened with: `masterplan runs show {run.Id}`"));
        }

        return problems;
    }

    private async Task<bool> HasSucceededSinceAsync(WorkflowInstance failed, CancellationToken cancellationToken)
    {
        var later = new InstanceFilter
        {
            DefinitionId = failed.DefinitionId,
            CorrelationId = ClusterOf(failed),
            SubStatuses = [WorkflowSubStatus.Finished],
            Times = [new(InstanceTime.FinishedAt, TimeComparison.GreaterThan, failed.FinishedAt!.Value)],
            Take = 1,
        };
        return (await instances.ListAsync(later, cancellationToken)).TotalCount > 0;
    }
}
