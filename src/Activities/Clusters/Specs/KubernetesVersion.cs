using System.Text.RegularExpressions;

namespace Masterplan.Activities.Specs;

public readonly record struct KubernetesVersion(int Major, int Minor, int Patch) : IComparable<KubernetesVersion>
{
    private static readonly Regex Pattern = new(@"^v([0-9]{1,4})\.([0-9]{1,4})\.([0-9]{1,4})\z");

    public static bool TryParse(string? text, out KubernetesVersion version)
    {
        var match = Pattern.Match(text ?? "");
        version = match.Success ? new(Number(1), Number(2), Number(3)) : default;
        return match.Success;

        int Number(int group) => int.Parse(match.Groups[group].ValueSpan);
    }

    public static KubernetesVersion Parse(string text) =>
        TryParse(text, out var version) ? version : throw new FormatException($"'{text}' is not a version; write it as v1.36.5.");

    public int CompareTo(KubernetesVersion other) => (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));

    public static bool operator <(KubernetesVersion left, KubernetesVersion right) => left.CompareTo(right) < 0;

    public static bool operator >(KubernetesVersion left, KubernetesVersion right) => left.CompareTo(right) > 0;

    public static bool operator <=(KubernetesVersion left, KubernetesVersion right) => left.CompareTo(right) <= 0;

    public static bool operator >=(KubernetesVersion left, KubernetesVersion right) => left.CompareTo(right) >= 0;

    public override string ToString() => $"v{Major}.{Minor}.{Patch}";
}

/// <summary>As of December 2026.</summary>
public static class SupportedVersions
{
    public const string Kubernetes = "v1.36.5";
    public const string Etcd = "v3.6.17";
    public const string OperatingSystem = "4757.2.4";
    public const string Flannel = "v0.28.11";
    public const string CniPlugins = "v1.9.1";
    public const string FlannelCniPlugin = "v1.9.1-flannel3";
    public const string Helm = "v4.3.2";

    /// <summary>
    /// New specs name it. A spec without a version keeps the default above.
    /// Raise it only to a release that two independent sources confirm, because no node boots without its kubelet.
    /// These are k3s v1.36.6+k3s1, and kubeadm's pulls of registry.k8s.io/kube-apiserver:v1.36.6 in public logs.
    /// </summary>
    internal const string NewestPatch = "v1.36.6";

    /// <summary>Installed with every Kubernetes version, although F5 tested it only up to 1.36.</summary>
    public const string NginxIngress = "5.5.4";

    /// <summary>Installed with every Kubernetes version, although upstream recommends the cluster's own minor version.</summary>
    public const string ClusterAutoscaler = "v1.36.1";

    /// <summary>Support of 1.35 ends in February 2027.</summary>
    public const int OldestNewMinor = 36;

    /// <summary>By minor version of Kubernetes.</summary>
    private static readonly SortedDictionary<int, int[]> EtcdMinors = new() { [35] = [6], [36] = [6], [37] = [6, 7], [38] = [6, 7] };

    public static string Range => $"v1.{OldestMinor}.x to v1.{NewestMinor}.x";

    private static int OldestMinor => OldestKubernetes.Lower(EtcdMinors.Keys.First());

    private static int NewestMinor => EtcdMinors.Keys.Last();

    public static bool Has(KubernetesVersion version) =>
        version.Major == 1 && version.Minor >= OldestMinor && version.Minor <= NewestMinor;

    /// <summary>Older than every supported version. Clusters that still run it keep working.</summary>
    public static bool HasDropped(KubernetesVersion version) => version.Major == 1 && version.Minor < OldestMinor;

    public static IReadOnlyList<int> EtcdFor(KubernetesVersion version) =>
        Has(version)
            ? EtcdMinors[Math.Max(version.Minor, EtcdMinors.Keys.First())]
            : [.. EtcdMinors.Values.SelectMany(minors => minors).Distinct()];
}
