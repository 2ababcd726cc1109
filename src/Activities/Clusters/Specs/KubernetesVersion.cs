using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Specs;

internal readonly record struct KubernetesVersion(int Major, int Minor, int Patch) : IComparable<KubernetesVersion>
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

/// <summary>As of January 2027.</summary>
internal static class SupportedVersions
{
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
