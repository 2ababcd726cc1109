using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Upgrades;

/// <summary>Reports on a snapshot and the drains before an upgrade, for the run and for `upgrade --check`.</summary>
internal sealed class UpgradeReview(IServiceProvider services)
{
    private const SnapshotParts Parts = SnapshotParts.Nodes | SnapshotParts.Machines | SnapshotParts.Etcd;

    private IClouds? Clouds => services.GetService<IClouds>();

    public Task<UpgradeReport> ReadAsync(ClusterPlan plan, string target, CancellationToken cancellationToken) =>
        ReadAsync(plan, target, cutOff: [], cancellationToken);

    /// <summary>The forecast sends no pod to the workers that are cut off.</summary>
    internal async Task<UpgradeReport> ReadAsync(
        ClusterPlan plan, string target, IReadOnlyList<string> cutOff, CancellationToken cancellationToken)
    {
        var scope = new ClusterScope(services, "", plan, cancellationToken);
        var cluster = await scope.Registry.FindAsync(plan.Name, cancellationToken);
        var current = KubernetesVersion.Parse(cluster!.Version);
        var report = new UpgradeReport();
        report.VersionFaults.AddRange(UpgradeRules.Check(current, target, new Dictionary<string, KubernetesVersion>()));
        if (report.VersionFaults.Count > 0)
            return report;

        var observer = new ClusterObserver(scope);
        var snapshot = await observer.TakeAsync(Parts);
        report.Add(snapshot, current, target);
        CheckBucketKey(plan, report);
        if (observer.Api is not { } api)
            return report;

        var solved = new HashSet<string>(StringComparer.Ordinal);
        await TryAsync("The pods", report, async () =>
        {
            solved = await ForecastAsync(plan, snapshot.Held, cutOff, api, report, cancellationToken);
            await PodsAsync(plan, api, report, cancellationToken);
        });

        var servers = await Task.WhenAll(snapshot.ReadyApiServers.Select(scope.ApiServerAsync));
        var minor = KubernetesVersion.Parse(target).Minor;
        await TryAsync("Removed APIs, webhooks and budgets", report, async () =>
            report.Warnings.AddRange(await UpgradeFindings.ReadAsync(api, servers, minor, solved, cancellationToken)));
        return report;
    }

    private void CheckBucketKey(ClusterPlan plan, UpgradeReport report)
    {
        if (plan.Spec.Backup.Bucket is not { Length: > 0 } bucket || services.GetServices<BucketKey>().Any())
            return;
        if (SimulatedStorage.Covers(BucketAddress.Of(plan.Spec, Clouds?.IsRehearsal == true)!))
            return;

        report.Warnings.Add(
            $"The upgrade stops when it copies its backup to bucket '{bucket}', for which this host has no key. "
            + $"Set {BucketKey.IdSetting} and {BucketKey.SecretSetting}.");
    }

    private static async Task TryAsync(string subject, UpgradeReport report, Func<Task> look)
    {
        try
        {
            await look();
        }
        catch (Exception exception) when (exception is KubernetesException || Transience.IsTransient(exception))
        {
            report.Obstacles.Add($"{subject} could not be checked: {exception.Message}");
        }
    }

    /// <summary>Returns the budgets, each as namespace/name, that surge pods satisfy.</summary>
    private async Task<HashSet<string>> ForecastAsync(
        ClusterPlan plan,
        IReadOnlyList<LedgerEntry> held,
        IReadOnlyList<string> cutOff,
        KubernetesApi api,
        UpgradeReport report,
        CancellationToken cancellationToken)
    {
        var drained = plan.AllNodes.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var spares = new SparePlan([]);
        if (Clouds is { } clouds)
            spares = await SparePlan.ReadAsync(plan, drained, held, () => clouds.Zone(plan.Spec.Zone), cancellationToken);
        if (spares.Shortage is { } shortage)
            report.Warnings.Add(shortage);

        var present = await PresentCluster.ReadAsync(api, cancellationToken);
        var workloads = await Workload.ReadAllAsync(api, present, new(plan), cancellationToken);
        if (workloads.Count == 0)
            return [];

        report.Workloads.AddRange(DrainForecast.OfUpgrade(plan, present, workloads, spares.Workers, cutOff));
        report.Losses.AddRange(report.Workloads.Select(workload => workload.Loss).OfType<string>());
        report.Obstacles.AddRange(DrainForecast.WebhookObstacles(report.Workloads));

        var raised = RaisedIn(report);
        var solved = workloads.Where(workload => workload.Budget is not null && raised.Contains(workload.Id));
        return [.. solved.Select(workload => $"{workload.Id.Namespace}/{workload.Budget!.Name}")];
    }

    private static HashSet<WorkloadId> RaisedIn(UpgradeReport report) =>
        [.. report.Workloads.Where(workload => workload.ExtraReplica).Select(workload => workload.Id)];

    private static async Task PodsAsync(
        ClusterPlan plan, KubernetesApi api, UpgradeReport report, CancellationToken cancellationToken)
    {
        var raised = RaisedIn(report);
        var unnamed = report.Workloads.FindAll(one => one is { StopsRun: true, IsLastBackend: false });
        foreach (var node in plan.AllNodes)
        {
            var pods = await api.PodsOnAsync(node.Name, cancellationToken);
            report.Losses.AddRange(DrainPlan.Losses(pods));
            foreach (var pod in DrainPlan.Leaving(pods).Where(pod => !raised.Contains(WorkloadId.Of(pod))))
            {
                if (await DrainPreview.RefusalAsync(api, pod, cancellationToken) is not { } why)
                    continue;

                report.Obstacles.Add(DrainPreview.Staying(pod, why));
                unnamed.RemoveAll(workload => workload.Id == WorkloadId.Of(pod));
            }
        }

        // These block only after earlier evictions. A forecast alone holds back no run.
        report.Warnings.AddRange(unnamed.Select(workload => $"{workload}"));
    }
}
