using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs;

/// <summary>The status is <c>under way</c>, <c>interrupted</c> (no process executes the run), <c>suspended</c> (an incident is open),
/// <c>paused</c>, <c>succeeded</c>, <c>failed</c> or <c>cancelled</c>. Incidents of child runs count too.</summary>
internal sealed record RunLine(string Id, string Definition, string? Cluster, string Status, int Incidents, DateTimeOffset StartedAt,
    DateTimeOffset? FinishedAt)
{
    public const string Interrupted = "interrupted";
    public const string Suspended = "suspended";
    public const string UnderWay = "under way";

    /// <summary>The shipped workflows whose scheduled runs often have nothing to do.</summary>
    public static IReadOnlyList<string> MayIdle { get; } =
    [
        .. Operation.Ids,
        WorkflowIds.ProblemCheck, WorkflowIds.DriftCheck, WorkflowIds.RepairCheck, WorkflowIds.PatchCheck,
    ];

    /// <summary><c>rehearsal</c> or <c>exoscale</c>; null if it is not known.</summary>
    public string? Cloud { get; init; }

    /// <summary>The name of a user's own workflow. Null for shipped ones, whose ids are readable.</summary>
    public string? Workflow { get; init; }

    /// <summary>For an operation that another run has started: the outermost of those runs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Root { get; init; }

    /// <summary>For a run that has worked on several clusters: all of them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Clusters { get; init; }

    /// <summary>A scheduled run that found no cluster to work on.</summary>
    public bool IsIdle { get; init; }

    /// <summary>The run has failed at its time limit. Lists of runs do not know it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTimedOut { get; init; }

    /// <summary>The first failure that the workflow of a succeeded run has handled.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? HandledFailure { get; init; }

    /// <summary>The run has not begun, and waits for its turn.</summary>
    public bool IsQueued { get; init; }

    /// <summary>When its schedule was due. Null unless the run started late or was skipped.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>Why a schedule has skipped this run. Such a run is cancelled, and has executed no step.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SkippedBecause { get; init; }

    /// <summary>A user, a key, a trigger or a schedule. Only a list of runs and a run's details know it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StartedBy { get; init; }

    [JsonIgnore]
    public bool IsLate => this is { DueAt: not null, SkippedBecause: null, IsIdle: false };

    /// <summary>A sentence about a run that started late or was skipped.</summary>
    [JsonIgnore]
    public string? Delay => this switch
    {
        { SkippedBecause: { } reason } => $"This run was due {DueAt?.UtcDateTime:yyyy-MM-dd HH:mm} UTC, and was skipped. {reason}",
        { IsLate: true } => $"This run was due {DueAt?.UtcDateTime:yyyy-MM-dd HH:mm} UTC, and started late.",
        _ => null,
    };

    [JsonIgnore]
    public string StatusText => this switch
    {
        { SkippedBecause: not null } => "skipped",
        { IsIdle: true } => "nothing to do",
        { IsTimedOut: true } => "timed out",
        { HandledFailure: not null } => "succeeded after a failure",
        { IsQueued: true, IsPaused: false } => "queued",
        _ => Status,
    };

    [JsonIgnore]
    public bool IsOver => FinishedAt is not null;

    [JsonIgnore]
    public bool IsPaused => Status == "paused";

    public bool MayUse(LockHolding holding) =>
        DisruptionLock.IsOf(Id, holding.Owner) || ClusterWorkflows.Ids.Contains(Definition);

    /// <summary>The cluster on which these steps have failed. The subject of an incident is a cluster, or one of its nodes.</summary>
    public string? ClusterOf(IEnumerable<Incident> incidents) => (Clusters ?? [])
        .Where(cluster => incidents.Any(incident => $"{incident.Subject}-".StartsWith($"{cluster}-", StringComparison.Ordinal)))
        .MaxBy(cluster => cluster.Length) ?? Cluster;

    public RunLine At(HostSetup host) => Status == UnderWay && host.IsIdle ? this with { Status = Interrupted } : this;

    public static RunLine Of(WorkflowInstance run, int incidents)
    {
        var firing = ScheduleFiring.Of(run);
        var skippedBecause = run.SubStatus == WorkflowSubStatus.Cancelled ? firing?.SkippedBecause : null;
        var isLate = firing is { IsLate: true } && firing.StartedAt - firing.DueAt > ScheduleFiring.Grace;
        return new(run.Id, run.DefinitionId, ClusterOf(run), StatusOf(run, incidents), incidents, run.CreatedAt, run.FinishedAt)
        {
            Cloud = CloudName.OfRunName(run.Name),
            DueAt = isLate || skippedBecause is not null ? firing!.DueAt : null,
            SkippedBecause = skippedBecause,
            HandledFailure = HandledFailureOf(run),
            Root = ClusterWorkflows.MayBePart(run) ? run.RootInstanceId : null,
        };
    }

    /// <summary>For people, an apply and the operations that it has started are one run.</summary>
    public static List<RunLine> WithoutParts(IReadOnlyList<RunLine> runs) =>
        [.. runs.Where(run => !runs.Any(root => root.Id == run.Root && ClusterWorkflows.Does(root.Definition, Duties.ApplySpec)))];

    public static string? HandledFailureOf(WorkflowInstance run) =>
        run.SubStatus == WorkflowSubStatus.Finished ? run.HandledFailure : null;

    /// <summary>The run that stands for a cluster where only one is named.</summary>
    public static RunLine? Primary(IEnumerable<RunLine> runs) =>
        runs.FirstOrDefault(run => !ClusterWorkflows.FootprintOf(run.Definition).IsInBackground);

    /// <summary>Whether a run of this workflow without a cluster works on all of them.</summary>
    public static bool ServesAll(string workflow) => Operation.Find(workflow)?.ServesAll ?? MayIdle.Contains(workflow);

    /// <summary>Whether the run is idle if it has dispatched no other run.</summary>
    public static bool MayBeIdle(WorkflowInstance run) =>
        run is { CorrelationId: null, SubStatus: WorkflowSubStatus.Finished } && MayIdle.Contains(run.DefinitionId);

    public static string StatusOf(WorkflowInstance run, int incidents = 0) => run.SubStatus switch
    {
        WorkflowSubStatus.Finished => "succeeded",
        WorkflowSubStatus.Cancelled => "cancelled",
        WorkflowSubStatus.Faulted when run.Status == WorkflowStatus.Finished => "failed",
        WorkflowSubStatus.Interrupted => Suspended,
        _ => run.IsPaused ? "paused" : incidents > 0 ? Suspended : UnderWay,
    };

    /// <summary>A run that notifies a webhook has the reported run as its correlation id.</summary>
    public static string? ClusterOf(WorkflowInstance run)
    {
        if (run.DefinitionId == WorkflowIds.Webhook)
            return null;

        var isCorrelated = run.Tags.Count == 0 || run.Tags.Contains(run.CorrelationId);
        return isCorrelated ? run.CorrelationId : run.Tags[0];
    }

    /// <summary>Null for a run that was started for no cluster, whichever it has worked on since.</summary>
    public static string? OwnClusterOf(WorkflowInstance run) => run.CorrelationId is null ? null : ClusterOf(run);

    public static IReadOnlyList<string>? SeveralClustersOf(WorkflowInstance run) => run.Tags.Count > 1 ? run.Tags : null;

    /// <summary>Leaves out child runs, and runs that notify webhooks unless the filter names their workflow.</summary>
    public static InstanceFilter Listed(InstanceFilter filter) => filter with
    {
        RootsOnly = true,
        ExceptDefinitionId = filter.DefinitionId is null ? WorkflowIds.Webhook : null,
    };

    public static async Task<Page<RunLine>> ListAsync(
        IWorkflowInstances instances, InstanceFilter filter, CancellationToken cancellationToken)
    {
        var runs = await instances.ListAsync(Listed(filter), cancellationToken);
        if (runs.Items.Count == 0)
            return new([], runs.TotalCount);
        var open = (await instances.OpenIncidentsAsync(cancellationToken))
            .ToLookup(incident => incident.RootInstanceId, StringComparer.Ordinal);
        var idle = await IdleAsync(instances, runs.Items, cancellationToken);
        var lines = new List<RunLine>();
        foreach (var run in await instances.WithFiringsAsync(runs.Items, cancellationToken))
        {
            var incidents = run is { IsRoot: false, FinishedAt: null }
                ? (await instances.IncidentsAsync(run.Id, cancellationToken: cancellationToken)).Count
                : open[run.Id].Count();
            var cluster = filter.CorrelationIdOrTag ?? ClusterOf(run);
            lines.Add(Of(run, incidents) with { Cluster = cluster, IsIdle = idle.Contains(run.Id) });
        }

        return new(lines, runs.TotalCount);
    }

    private static async Task<HashSet<string>> IdleAsync(
        IWorkflowInstances instances, IEnumerable<WorkflowInstance> runs, CancellationToken cancellationToken)
    {
        var candidates = runs.Where(MayBeIdle).Select(run => run.Id).ToList();
        if (candidates.Count == 0)
            return [];
        var filter = new InstanceFilter { Ids = candidates, Idle = new(true, MayIdle), Take = candidates.Count };
        return [.. (await instances.ListAsync(filter, cancellationToken)).Items.Select(run => run.Id)];
    }
}

/// <summary><c>page</c> and <c>viewer</c> are for people, the others for programs.</summary>
internal sealed record RunLinks(string Run, string Events, string Page, string Viewer, string? Cluster)
{
    public string Result => $"{Run}/result";

    public static RunLinks Of(string run, string? cluster = null) => new(
        $"/api/runs/{run}",
        $"/api/runs/{run}/events",
        $"/runs/{run}",
        $"/studio/workflows/instances/{run}/view",
        cluster is null ? null : $"/api/clusters/{Uri.EscapeDataString(cluster)}");
}
