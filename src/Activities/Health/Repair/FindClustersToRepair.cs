using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair",
    "Checks the nodes of all clusters, and finds the clusters with a node to repair. Reports what it may not repair. "
    + "Gives a node that has returned the WireGuard keys that it has missed.",
    DisplayName = "Find clusters to repair")]
public sealed class FindClustersToRepair : DurableActivity
{
    private const int ClustersAtOnce = 16;

    [Output(DisplayName = "Clusters", Description = "The names of the clusters with a worker to repair.")]
    public Output<ICollection<string>> Clusters { get; set; } = default!;

    [Output(DisplayName = "With a lost master", Description = "The names of the clusters with a master to repair.")]
    public Output<ICollection<string>> WithLostMaster { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var registry = context.GetRequiredService<ClusterRegistry>();
        var notifier = context.GetRequiredService<Notifier>();
        var hasChannels = notifier.HasChannels;
        var findings = new ConcurrentDictionary<string, Finding>(StringComparer.Ordinal);
        var options = new ParallelOptions { MaxDegreeOfParallelism = ClustersAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(await registry.ListAsync(cancellationToken), options, async (cluster, token) =>
        {
            try
            {
                var scope = new ClusterScope(context, await registry.PlanAsync(cluster.Name, token), token);
                await CatchUpAsync(scope);
                findings[cluster.Name] = scope.Plan.Spec.Repair.Enabled || hasChannels ? await CheckAsync(scope) : new();
            }
            catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, token))
            {
                findings[cluster.Name] = Finding.Skipped($"Cluster '{cluster.Name}' was skipped: {exception.Message}");
            }
        });

        foreach (var warning in findings.Values.Select(finding => finding.Warning).OfType<string>().Order(StringComparer.Ordinal))
            context.AddExecutionLogEntry("Warning", warning);
        var problems = findings.Values.SelectMany(finding => finding.Problems).ToList();
        foreach (var problem in problems)
            context.AddExecutionLogEntry("Warning", $"{problem.Subject}. {problem.Message}");
        await notifier.ReconcileAsync(problems, WasChecked, cancellationToken);
        context.Set(Clusters, NamesWith(finding => finding.IsDue));
        context.Set(WithLostMaster, NamesWith(finding => finding.IsMasterDue));
        return Progress.Done;

        List<string> NamesWith(Func<Finding, bool> isDue) =>
            [.. findings.Keys.Where(cluster => isDue(findings[cluster])).Order(StringComparer.Ordinal)];

