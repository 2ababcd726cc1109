namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Values that are likely to cause trouble. Releases have accepted them, so they are not refused.</summary>
internal static class SpecWarnings
{
    private const int SmallestWorkerDisk = 20;
    private const int SmallestMasterDisk = 30;

    /// <summary>Helm 4.2 supports Kubernetes up to 1.36, and each minor version adds one (helm.sh/docs/topics/version_skew).</summary>
    private const int KubernetesOfHelm40 = 34;

    public static IEnumerable<string> Of(ClusterSpec spec) =>
        [.. OfDisks(spec), .. OfPrograms(spec), .. OfCare(spec), .. OfHelm(spec, spec.Kubernetes.Version)];

    public static IEnumerable<string> OfHelm(ClusterSpec spec, string version)
    {
        if (spec.Charts.Count == 0 || !KubernetesVersion.TryParse(spec.HelmVersion, out var helm))
            yield break;

        var newest = KubernetesOfHelm40 + helm.Minor;
        if (KubernetesVersion.TryParse(version, out var kubernetes) && kubernetes.Minor > newest)
            yield return $"helmVersion: Helm {helm} supports Kubernetes up to 1.{newest}, not {version}. Choose a newer Helm.";
    }

    private static IEnumerable<string> OfCare(ClusterSpec spec)
    {
        if (spec.Repair.Masters && (!spec.Repair.Enabled || spec.Masters.Count == 1))
            yield return "repair.masters: It has no effect without repair.enabled: true and at least three masters.";
        if (spec.Kubernetes is { AutoUpgradeFollows.Length: > 0, AutoUpgrade: KubernetesSpec.Off })
            yield return "kubernetes.autoUpgradeFollows: It has no effect without kubernetes.autoUpgrade: patch.";
    }

    /// <summary>Flatcar mounts /etc with noexec since 4628 (flatcar/Flatcar#2166).</summary>
    private static IEnumerable<string> OfPrograms(ClusterSpec spec)
    {
        var kubernetes = spec.Kubernetes;
        (string Path, IReadOnlyList<FileSpec> Files)[] owners =
        [
            .. spec.Pools().Select(pool => (pool.Path, pool.Pool.Files)),
            ("kubernetes.apiServer", kubernetes.ApiServer.Files),
            ("kubernetes.controllerManager", kubernetes.ControllerManager.Files),
            ("kubernetes.scheduler", kubernetes.Scheduler.Files),
            ("kubernetes.kubeProxy", kubernetes.KubeProxy.Files),
        ];
        return
            from owner in owners
            from file in owner.Files
            where file.Path.StartsWith("/etc/", StringComparison.Ordinal)
            where file.Mode.Any(digit => digit is '1' or '3' or '5' or '7')
            select $"{owner.Path}.files: Flatcar runs no program below /etc. Move {file.Path} to /opt.";
    }

    private static IEnumerable<string> OfDisks(ClusterSpec spec)
    {
        foreach (var (path, _, pool) in spec.Pools())
        {
            var smallest = pool is WorkersSpec ? SmallestWorkerDisk : SmallestMasterDisk;
            if (pool.DiskGib < smallest)
                yield return $"{path}.diskGib: Flatcar takes 6 of the {pool.DiskGib} GiB, so the disk may fill up. Use {smallest} or more.";
        }
    }
}
