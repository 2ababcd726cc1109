using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

/// <summary>An unfinished upgrade owns these flags. With other values, the older version may not start again.</summary>
internal static class EmulationFlags
{
    private static readonly string[] Names = ["emulated-version", "min-compatibility-version"];

    /// <summary>The paths and values of those that the spec sets.</summary>
    public static IEnumerable<(string Path, string Value)> Of(ClusterSpec spec)
    {
        (string Name, ComponentSpec Own)[] programs =
        [
            ("apiServer", spec.Kubernetes.ApiServer),
            ("controllerManager", spec.Kubernetes.ControllerManager),
            ("scheduler", spec.Kubernetes.Scheduler),
        ];
        return
            from program in programs
            from flag in Names.Where(program.Own.Flags.ContainsKey)
            select ($"kubernetes.{program.Name}.flags.{flag}", program.Own.Flags[flag]);
    }

    /// <summary>A kubelet must not be newer than the version that its API server emulates.</summary>
    public static IEnumerable<ConfigurationFault> Against(ClusterSpec spec, KubernetesVersion target) =>
        from flag in Of(spec)
        where flag.Path.EndsWith(Names[0], StringComparison.Ordinal) && flag.Value != $"1.{target.Minor}"
        where target.Minor > KubernetesVersion.Parse(spec.Kubernetes.Version).Minor
        select new ConfigurationFault(
            flag.Path,
            $"The control plane would stay at {flag.Value}, behind kubelets of {target}. Remove the flag first.");

    /// <summary>Refuses a spec that changes them before the upgrade is completed or rolled back.</summary>
    public static void Check(ClusterSpec next, ClusterRow? known, UpgradeRecords upgrades)
    {
        if (!Of(next).Any() || known?.ReadSpec().LastKnown is not { } current)
            return;

        var changed = Of(next).Except(Of(current)).ToList();
        if (changed.Count == 0 || upgrades.Find(next.Name) is not { IsUnfinished: true } upgrade)
            return;

        var message = $"With this flag, the upgrade to {upgrade.To} has no safe way back. "
            + "Complete the upgrade or roll it back first.";
        var faults = changed.ConvertAll(flag => new ConfigurationFault(flag.Path, message));
        throw new ConfigurationException($"The spec of cluster '{next.Name}'", faults);
    }
}
