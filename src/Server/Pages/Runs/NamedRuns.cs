using Masterplan.Operations.Approvals;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Server.Pages.Parts;

namespace Masterplan.Server.Pages.Runs;

/// <summary>A run as people know it: by the name of its workflow, and by its cluster.</summary>
public sealed record NamedRun(string Id, string Workflow, string? Cluster, Status Status, DateTimeOffset StartedAt)
{
    public DateTimeOffset? FinishedAt { get; init; }

    public string? Cloud { get; init; }

    /// <summary>Whether it works on all clusters, as a shipped schedule or 'For each cluster' does.</summary>
    public bool ServesAll { get; init; }

    /// <summary>Null unless it has worked on several clusters.</summary>
    public IReadOnlyList<string>? Clusters { get; init; }

    public bool IsLate { get; init; }

    /// <summary>A sentence about a run that started late or was skipped.</summary>
    public string? Delay { get; init; }

    /// <summary>Null if it is not known, or was not asked for.</summary>
    public string? StartedBy { get; init; }

    public string Path => $"/runs/{Id}";

    public string? NamedClusters => Clusters is null ? Cluster : string.Join(", ", Clusters);

    public string? ShownCluster => ServesAll ? "All clusters" : NamedClusters;

    public string Took(DateTimeOffset now) => Words.Took((FinishedAt ?? now) - StartedAt);
}

internal sealed class NamedRuns(WorkflowNames workflows, IWorkflowInstances instances, ShippedWorkflows shipped, ApprovalDesk approvals)
{
    public async Task<NamedRun> NameAsync(RunLine run, CancellationToken cancellationToken)
    {
        var workflow = (await workflows.AllAsync(cancellationToken)).GetValueOrDefault(run.Definition);
        run = await workflows.CompleteAsync(run, cancellationToken);
        var cluster = run.Cluster;
        return new(run.Id, workflow?.Name ?? run.Definition, cluster, await StatusAsync(run, cancellationToken), run.StartedAt)
        {
            FinishedAt = run.FinishedAt,
            Cloud = run.Cloud,
            Clusters = run.Clusters,
            IsLate = run.IsLate,
            Delay = run.Delay,
            StartedBy = run.StartedBy,
            ServesAll = workflow is { VisitsAll: true } || (cluster is null && RunLine.ServesAll(run.Definition)),
        };
    }

    public async Task<IReadOnlyList<NamedRun>> NameAsync(IEnumerable<RunLine> runs, CancellationToken cancellationToken)
    {
        var named = new List<NamedRun>();
        foreach (var run in runs)
            named.Add(await NameAsync(run, cancellationToken));
        return named;
    }

    /// <summary>Reads the run's open incidents and its due time, which a list of instances lacks.</summary>
    public async Task<NamedRun> NameAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        run = (await instances.WithFiringsAsync([run], cancellationToken))[0];
        var incidents = run.FinishedAt is null ? await instances.IncidentsAsync(run.Id, cancellationToken: cancellationToken) : [];
        return await NameAsync(RunLine.Of(run, incidents.Count), cancellationToken);
    }

    /// <summary>Null unless the workflow's steps name exactly one cluster.</summary>
    public async Task<string?> ClusterOfAsync(string definitionId, CancellationToken cancellationToken) =>
        (await workflows.AllAsync(cancellationToken)).GetValueOrDefault(definitionId)?.Cluster;

    public async Task<bool> VisitsAllAsync(string definitionId, CancellationToken cancellationToken) =>
        (await workflows.AllAsync(cancellationToken)).GetValueOrDefault(definitionId) is { VisitsAll: true };

    /// <summary>The definition ids of the workflows that users have created.</summary>
    public async Task<IReadOnlyList<string>> OwnWorkflowsAsync(CancellationToken cancellationToken) =>
        [.. (await workflows.AllAsync(cancellationToken)).Keys.Where(id => !shipped.Has(id))];

    private async Task<Status> StatusAsync(RunLine run, CancellationToken cancellationToken)
    {
        var status = Status.Of(run);
        var open = status.Tone == Tone.Busy ? await approvals.ListAsync(null, isOpenOnly: true, cancellationToken) : [];
        return open.Any(approval => approval.Run == run.Id) ? Status.Warn("waits for approval") : status;
    }
}
