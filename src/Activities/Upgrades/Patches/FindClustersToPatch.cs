using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades.Patches;

[Activity("Masterplan", "Patches",
    "Checks for new patch versions, and finds the clusters with kubernetes.autoUpgrade for which one is due within the next hour.",
    DisplayName = "Find clusters to patch")]
public sealed class FindClustersToPatch : DurableActivity
{
    private const int ClustersAtOnce = 8;

    [Output(DisplayName = "Clusters", Description = "The clusters' names.")]
    public Output<ICollection<string>> Clusters { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var findings = await CheckAllAsync(context, cancellationToken);
        var warnings = findings.Values.Select(finding => finding.Warning).OfType<string>();
        foreach (var warning in warnings.Order(StringComparer.Ordinal))
            context.AddExecutionLogEntry("Warning", warning);

        await context.GetRequiredService<Notifier>().ReconcileAsync([], HasNoPatchLeft, cancellationToken);

        await NotifyOfLeadersAsync(context, findings, cancellationToken);

        var due = findings.Where(pair => pair.Value.IsDue).Select(pair => pair.Key);
        context.Set(Clusters, due.Order(StringComparer.Ordinal).ToList());
        return Progress.Done;

        bool HasNoPatchLeft(Notice problem) =>
            problem.Cluster is { } cluster
            && problem.Cause == ConfirmPatch.CauseOf(cluster)
            && !findings.ContainsKey(cluster);
    }

    /// <summary>The schedule of notifications sends them. A cluster that was skipped keeps its problem.</summary>
    private static async Task NotifyOfLeadersAsync(
        ActivityExecutionContext context, ConcurrentDictionary<string, Finding> findings, CancellationToken token)
    {
        var problems =
            from pair in findings
            where pair.Value.OfLeader is not null
            select new Notice($"The patches of cluster '{pair.Key}' wait for its leader", pair.Value.OfLeader!)
            {
                Cause = PatchLeader.CauseOf(pair.Key),
                Cluster = pair.Key,
            };
        await context.GetRequiredService<Notifier>().ReconcileAsync([.. problems], WasChecked, token);

        bool WasChecked(Notice problem) =>
            problem.Cluster is { } cluster
            && problem.Cause == PatchLeader.CauseOf(cluster)
            && findings.GetValueOrDefault(cluster)?.Warning is null;
    }

    private static async Task<ConcurrentDictionary<string, Finding>> CheckAllAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var registry = context.GetRequiredService<ClusterRegistry>();
        var clusters = await registry.ListAsync(cancellationToken);
        var findings = new ConcurrentDictionary<string, Finding>(StringComparer.Ordinal);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = ClustersAtOnce,
            CancellationToken = cancellationToken,
        };

        await Parallel.ForEachAsync(clusters, options, async (cluster, token) =>
        {
            try
            {
                var plan = await registry.PlanAsync(cluster.Name, token);
                var wantsPatches = plan.Spec.Kubernetes.AutoUpgrade == KubernetesSpec.Patch;
                if (wantsPatches && await CheckAsync(new(context, plan, token)) is { } finding)
                    findings[cluster.Name] = finding;
            }
            catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, token))
            {
                var warning = $"Cluster '{cluster.Name}' is broken and was skipped: {exception.Message}";
                findings[cluster.Name] = new(IsDue: false, warning);
            }
        });

        return findings;
    }

    /// <summary>Null if no patch is waiting.</summary>
    private static async Task<Finding?> CheckAsync(ClusterScope scope)
    {
        var record = await PatchReleases.RefreshAsync(scope);
        var now = scope.Clock.GetUtcNow();
        if (record.LookProblem is { } problem)
            return new(IsDue: false, $"The releases for cluster '{scope.Cluster}' are unknown: {problem}");

        var policy = new PatchPolicy(scope.Plan.Spec, await scope.ClusterVersionAsync(), record);
        if (policy.Next(now) is not var (_, at))
            return policy.Followed?.Problem is { } ofLeader ? new(IsDue: false, OfLeader: ofLeader) : null;
        if (at > now + PatchPolicy.Lead)
            return new(IsDue: false);

        var runs = scope.Service<IClusterRuns>();
        if (!await runs.MayStartAsync(WorkflowIds.Patch, scope.Cluster, scope.CancellationToken))
            return new(IsDue: false);
        if (ConfirmPatch.UnfinishedUpgrade(scope) is { } unfinished)
            return new(IsDue: false, $"Cluster '{scope.Cluster}' was skipped. {unfinished}");

        // Without its secrets, each firing would leave a suspended run behind.
        scope.Secrets.CheckReadable(scope.Cluster);
        return new(IsDue: true);
    }

    private sealed record Finding(bool IsDue, string? Warning = null, string? OfLeader = null);
}