        bool WasChecked(Notice problem) => problem.Cause!.StartsWith(RepairNotices.Prefix, StringComparison.Ordinal)
            && problem.Cluster is { } cluster && findings.GetValueOrDefault(cluster)?.Covers(problem) != false;
    }

    private static async Task CatchUpAsync(ClusterScope scope)
    {
        if (scope.Plan.Spec.Network.UsesWireGuard())
            await Peers.CatchUpAsync(scope);
    }

    private static async Task<Finding> CheckAsync(ClusterScope scope)
    {
        var known = await scope.RepairsAsync();
        var areAllReady = await new ClusterObserver(scope).AreAllNodesReadyAsync();
        if (areAllReady == true && known.IsCalm())
            return new();

        await scope.CheckRecordsAsync();
        var runs = await scope.ActiveRunsAsync();
        var asking = await AwaitedApprovalsAsync(scope, runs);
        if (runs.Any(run => !asking.Contains(run.Id) && Explains(run, isApiSilent: areAllReady is null)))
            return Finding.Skipped(null);
        var holding = await scope.DisruptionLock.FindAsync(scope.Cluster, scope.CancellationToken);
        if (holding is not null && !runs.Any(run => DisruptionLock.IsOf(run.Id, holding.Owner)))
            return Finding.Skipped($"Cluster '{scope.Cluster}' was skipped: run '{holding.Owner}' holds its disruption lock.");
        if (await LostMasters.MembersAsync(scope) is [])
            return Finding.Skipped(null);

        var health = areAllReady is null ? null : await FailedNodes.ReadAsync(scope, known);
        var stalled = runs.FirstOrDefault(run => run.Does(Duties.RepairWorkers));
        var finding = await JudgeAsync(scope, stalled is null ? known.Current?.Run : null, health);
        if (stalled is not null && health is { Workers.Count: > 0 })
        {
            var waiting = new RepairNotices(scope.Plan).Stalled(stalled.Id, asking[stalled.Id].FirstOrDefault(), health.Workers);
            finding = finding with { Problems = [.. finding.Problems, waiting] };
        }

        var getsLock = holding is null
            || Arbiter.Decide(new Request.ExpectLock(holding.Owner, IsRecovery: true), new(runs)).IsYes;
        var isDue = finding.IsDue && getsLock && await MayStartAsync(scope, WorkflowIds.WorkerRepair);
        var isMasterDue = finding.IsMasterDue && getsLock && await MayStartAsync(scope, WorkflowIds.MasterRepair);
        var busy = runs.Where(run => run.Pace != RunPace.Halted).SelectMany(run => run.BusyNodes);
        var failed = health?.Masters.Concat(scope.Plan.Spec.Repair.Enabled ? [] : health.Workers) ?? [];
        var unproven = busy.Select(node => node.Name).Concat(failed.Select(node => node.Name));
        var down = health?.Workers.Concat(health.Held).Select(node => node.Name) ?? [];
        return finding with { IsDue = isDue, IsMasterDue = isMasterDue, Unproven = [.. unproven], DownWorkers = [.. down] };
    }

    /// <summary>By run. A run may wait a day for a person, and notices no failure meanwhile.</summary>
    private static async Task<ILookup<string, Approval>> AwaitedApprovalsAsync(ClusterScope scope, IEnumerable<ActiveRun> runs)
    {
        var approvals = await scope.Service<ApprovalBook>().ListAsync(scope.Cluster, scope.CancellationToken);
        return approvals
            .Where(approval => approval.Decision is null && runs.Any(run => run.Id == approval.Run && run.IsQuiet))
            .ToLookup(approval => approval.Run, StringComparer.Ordinal);
    }

    private static Task<bool> MayStartAsync(ClusterScope scope, string workflow) =>
        scope.Service<IClusterRuns>().MayStartAsync(workflow, scope.Cluster, scope.CancellationToken);

    /// <summary>Whether the run accounts for the state of the whole cluster. A working repair reports its own result.</summary>
    private static bool Explains(ActiveRun run, bool isApiSilent) => run.Footprint.Reach switch
    {
        Reach.Final => true,
        Reach.Alone => run.Pace != RunPace.Halted,
        Reach.Disruptive when run.Does(Duties.RepairWorkers) => run.Pace != RunPace.Halted,
        Reach.Disruptive => isApiSilent && run.Pace == RunPace.Working,
        _ => false,
    };

    /// <summary>The ended run is that of a repair which was cancelled before its last step.</summary>
    private static async Task<Finding> JudgeAsync(ClusterScope scope, string? endedRun, FailedNodes? health)
    {
        var (policy, notices) = (scope.Policy(), new RepairNotices(scope.Plan));
        var record = await scope.ChangeRepairsAsync(record =>
        {
            if (record.Current?.Run == endedRun)
                record.Fail("The repair was cancelled.", scope.Clock.GetUtcNow());
            policy.Observe(record, health);
        });
        if (health is null)
            return new() { IsComplete = false, Problems = policy.IsOverdue(record.SilentSince) ? [notices.Silent()] : [] };

        var isDue = policy.Next(record, health) is not null;
        var isMasterDue = MasterRepairPolicy.Next(scope.Plan.Spec, record, health, scope.Clock.GetUtcNow()) is not null;
        if (isDue || isMasterDue)
            scope.Secrets.CheckReadable(scope.Cluster);
        return new() { IsDue = isDue, IsMasterDue = isMasterDue, Problems = [.. notices.Problems(policy, record, health)] };
    }

    private sealed record Finding
    {
        public bool IsDue { get; init; }

        public bool IsMasterDue { get; init; }

        public IReadOnlyList<Notice> Problems { get; init; } = [];

        /// <summary>Whether the cluster's other problems are over.</summary>
        public bool IsComplete { get; init; } = true;

        public string? Warning { get; private init; }

        /// <summary>The nodes that a run is changing, or that are down and not overdue yet.</summary>
        public IReadOnlyList<string> Unproven { get; init; } = [];

        public IReadOnlyList<string> DownWorkers { get; init; } = [];

        /// <summary>A worker that a run has let go is still down until its repair.</summary>
        public bool Covers(Notice problem)
        {
            var wasHeld = problem.Cause!.EndsWith($"/{RepairNotices.HeldCause}", StringComparison.Ordinal);
            return IsComplete && !problem.Nodes.Intersect(wasHeld ? DownWorkers : Unproven).Any();
        }

        public static Finding Skipped(string? warning) => new() { IsComplete = false, Warning = warning };
    }
}
