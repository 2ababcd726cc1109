using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Drain;
using k8s.Models;

namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Clusters",
    "Checks whether an upgrade may start: version skew, Ready nodes, healthy etcd members, and pods that may leave their nodes.",
    DisplayName = "Check upgrade")]
public sealed class UpgradePreflight : ClusterActivity
{
    [Required]
    [Input(DisplayName = "Version", Description = "The Kubernetes version to reach, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var nodes = await api.NodesAsync(scope.CancellationToken);
        await CheckVersionsAsync(scope, nodes);
        var reasons = nodes.Unready(scope.Plan.AllNodes.Select(node => node.Name))
            .Select(node => $"node '{node.Name}' is not Ready ({node.Why})").ToList();
        var findings = new List<string>();
        foreach (var etcd in EtcdCluster.All)
        {
            var health = await EtcdObserver.ObserveAsync(scope, etcd);
            if (!health.AllHealthy)
                reasons.Add($"{etcd.Id}-etcd: {health.Summary}");
            if (health.IsNearlyFull)
                findings.Add(EtcdHealth.NearlyFullText(etcd.Id));
        }

        if (reasons.Count == 0)
            reasons.AddRange(await RefusedEvictionsAsync(scope, api));
        if (reasons.Count > 0)
            return Progress.NotYet($"The upgrade may not start: {string.Join("; ", reasons)}");
        var all = await Task.WhenAll(scope.Plan.Masters.Select(master => scope.ApiServerAsync(master.Name)));
        findings.AddRange(await UpgradeFindings.ReadAsync(api, all, KubernetesVersion.Parse(scope.Context.Get(TargetVersion) ?? "").Minor,
            scope.CancellationToken));
        foreach (var finding in findings)
            scope.Context.AddExecutionLogEntry("Warning", finding);
        return Progress.Done;
    }

    private async Task CheckVersionsAsync(ClusterScope scope, IReadOnlyList<V1Node> nodes)
    {
        var row = await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken);
        var kubelets = nodes.Where(node => KubernetesVersion.TryParse(node.KubeletVersion(), out _))
            .ToDictionary(node => node.Metadata.Name, node => KubernetesVersion.Parse(node.KubeletVersion()), StringComparer.Ordinal);
        var target = scope.Context.Get(TargetVersion) ?? "";
        var faults = UpgradeRules.Check(KubernetesVersion.Parse(row!.Version), target, kubelets).ToList();
        if (faults.Count > 0)
            throw new ConfigurationException($"The upgrade of cluster '{scope.Cluster}' to {target}", faults);
    }

    private static async Task<IReadOnlyList<string>> RefusedEvictionsAsync(ClusterScope scope, KubernetesApi api)
    {
        var refused = new List<string>();
        foreach (var node in scope.Plan.AllNodes)
        {
            foreach (var pod in DrainPlan.Leaving(await api.PodsOnAsync(node.Name, scope.CancellationToken)))
            {
                if (await api.EvictAsync(pod, dryRun: true, scope.CancellationToken) is { } why)
                    refused.Add($"pod '{pod.Namespace()}/{pod.Name()}' may not leave '{node.Name}': {why}");
            }
        }

        return refused;
    }
}

/// <summary>Follows the version skew policy of Kubernetes.</summary>
public static class UpgradeRules
{
    /// <summary>Minor versions that a kubelet may be older than the API server.</summary>
    private const int KubeletSkew = 3;

    public static IEnumerable<ConfigurationFault> Check(
        KubernetesVersion current, string target, IReadOnlyDictionary<string, KubernetesVersion> kubelets)
    {
        if (!KubernetesVersion.TryParse(target, out var wanted))
        {
            yield return new("version", $"'{target}' is not a version; write it as v1.37.1.");
            yield break;
        }

        // A cluster that is far behind has to pass through versions that are no longer supported.
        var catchesUp = SupportedVersions.HasDropped(current) && SupportedVersions.HasDropped(wanted);
        if (!SupportedVersions.Has(wanted) && !catchesUp)
            yield return new("version", $"{wanted} is not supported; use {SupportedVersions.Range}.");
        if (wanted < current)
            yield return new("version", $"{wanted} is older than the cluster's {current}; Kubernetes has no downgrades.");
        if (wanted.Minor > current.Minor + 1)
            yield return new("version", $"{wanted} skips a minor version: go from {current} to a v1.{current.Minor + 1}.x first.");
        foreach (var (node, version) in kubelets)
        {
            if (version > wanted)
                yield return new($"nodes.{node}", $"Its kubelet {version} is newer than {wanted}.");
            else if (wanted.Minor - version.Minor > KubeletSkew)
                yield return new($"nodes.{node}",
                    $"Its kubelet {version} is more than {KubeletSkew} minors older than {wanted}; bring it up first.");
        }
    }
}

[Activity("Masterplan", "Clusters", "Records the version that the whole cluster runs now.", DisplayName = "Record new version")]
public sealed class FinishUpgrade : ClusterActivity
{
    [Required]
    [Input(DisplayName = "Version", Description = "The version that was reached.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var version = KubernetesVersion.Parse(scope.Context.Get(TargetVersion) ?? "");
        await scope.Registry.SetVersionAsync(scope.Cluster, version, scope.CancellationToken);
        return Progress.Done;
    }
}
