using Masterplan.Host.Clusters.Schedules;
using Masterplan.Host.Pages.Runs;
using Masterplan.Host.Pages.Schedules;

namespace Masterplan.Host.Pages.Clusters;

internal sealed record ClusterView(ClusterStatus Cluster, DateTimeOffset Now)
{
    public string Name => Cluster.Cluster;

    /// <summary>Null if the spec cannot be used.</summary>
    public required ClusterPlan? Plan { get; init; }

    public required string SpecYaml { get; init; }

    public required IReadOnlyList<(NamedRun Run, RunDetail Detail)> Active { get; init; }

    public required IReadOnlyList<NamedRun> History { get; init; }

    public required IReadOnlyList<EtcdBackup> Backups { get; init; }

    public required IReadOnlyList<NextWork> NextWork { get; init; }

    public required PendingReboots? Reboots { get; init; }

    public required IReadOnlyList<ActionLink> Actions { get; init; }
}

/// <summary>An action is not possible while a conflicting run is active.</summary>
internal sealed record ActionLink(string Label, string Path, bool IsPossible);

internal sealed class ClusterReader(ClusterRegistry registry, ClusterWatch watch, ActiveRuns active, IWorkflowInstances instances,
    IRunHistory history, BackupHistory backups, RebootWatch reboots, NamedRuns names, ScheduleBoard schedules, TimeProvider clock)
{
    private const int RunsShown = 8;

    /// <summary>The store does not know the cluster of a user's own workflow, so this many of the latest runs are searched.</summary>
    private const int OwnRunsSearched = 30;

    public async Task<LivePage?> FindAsync(string name, CancellationToken cancellationToken) =>
        await registry.FindAsync(name, cancellationToken) is null ? null : new(token => ReadAsync(name, token), _ => true);

    private async Task<View?> ReadAsync(string name, CancellationToken cancellationToken)
    {
        var cluster = await watch.FindAsync(name, cancellationToken);
        if (cluster is null || await registry.FindAsync(name, cancellationToken) is not { } row)
            return null;
        var stored = row.ReadSpec();
        var runs = await HistoryAsync(row, cancellationToken);
        var occasion = $"{runs.Max(run => run.FinishedAt):O} {cluster.Health}";
        var now = clock.GetUtcNow();
        return View.Of<ClusterPage>(new ClusterView(cluster, now)
        {
            Plan = cluster.Nodes.Count > 0 && stored.LastKnown is { } spec ? new ClusterPlan(spec) : null,
            SpecYaml = stored.LastKnown is null ? row.SpecYaml : stored.ToYaml(),
            Active = await ActiveAsync(cluster, cancellationToken),
            History = runs,
            Backups = await backups.ListAsync(name, cancellationToken),
            NextWork = NextWork.Of(cluster, await SchedulePages.ListAsync(schedules, names, cancellationToken), now),
            Reboots = await reboots.FindAsync(cluster, occasion, cancellationToken),
            Actions = await ActionsAsync(cluster, cancellationToken),
        });
    }

    private async Task<IReadOnlyList<(NamedRun, RunDetail)>> ActiveAsync(ClusterStatus cluster, CancellationToken cancellationToken)
    {
        var runs = new List<(NamedRun, RunDetail)>();
        foreach (var run in cluster.Runs)
        {
            var detail = RunDetail.Of(await RunDetail.ReadTreeAsync(history, run.Id, cancellationToken), changes: []);
            runs.Add((await names.NameAsync(detail.Run, cancellationToken), detail));
        }

        return runs;
    }

    private async Task<IReadOnlyList<ActionLink>> ActionsAsync(ClusterStatus cluster, CancellationToken cancellationToken)
    {
        var work = cluster.Runs.Count == 0 ? null : await active.ReadAsync(cluster.Cluster, cancellationToken);
        return
        [
            .. from operation in Operation.All
               let path = $"/clusters/{cluster.Cluster}/{operation.Page}"
               select new ActionLink(operation.Label, path, IsPossible: work?.Obstacle(operation.Id) is null),
        ];
    }

    /// <summary>The runs that people started, those that schedules dispatched, and those of users' own workflows.</summary>
    private async Task<IReadOnlyList<NamedRun>> HistoryAsync(ClusterRow cluster, CancellationToken cancellationToken)
    {
        var ofCluster = new InstanceFilter { CorrelationId = cluster.Name, Take = RunsShown };
        List<InstanceFilter> filters = [ofCluster with { RootsOnly = true }, ofCluster with { DefinitionIds = ClusterWorkflows.Ids }];
        if (await names.OwnWorkflowsAsync(cancellationToken) is { Count: > 0 } own)
            filters.Add(new() { DefinitionIds = own, RootsOnly = true, Take = OwnRunsSearched });
        var found = new List<WorkflowInstance>();
        foreach (var filter in filters)
            found.AddRange((await instances.ListAsync(filter, cancellationToken)).Items);

        // An earlier cluster may have had the same name.
        var runs = new List<NamedRun>();
        foreach (var run in found.DistinctBy(run => run.Id).Where(run => !(run.FinishedAt < cluster.CreatedAt)))
            runs.Add(await names.NameAsync(run, cancellationToken));
        return [.. runs.Where(run => run.Cluster == cluster.Name).OrderByDescending(run => run.StartedAt).Take(RunsShown)];
    }
}
