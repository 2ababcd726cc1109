using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Interlocks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Clusters",
    "Checks whether an upgrade may start: "
        + "version skew, settings, Ready nodes, a healthy control plane, and pods that may leave their nodes.",
    DisplayName = "Check upgrade")]
public sealed class UpgradePreflight : ClusterActivity, IPreviewed, ISafeguard
{
    [Required]
    [Input(DisplayName = "Version", Description = "The Kubernetes version to reach, as v1.37.1.")]
    public Input<string> TargetVersion { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var report = await ReadAsync(scope);
        if (report.Obstacles.Count > 0)
        {
            var obstacles = string.Join(' ', report.Obstacles);
            return Progress.NotYet(new Cause.UpgradeBlocked(), $"The upgrade may not start: {obstacles}");
        }

        foreach (var warning in report.Warnings.Concat(report.Losses))
            scope.Context.AddExecutionLogEntry("Warning", warning);

        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var report = await ReadAsync(scope);
        report.Obstacles.ForEach(scope.Obstruct);
        report.Warnings.ForEach(scope.Warn);
    }

    /// <summary>Masters that an earlier run of the same plan removes are still members of etcd.</summary>
    private static ClusterPlan WithPresentMasters(ClusterScope scope) =>
        scope.SpecBeforePlan is { } stored && stored.Masters.Count > scope.Plan.Masters.Count
            ? new(scope.Plan.Spec with { Masters = stored.Masters })
            : scope.Plan;

    private async Task<UpgradeReport> ReadAsync(ClusterScope scope)
    {
        var target = scope.Context.Get(TargetVersion) ?? "";
        var review = scope.Context.GetRequiredService<UpgradeReview>();
        var report = await review.ReadAsync(WithPresentMasters(scope), target, scope.CancellationToken);
        await scope.Service<SettingsReview>().AddToAsync(report, scope.Plan, target, scope.CancellationToken);
        report.VersionFaults.AddRange(UpgradeRules.Beside(scope.FindUpgrade(), target));

        if (report.VersionFaults.Count > 0)
        {
            var subject = $"The upgrade of cluster '{scope.Cluster}' to {target}";
            throw new ConfigurationException(subject, report.VersionFaults);
        }

        return report;
    }
}

/// <summary>Follows the version skew policy of Kubernetes.</summary>
internal static class UpgradeRules
{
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

        var nextMinor = current.Minor + 1;
        if (wanted.Minor > nextMinor)
            yield return new("version", $"{wanted} skips a minor version: go from {current} to a v1.{nextMinor}.x first.");

        foreach (var (node, version) in kubelets)
        {
            if (KubeletFault(version, wanted) is { } fault)
                yield return new($"nodes.{node}", fault);
        }
    }

    /// <summary>An upgrade must not take the control plane back, because it checks nothing that a rollback checks.</summary>
    public static IEnumerable<ConfigurationFault> Beside(UpgradeRecord? record, string target)
    {
        if (record is not { IsUnfinished: true } || !KubernetesVersion.TryParse(target, out var wanted))
            yield break;

        var goesBack = wanted.Minor < record.Higher.Minor
            || (wanted == record.Lower && record.Phase != UpgradePhase.Upgrading);
        if (!goesBack)
            yield break;

        var fault = $"The control plane has {record.To}. Upgrade to that, or finish with `rollback` first.";
        yield return new("version", fault);
    }

    private static string? KubeletFault(KubernetesVersion version, KubernetesVersion wanted)
    {
        if (version > wanted)
            return $"Its kubelet {version} is newer than {wanted}.";
        if (wanted.Minor - version.Minor > VersionSkew.OfNodes)
            return $"Its kubelet {version} is more than {VersionSkew.OfNodes} minors older than {wanted}; bring it up first.";

        return null;
    }
}
