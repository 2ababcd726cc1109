namespace Masterplan.Activities.Specs;

/// <summary>Values that are likely to cause trouble. Releases have accepted them, so they are not refused.</summary>
internal static class SpecWarnings
{
    private const int SmallestWorkerDisk = 20;
    private const int SmallestMasterDisk = 30;

    /// <summary>Helm 4.2 supports Kubernetes up to 1.36, and each minor version adds one (helm.sh/docs/topics/version_skew).</summary>
    private const int KubernetesOfHelm40 = 34;

    public static IEnumerable<string> Of(ClusterSpec spec) =>
        [.. OfDisks(spec), .. OfHelm(spec, spec.Kubernetes.Version)];

    public static IEnumerable<string> OfHelm(ClusterSpec spec, string version)
    {
        if (spec.Charts.Count == 0 || !KubernetesVersion.TryParse(spec.HelmVersion, out var helm))
            yield break;

        var newest = KubernetesOfHelm40 + helm.Minor;
        if (KubernetesVersion.TryParse(version, out var kubernetes) && kubernetes.Minor > newest)
            yield return $"helmVersion: Helm {helm} supports Kubernetes up to 1.{newest}, not {version}. Choose a newer Helm.";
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
