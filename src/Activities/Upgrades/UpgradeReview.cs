using System.Collections.Concurrent;
using k8s.Models;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Drains;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Workloads;

namespace Masterplan.Activities.Lifecycle;

/// <summary>Looks at a cluster before an upgrade, for the run and for `upgrade --check`. Changes nothing.</summary>
public sealed class UpgradeReview(
    ClusterRegistry registry,
    ResourceLedger ledger,
    ClusterSecrets secrets,
    IKubernetesClients kubernetes,
    INodeConnector connector,
    IEnumerable<BucketKey> bucketKeys,
    IClouds? clouds)
{
    private const int NodesAtOnce = 16;

    /// <summary>Without a cloud, the forecast counts on no spare workers.</summary>
    public UpgradeReview(
        ClusterRegistry registry,
        ResourceLedger ledger,
        ClusterSecrets secrets,
        IKubernetesClients kubernetes,
        INodeConnector connector,
        IEnumerable<BucketKey> bucketKeys)
        : this(registry, ledger, secrets, kubernetes, connector, bucketKeys, null)
    {
    }

    public async Task<UpgradeReport> ReadAsync(ClusterPlan plan, string target, CancellationToken cancellationToken)
    {
        var cluster = await registry.FindAsync(plan.Name, cancellationToken);
        var current = KubernetesVersion.Parse(cluster!.Version);
        var report = new UpgradeReport();
        report.VersionFaults.AddRange(UpgradeRules.Check(current, target, new Dictionary<string, KubernetesVersion>()));
        if (report.VersionFaults.Count > 0)
            return report;

        var held = await ledger.ListAsync(plan.Name, cancellationToken);
        var servers = await ApiServersAsync(plan, held, report, cancellationToken);
        var silent = await MachinesAsync(plan, held, report, cancellationToken);
        await EtcdAsync(plan, held, silent, report, cancellationToken);
        CheckBucketKey(plan, report);

        if (servers is not [var api, ..])
        {
            report.Obstacles.Add("No API server answers, so nodes, pods, budgets and webhooks were not checked. "
                + $"Run `masterplan bootstrap {plan.Name}` first.");
            return report;
        }

        await TryAsync("The nodes", report, async () =>
            AddNodes(plan, await api.NodesAsync(cancellationToken), current, target, report));

        var solved = new HashSet<string>(StringComparer.Ordinal);
        await TryAsync("The pods", report, async () =>
        {
            solved = await ForecastAsync(plan, held, api, report, cancellationToken);
            await PodsAsync(plan, api, report, cancellationToken);
        });

        var minor = KubernetesVersion.Parse(target).Minor;
        await TryAsync("Removed APIs, webhooks and budgets", report, async () =>
            report.Warnings.AddRange(await UpgradeFindings.ReadAsync(api, servers, minor, solved, cancellationToken)));
        return report;
    }

    private void CheckBucketKey(ClusterPlan plan, UpgradeReport report)
    {
        if (plan.Spec.Backup.Bucket is not { Length: > 0 } bucket || bucketKeys.Any())
            return;
        if (SimulatedStorage.Covers(BucketAddress.Of(plan.Spec, clouds?.IsRehearsal == true)!))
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

    /// <summary>Returns those that are ready.</summary>
    private async Task<List<KubernetesApi>> ApiServersAsync(
        ClusterPlan plan, IReadOnlyList<LedgerEntry> held, UpgradeReport report, CancellationToken cancellationToken)
    {
        var ready = new List<KubernetesApi>();
        foreach (var (master, address) in held.AddressesOf(plan.Masters))
        {
            var api = kubernetes.At(plan.Name, address, plan.Spec.Kubernetes.ApiPort);
            if (await api.IsReadyAsync(cancellationToken))
                ready.Add(api);
            else
                report.Obstacles.Add($"The API server of '{master}' is not ready, so its requests to removed APIs are unknown.");
        }

        return ready;
    }

    /// <summary>The upgrade pulls images on every node. Returns the nodes that cannot be reached.</summary>
    private async Task<IReadOnlyList<string>> MachinesAsync(
        ClusterPlan plan, IReadOnlyList<LedgerEntry> held, UpgradeReport report, CancellationToken cancellationToken)
    {
        var faults = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        var silent = new ConcurrentBag<string>();
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = NodesAtOnce,
            CancellationToken = cancellationToken,
        };

        await Parallel.ForEachAsync(plan.AllNodes.Select(node => node.Name), options, async (name, token) =>
        {
            try
            {
                await using var node = await OpenAsync(plan, held, name, token);
                var inactive = await node.InactiveAsync([NodeUnits.Containerd], token);
                if (inactive.Count > 0)
                    faults[name] = $"Node '{name}' cannot pull images, because containerd is stopped.";
            }
            catch (NodeException exception)
            {
                faults[name] = $"Node '{name}' cannot be reached: {exception.Message}";
                silent.Add(name);
            }
        });

        report.Obstacles.AddRange(faults.Values.Order(StringComparer.Ordinal));
        return [.. silent];
    }

    private async Task EtcdAsync(
        ClusterPlan plan,
        IReadOnlyList<LedgerEntry> held,
        IReadOnlyList<string> silent,
        UpgradeReport report,
        CancellationToken cancellationToken)
    {
        // Masters that answer are asked first.
        var masters = held.MasterAddresses(plan).OrderBy(master => silent.Contains(master.Key)).ToList();
        if (masters.TrueForAll(master => silent.Contains(master.Key)))
        {
            report.Obstacles.Add("No master can be reached, so etcd was not checked.");
            return;
        }

        foreach (var etcd in EtcdCluster.All)
        {
            await TryAsync($"{etcd.Id}-etcd", report, async () =>
            {
                var health = await EtcdObserver.ObserveAsync(
                    etcd,
                    masters,
                    name => OpenAsync(plan, held, name, cancellationToken),
                    held: null,
                    except: null,
                    cancellationToken);

                if (!health.AllHealthy)
                {
                    report.Obstacles.Add(
                        $"{etcd.Id}-etcd is not healthy: {EtcdHealth.Naming(plan.Name, health.Summary)}. "
                        + $"Run `masterplan bootstrap {plan.Name}` to start stopped members, or `master-replace` for a lost master.");
                }

                if (health.IsNearlyFull)
                    report.Warnings.Add(EtcdHealth.Naming(plan.Name, EtcdHealth.NearlyFullText(etcd.Id)));
            });
        }
    }

    private static void AddNodes(
        ClusterPlan plan, IReadOnlyList<V1Node> nodes, KubernetesVersion current, string target, UpgradeReport report)
    {
        var kubelets = nodes
            .Where(node => KubernetesVersion.TryParse(node.KubeletVersion(), out _))
            .ToDictionary(
                node => node.Metadata.Name,
                node => KubernetesVersion.Parse(node.KubeletVersion()),
                StringComparer.Ordinal);
        report.VersionFaults.AddRange(UpgradeRules.Check(current, target, kubelets));
        report.Advice.AddRange(ContainerdSupport.Warnings(nodes, KubernetesVersion.Parse(target)));

        foreach (var (name, why) in nodes.Unready(plan.AllNodes.Select(node => node.Name)))
            report.Obstacles.Add($"Node '{name}' is not Ready ({why}).");
    }

    /// <summary>Returns the budgets, each as namespace/name, that extra replicas satisfy.</summary>
    private async Task<HashSet<string>> ForecastAsync(
        ClusterPlan plan,
        IReadOnlyList<LedgerEntry> held,
        KubernetesApi api,
        UpgradeReport report,
        CancellationToken cancellationToken)
    {
        var drained = plan.AllNodes.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var spares = new SparePlan([]);
        if (clouds is not null)
            spares = await SparePlan.ReadAsync(plan, drained, held, () => clouds.Zone(plan.Spec.Zone), cancellationToken);
        if (spares.Shortage is { } shortage)
            report.Warnings.Add(shortage);

        var present = await PresentCluster.ReadAsync(api, cancellationToken);
        var workloads = await Workload.ReadAllAsync(api, present, new(plan), cancellationToken);
        if (workloads.Count == 0)
            return [];

        report.Workloads.AddRange(DrainForecast.OfUpgrade(plan, present, workloads, spares.Workers));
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

    private Task<INode> OpenAsync(
        ClusterPlan plan, IReadOnlyList<LedgerEntry> held, string name, CancellationToken cancellationToken)
    {
        var entry = held.FirstOrDefault(entry => entry.Kind == ResourceKinds.Instance && entry.Name == name);
        if (entry?.SshAddress is null)
        {
            var message = $"It has no instance. Run `masterplan bootstrap {plan.Name}` to launch it.";
            throw new NodeException(message, isTransient: true);
        }

        var target = new NodeTarget(plan.Name, name, entry.SshAddress, secrets.SshKey(plan.Name));
        if (entry.Address is null)
        {
            var inPrivateNetwork = held.Where(one => one.PrivateAddress is not null);
            target = target with { Masters = NodeTarget.MastersOf(plan, inPrivateNetwork, secrets) };
        }

        return connector.OpenAsync(target, cancellationToken);
    }
}

public sealed class UpgradeReport
{
    /// <summary>The upgrade fails at once.</summary>
    public List<ConfigurationFault> VersionFaults { get; } = [];

    /// <summary>The upgrade waits for these to end. They include what could not be reached.</summary>
    public List<string> Obstacles { get; } = [];

    /// <summary>The upgrade starts, but these should be fixed first.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Recommendations, which do not fail `upgrade --check`.</summary>
    internal List<string> Advice { get; } = [];

    /// <summary>What the drains destroy for good.</summary>
    public List<string> Losses { get; } = [];

    /// <summary>What the drains do to each workload.</summary>
    public List<WorkloadForecast> Workloads { get; } = [];
}
