using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

/// <summary>The way from a cluster's newest programs to an older version.</summary>
internal sealed record Rollback(KubernetesVersion Newest, KubernetesVersion Target)
{
    /// <summary>Whether an API server of a newer minor version may have stored what the older one cannot read.</summary>
    public bool NeedsProof { get; init; }

    /// <summary>Whether any kubelet or kube-proxy may have another version than the target.</summary>
    public bool ChangesNodes { get; init; }

    /// <summary>An empty version means the one before the last upgrade. Throws if there is no such way.</summary>
    public static Rollback Of(ClusterRow cluster, IEnumerable<NodeRow> nodes, UpgradeRecord? record, string version)
    {
        var subject = $"The rollback of cluster '{cluster.Name}'";
        var current = KubernetesVersion.Parse(cluster.Version);
        var ofNodes = nodes.Select(node => KubernetesVersion.Parse(node.Version ?? cluster.Version)).Append(current).Max();
        if (record is not null && !Fits(record, current))
            record = null;
        var newest = record is { IsUnfinished: true } && record.Higher > ofNodes ? record.Higher : ofNodes;
        if (version.Length == 0)
        {
            var why = record is null ? $"No upgrade to {current} is recorded" : $"It is rolled back to {current} already";
            version = Earlier(record, current, newest)
                ?? throw new ConfigurationException(subject, "version", $"{why}. To go further back, name a version with `--to`.");
        }

        if (!KubernetesVersion.TryParse(version, out var target))
            throw new ConfigurationException(subject, "version", $"'{version}' is not a version; write it as v1.36.4.");
        if (Faults(cluster.ReadSpec().Spec, current, newest, target).ToList() is { Count: > 0 } faults)
            throw new ConfigurationException(subject, faults);
        var hasOnlySoaked = record is { IsUnfinished: true, HasLeftSoak: false };
        return new(newest, target)
        {
            NeedsProof = target.Minor < (hasOnlySoaked ? ofNodes : newest).Minor,
            ChangesNodes = !hasOnlySoaked || target != ofNodes,
        };
    }

    /// <summary>Records from a backup, or a later upgrade by an earlier release, leave a record that no longer fits.</summary>
    private static bool Fits(UpgradeRecord record, KubernetesVersion current) =>
        record.Phase == UpgradePhase.RollingBack || current == (record.Phase == UpgradePhase.Upgraded ? record.Higher : record.Lower);

    private static string? Earlier(UpgradeRecord? record, KubernetesVersion current, KubernetesVersion newest)
    {
        if (record is { Phase: not UpgradePhase.RolledBack })
            return record.From;
        return newest > current ? $"{current}" : null;
    }

    private static IEnumerable<ConfigurationFault> Faults(
        ClusterSpec spec, KubernetesVersion current, KubernetesVersion newest, KubernetesVersion target)
    {
        if (target > current || target == newest)
            yield return new("version", $"{target} is not older than the cluster's {current}; `upgrade` goes forward.");
        else if (target.Major != newest.Major || target.Minor < newest.Minor - 1)
            yield return new("version", $"{target} skips a minor version: go from {newest} to a v1.{newest.Minor - 1}.x at most.");
        else if (!SupportedVersions.Has(target) && target.Minor != current.Minor && SupportedVersions.Has(current))
            yield return new("version", $"{target} is not supported; use {SupportedVersions.Range}.");
        if (!SupportedVersions.EtcdFor(target).Contains(KubernetesVersion.Parse(spec.Etcd.Version).Minor))
            yield return new("etcd.version", $"Kubernetes {target} does not work with etcd {spec.Etcd.Version}, and etcd never goes back.");
        foreach (var (path, value) in EmulationFlags.Of(spec))
        {
            if (Version.TryParse(value.Split('=')[^1], out var emulated) && emulated.Minor > target.Minor)
                yield return new(path, $"Kubernetes {target} does not start with {value}. Remove the flag with a bootstrap first.");
        }
    }
}
