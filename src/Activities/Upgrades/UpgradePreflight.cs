using Masterplan.Activities.Lifecycle.Settings;

namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Clusters",
    "Checks whether an upgrade may start: version skew, settings, Ready nodes, a healthy control plane, and pods that may "
        + "leave their nodes.",
    DisplayName = "Check upgrade")]
public sealed class UpgradePreflight : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Version", Description = "The Kubernetes version to reach, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var report = await ReadAsync(scope);
        if (report.Obstacles.Count > 0)
            return Progress.NotYet($"The upgrade may not start: {string.Join(' ', report.Obstacles)}");
        foreach (var warning in report.Warnings.Concat(report.Losses))
            scope.Context.AddExecutionLogEntry("Warning", warning);
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var report = await ReadAsync(scope);
        report.Obstacles.ForEach(scope.Preview!.Obstacles.Enqueue);
        report.Warnings.ForEach(scope.Warn);
    }

    private async Task<UpgradeReport> ReadAsync(ClusterScope scope)
    {
        var target = scope.Context.Get(TargetVersion) ?? "";
        var report = await scope.Context.GetRequiredService<UpgradeReview>().ReadAsync(scope.Plan, target, scope.CancellationToken);
        await scope.Service<SettingsReview>().AddToAsync(report, scope.Plan, target, scope.CancellationToken);
        report.VersionFaults.AddRange(UpgradeRules.Beside(scope.FindUpgrade(), target));
        if (report.VersionFaults.Count > 0)
            throw new ConfigurationException($"The upgrade of cluster '{scope.Cluster}' to {target}", report.VersionFaults);
        return report;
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
            yield return new("version", $"{wanted} is older than the cluster's {current}; `rollback` goes back.");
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

    /// <summary>An upgrade must not take the control plane back, because it checks nothing that a rollback checks.</summary>
    public static IEnumerable<ConfigurationFault> Beside(UpgradeRecord? record, string target)
    {
        if (record is not { IsUnfinished: true } || !KubernetesVersion.TryParse(target, out var wanted))
            yield break;
        if (wanted.Minor < record.Higher.Minor || (wanted == record.Lower && record.Phase != UpgradePhase.Upgrading))
            yield return new("version", $"The control plane has {record.To}. Upgrade to that, or finish with `rollback` first.");
    }
}
