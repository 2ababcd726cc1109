using System.Reflection;
using System.Text.RegularExpressions;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// The spellings that have only one meaning. Each was refused by earlier releases, so none changes a stored spec.
/// Any other string is left as it is, for the rules to judge.
/// </summary>
internal static partial class SpecSpellings
{
    private static readonly string[] Times = ["H:mm", "H:mm:'00'", "h:mm tt", "h:mmtt", "h tt", "htt"];

    /// <summary>The same for diskGib, diskGiB, disk_gib and disk-gib.</summary>
    public static string OfField(string name) => Separator().Replace(name, "").ToLowerInvariant();

    public static bool AreSameField(string name, string other) => OfField(name) == OfField(other);

    public static string WithoutCurlyQuotes(string text) =>
        text is ['“' or '„' or '‘', .., '”' or '“' or '’'] ? text[1..^1] : text;

    /// <summary>The words of YAML 1.1.</summary>
    public static bool? Boolean(string text) => text.Trim().ToLowerInvariant() switch
    {
        "true" or "yes" or "y" or "on" => true,
        "false" or "no" or "n" or "off" => false,
        _ => null,
    };

    public static int? Number(PropertyInfo field, string text)
    {
        if (int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var plain))
            return plain;
        if (UnitOf(field) is { } unit && Count(text, unit) is { } count)
            return count;
        if (Quantity().Match(text.Trim()) is not { Success: true } quantity)
            return null;
        var digits = quantity.Groups["number"].Value.Replace("_", "", StringComparison.Ordinal);
        var number = decimal.Parse(digits, CultureInfo.InvariantCulture) * Factor(field, quantity.Groups["unit"].Value);
        return number is { } whole and <= int.MaxValue && decimal.IsInteger(whole) ? (int)whole : null;
    }

    /// <summary>Explains why <see cref="Number"/> did not read a string that looks like a number. Empty for other strings.</summary>
    public static string NumberAdvice(PropertyInfo field, string text) => text switch
    {
        _ when field.Name == nameof(NodePoolSpec.DiskGib) && DecimalSize().IsMatch(text) =>
            " Its unit may mean powers of 1000 or of 1024. Write the size in GiB, as in 100 or 100Gi.",
        _ when UnitOf(field) is not null && DurationText.Parse(text) is not null =>
            " A duration must be a whole number of the unit in the field's name.",
        _ when Grouped().IsMatch(text) => " Its separator may mark thousands or decimals. Write only digits.",
        [_, ..] when text.All(char.IsAsciiDigit) => " It is too large.",
        _ => "",
    };

    public static string String(PropertyInfo field, string text)
    {
        var trimmed = text.Trim(' ', '\u00A0', '\u200B');
        return field.Name switch
        {
            "Version" when field.DeclaringType == typeof(ChartSpec) => trimmed,
            "Version" when field.DeclaringType == typeof(OperatingSystemSpec) => Version(trimmed, ""),
            _ when field.Name.EndsWith("Version", StringComparison.Ordinal) => Version(trimmed, "v"),
            _ when field.Name.EndsWith("Cidrs", StringComparison.Ordinal) => Address().IsMatch(trimmed) ? $"{trimmed}/32" : trimmed,
            _ when field.DeclaringType == typeof(FirewallRuleSpec) || field.DeclaringType == typeof(PodSecuritySpec) =>
                trimmed.ToLowerInvariant(),
            _ when field.DeclaringType == typeof(ImagesSpec) => trimmed,
            nameof(HookSpec.Role) when field.DeclaringType == typeof(HookSpec) => trimmed.ToLowerInvariant(),
            _ when field.DeclaringType == typeof(TriggerSpec) => trimmed,
            _ when field.DeclaringType == typeof(HookSpec) => trimmed,
            nameof(FileSpec.Mode) when field.DeclaringType == typeof(FileSpec) => OctalMode().Replace(trimmed, "0$1"),
            nameof(NodePoolSpec.KernelModules) => trimmed,
            nameof(KubernetesSpec.AutoUpgrade) =>
                trimmed.All(char.IsAsciiLetter) && Boolean(trimmed) == false ? KubernetesSpec.Off : trimmed.ToLowerInvariant(),
            nameof(MaintenanceWindowSpec.Start) => Time(trimmed),
            nameof(MaintenanceSpec.TimeZone) => TimeZoneName.Canonical(trimmed),
            nameof(ClusterSpec.Zone) => Zone().IsMatch(trimmed) ? trimmed.ToLowerInvariant() : trimmed,
            nameof(NodePoolSpec.Taints) => Effect().Replace(trimmed, effect => NodeTaintEffect(effect.Value)),
            nameof(NodePoolSpec.InstanceType) or nameof(NetworkSpec.Plugin) or nameof(AddOnsSpec.Ingress)
                or nameof(AddOnsSpec.StandbyIngress) or nameof(NetworkSpec.Encryption)
                or nameof(OperatingSystemSpec.BootMode) or nameof(ApplicationSpec.Mode)
                or nameof(KubernetesSpec.EndpointName) or nameof(KubernetesSpec.ClusterDomain) => trimmed.ToLowerInvariant(),
            nameof(ClusterSpec.Name) or nameof(NetworkSpec.PodCidr) or nameof(KubernetesSpec.ServiceCidr) or nameof(BackupSpec.Bucket)
                or nameof(OperatingSystemSpec.ImageMd5) => trimmed,
            _ => text,
        };
    }

    public static TimeSpan? UnitOf(PropertyInfo field) => field.Name switch
    {
        var name when name.EndsWith("Seconds", StringComparison.Ordinal) => TimeSpan.FromSeconds(1),
        var name when name.EndsWith("Minutes", StringComparison.Ordinal) => TimeSpan.FromMinutes(1),
        var name when name.EndsWith("Hours", StringComparison.Ordinal) => TimeSpan.FromHours(1),
        var name when name.EndsWith("Days", StringComparison.Ordinal) => TimeSpan.FromDays(1),
        _ => null,
    };

    private static int? Count(string text, TimeSpan unit)
    {
        // In a field of minutes, 90M cannot mean months.
        if (unit == TimeSpan.FromMinutes(1))
            text = text.ToLowerInvariant();

        return DurationText.Count(Grouping().Replace(text.Trim(), ""), unit);
    }

    private static decimal? Factor(PropertyInfo field, string unit) => (field.Name, unit.ToLowerInvariant()) switch
    {
        (_, "") => 1,
        (nameof(NodePoolSpec.DiskGib), "mi" or "mib") => 1m / 1024,
        (nameof(NodePoolSpec.DiskGib), "gi" or "gib") => 1,
        (nameof(NodePoolSpec.DiskGib), "ti" or "tib") => 1024,
        _ => null,
    };

    private static string Version(string text, string prefix) =>
        VersionNumbers().Match(text) is { Success: true } version ? prefix + version.Groups["numbers"].Value : text;

    private static string Time(string text) =>
        TimeOnly.TryParseExact(text, Times, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? time.ToString("HH:mm", CultureInfo.InvariantCulture)
            : text;

    private static string NodeTaintEffect(string text) =>
        Array.Find(["NoSchedule", "PreferNoSchedule", "NoExecute"], effect => AreSameField(effect, text)) ?? text;

    [GeneratedRegex(@"[-_\p{Zs}\u200B\uFEFF]")]
    private static partial Regex Separator();

    [GeneratedRegex(@"(?<=[0-9])_+|\p{Zs}(?=[A-Za-z])")]
    private static partial Regex Grouping();

    /// <summary>Only usual modes may lack their zero. 420 and 493 are the decimal forms of 0644 and 0755.</summary>
    [GeneratedRegex(@"\A(?:0o)?([4-7][04-7][04-7])\z")]
    private static partial Regex OctalMode();

    /// <summary>Three decimals could be thousands, as in 1.000.</summary>
    [GeneratedRegex(@"\A(?<number>[0-9][0-9_]{0,12}(\.[0-9]{1,2})?)\p{Zs}?(?<unit>[A-Za-z]*)\z")]
    private static partial Regex Quantity();

    [GeneratedRegex(@"\A[0-9.]+ ?[GgTt][Bb]?\z")]
    private static partial Regex DecimalSize();

    [GeneratedRegex(@"\A[0-9]{1,3}[.,][0-9]{3}\z")]
    private static partial Regex Grouped();

    [GeneratedRegex(@"\A[vV]?(?<numbers>[0-9]+\.[0-9]+\.[0-9]+(-[a-z0-9.]+)?)\z")]
    private static partial Regex VersionNumbers();

    /// <summary>Not 0.0.0.0, which may mean every address.</summary>
    [GeneratedRegex(@"\A[1-9][0-9]{0,2}(\.[0-9]{1,3}){3}\z")]
    private static partial Regex Address();

    [GeneratedRegex(@"\A[A-Za-z]{2}-[A-Za-z]+-[0-9]+\z")]
    private static partial Regex Zone();

    [GeneratedRegex(@"(?<=:)[A-Za-z_-]+\z")]
    private static partial Regex Effect();
}
