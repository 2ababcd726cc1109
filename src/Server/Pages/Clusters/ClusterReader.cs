using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Schedules;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Pages.Runs;
using Masterplan.Server.Pages.Schedules;

namespace Masterplan.Server.Pages.Clusters;

internal sealed record ClusterView(ClusterStatus Cluster, DateTimeOffset Now)
{
    public string Name => Cluster.Cluster;

    /// <summary>Null if the spec cannot be used.</summary>
    public required ClusterPlan? Plan { get; init; }

    public required string SpecYaml { get; init; }

    public required IReadOnlyList<Finding> Findings { get; init; }

    public required IReadOnlyList<(NamedRun Run, RunDetail Detail)> Active { get; init; }

    public required IReadOnlyList<TimelineEntry> Timeline { get; init; }

    public required IReadOnlyList<EtcdBackup> Backups { get; init; }

    public required IReadOnlyList<NextWork> NextWork { get; init; }

    public required PendingReboots? Reboots { get; init; }

    public required IReadOnlyDictionary<string, NodeUsage> Usage { get; init; }

    public required IReadOnlyList<ActionLink> Actions { get; init; }
}

internal sealed class ClusterReader(ClusterRegistry registry, ClusterWatch watch, ClusterActions actions, ClusterTimeline timeline,
    IRunHistory history, BackupHistory backups, NamedRuns names, ScheduleBoard schedules, Rejections rejections, NodeUsages usages,
    TimeProvider clock)
{
    public async Task<LivePage?> FindAsync(string name, CancellationToken cancellationToken) =>
        await registry.FindAsync(name, cancellationToken) is null ? null : new(token => ReadAsync(name, token), _ => true);

    private async Task<View?> ReadAsync(string name, CancellationToken cancellationToken)
    {
        var cluster = await watch.FindAsync(name, cancellationToken);
        if (cluster is null || await registry.FindAsync(name, cancellationToken) is not { } row)
            return null;
        var stored = row.ReadSpec();
        var entries = await timeline.ReadAsync(row, cancellationToken);
        var plan = cluster.Nodes.Count > 0 && stored.LastKnown is { } spec ? new ClusterPlan(spec) : null;
        var now = clock.GetUtcNow();
        return View.Of<ClusterPage>(new ClusterView(cluster, now)
        {
            Plan = plan,
            Usage = plan is null || cluster.ApiServer is null
                ? new Dictionary<string, NodeUsage>()
                : await usages.FindAsync(plan, cancellationToken),
            SpecYaml = stored.LastKnown is null ? row.SpecYaml : stored.ToYaml(),
            Findings = await rejections.MergeAsync(cluster, [.. HealthView.Findings(cluster)], cancellationToken),
            Active = await ActiveAsync(cluster, cancellationToken),
            Timeline = entries,
            Backups =
                [.. (await backups.ListAsync(name, cancellationToken)).Select(cluster.Backup.Gaps.Correct)],
            NextWork = NextWork.Of(cluster, await SchedulePages.ListAsync(schedules, names, cancellationToken), now),
            Reboots = cluster.PendingReboots,
            Actions = await actions.ListAsync(cluster, cancellationToken),
        });
    }

    private async Task<IReadOnlyList<(NamedRun, RunDetail)>> ActiveAsync(ClusterStatus cluster, CancellationToken cancellationToken)
    {
        var runs = new List<(NamedRun, RunDetail)>();
        foreach (var run in RunLine.WithoutParts(cluster.Runs))
        {
            var detail = RunDetail.Of(await RunDetail.ReadTreeAsync(history, run.Id, cancellationToken), changes: []);
            runs.Add((await names.NameAsync(detail.Run, cancellationToken), detail));
        }

        return runs;
    }
}
