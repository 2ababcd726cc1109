using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Masterplan.Server.Pages.Runs;

namespace Masterplan.Server.Pages.Clusters;

internal sealed record TimelineEntry(DateTimeOffset At, string What, string? Who, string? Why, string? Path)
{
    public NamedRun? Run { get; init; }

    /// <summary>Only admins may read the audit log.</summary>
    public bool IsForAdmins { get; init; }
}

/// <summary>Merges a cluster's runs, the decisions on its approvals, and the other changes that the audit log has. Newest first.</summary>
internal sealed class ClusterTimeline(
    IWorkflowInstances instances, NamedRuns names, RunOrigins starters, RunsWithWork work, ApprovalDesk approvals, AuditLog audit)
{
    public const int Length = 20;

    /// <summary>The store cannot filter by work, nor by the input of a user's own workflow, so this many rows are searched.</summary>
    private const int Searched = 100;

    /// <summary>The audited requests that reach a cluster without starting a run.</summary>
    private static readonly string[] Interventions =
    [
        "Release a lock", "Take the reboot lock", "Store a secret", "Delete a secret", "Log in to a registry", "Log out of a registry",
        "Fetch a backup", "Log in to a node", "Open a node's console", .. RunAction.All.Select(action => action.Audited),
    ];

    public async Task<IReadOnlyList<TimelineEntry>> ReadAsync(ClusterRow cluster, CancellationToken cancellationToken)
    {
        var decisions =
            from approval in await approvals.ListAsync(cluster.Name, isOpenOnly: false, cancellationToken)
            where approval is { DecidedBy: not null, DecidedAt: not null }
            let what = $"{approval.Subject}: {approval.Status}"
            select new TimelineEntry(approval.DecidedAt!.Value, what, approval.DecidedBy, approval.Reason, $"/runs/{approval.Run}");
        var interventions =
            from entry in await audit.ReadAsync(cluster.Name, 0, Searched, cancellationToken)
            where entry.Outcome == "done" && Interventions.Contains(entry.What.Split(':')[0])
            let path = entry.Run is null ? null : $"/runs/{entry.Run}"
            select new TimelineEntry(entry.At, entry.Detail ?? entry.What, entry.Who, null, path) { IsForAdmins = true };

        // An earlier cluster may have had the same name.
        var others = decisions.Concat(interventions).Where(entry => entry.At >= cluster.CreatedAt);
        return [.. others.Concat(await RunsAsync(cluster, cancellationToken)).OrderByDescending(entry => entry.At)];
    }

    private async Task<List<TimelineEntry>> RunsAsync(ClusterRow cluster, CancellationToken cancellationToken)
    {
        var entries = new List<TimelineEntry>();
        foreach (var instance in await CandidatesAsync(cluster, cancellationToken))
        {
            var run = await names.NameAsync(instance, cancellationToken);
            if (run.Cluster != cluster.Name || !await work.IncludesAsync(instance, cancellationToken))
                continue;
            var origin = await starters.FindAsync(instance, cancellationToken);
            entries.Add(new(run.StartedAt, run.Workflow, origin.Who, origin.Why, run.Path) { Run = run });
            if (entries.Count == Length)
                break;
        }

        return entries;
    }

    /// <summary>The runs that people started, those that schedules dispatched, and those of users' own workflows.</summary>
    private async Task<IEnumerable<WorkflowInstance>> CandidatesAsync(ClusterRow cluster, CancellationToken cancellationToken)
    {
        List<InstanceFilter> filters =
        [
            new() { CorrelationIdOrTag = cluster.Name, RootsOnly = true, Take = Length },
            new() { CorrelationId = cluster.Name, DefinitionIds = ClusterWorkflows.Ids, Take = Searched },
        ];
        if (await names.OwnWorkflowsAsync(cancellationToken) is { Count: > 0 } own)
            filters.Add(new() { DefinitionIds = own, RootsOnly = true, Take = Searched });

        var found = new List<WorkflowInstance>();
        foreach (var filter in filters)
        {
            var page = await instances.ListAsync(filter, cancellationToken);
            foreach (var run in page.Items)
                found.Add(run with { CorrelationId = filter.CorrelationIdOrTag ?? run.CorrelationId });
        }

        return found
            .DistinctBy(run => run.Id)
            .Where(run => !(run.FinishedAt < cluster.CreatedAt) && !ClusterWorkflows.IsPart(run, found))
            .OrderByDescending(run => run.CreatedAt);
    }
}
