using System.Reflection;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>A field that differs between two specs. A value is null if that spec lacks the field.</summary>
internal sealed record FieldChange(string Path, string? From, string? To)
{
    public override string ToString() => $"{Path}: {From ?? "(none)"} -> {To ?? "(none)"}";
}

internal static class SpecChanges
{
    /// <summary>The Kubernetes version is left out, because only an upgrade changes it.</summary>
    public static IReadOnlyList<string> Between(ClusterSpec current, ClusterSpec desired) =>
        [.. Fields(current, desired).Select(change => $"{change}")];

    internal static IReadOnlyList<FieldChange> Fields(ClusterSpec current, ClusterSpec desired)
    {
        var (before, after) = (Members(current, "").ToDictionary(), Members(desired, "").ToDictionary());
        return [.. after.Keys.Union(before.Keys)
            .Where(path => path != "kubernetes.version" && before.GetValueOrDefault(path) != after.GetValueOrDefault(path))
            .Select(
                path =>
                    new FieldChange(path, before.GetValueOrDefault(path), after.GetValueOrDefault(path)))];
    }

    /// <summary>What a higher settingsVersion brings, one sentence each.</summary>
    public static IReadOnlyList<string> OfSettings(ClusterSpec current, ClusterSpec desired) =>
        [.. SettingsVersions.Between(current.SettingsVersion, desired.SettingsVersion)];

    /// <summary>The paths of the changed fields that only an admin may change.</summary>
    public static IReadOnlyList<string> ForAdmins(ClusterSpec current, ClusterSpec desired)
    {
        var held = SpecField.AllOf(current).ToLookup(field => field.Key, StringComparer.Ordinal);
        var paths = new List<string>();
        foreach (var (field, ofRelease) in SpecField.AllOf(desired).Zip(SpecField.OffersFor(desired)))
        {
            // A new pool is compared with the defaults.
            var before = held[field.Key].FirstOrDefault() ?? ofRelease;
            if (NeedsAdmin(field, before, ofRelease))
                paths.Add(field.Path);
        }

        return paths;
    }

    /// <summary>The changes that would let an admin of this cluster reach further. The current spec is null for a new cluster.</summary>
    public static IEnumerable<ConfigurationFault> ForHostAdmins(ClusterSpec? current, ClusterSpec desired)
    {
        // Nobody has granted a new cluster its default volumes.
        var held = SpecField.AllOf(current ?? new() { AddOns = new() { Volumes = false } }).ToLookup(field => field.Key);
        foreach (var (field, ofRelease) in SpecField.AllOf(desired).Zip(SpecField.DefaultsOf(desired)))
        {
            var rule = field.Member.GetCustomAttribute<ForHostAdminsAttribute>();
            if (rule is null || field.Value.Equals(rule.Except) || !Differ(field, held[field.Key].FirstOrDefault() ?? ofRelease))
                continue;

            var way = field.Value is true ? " Write false, or ask an admin to apply it once." : "";
            yield return new(field.Path, $"Only an admin of this host may change this, because {rule.Why}.{way}");
        }
    }

    private static bool NeedsAdmin(SpecField field, SpecField before, SpecField ofRelease) => field.OnChange.ChangedBy switch
    {
        ChangedBy.Operator => false,
        ChangedBy.AdminToSwitchOff => Differ(field, before) && field.Value is false or NetworkRules.NoEncryption,
        ChangedBy.AdminUnlessDefault => Differ(field, before) && Differ(field, ofRelease),
        _ => Differ(field, before),
    };

    private static bool Differ(SpecField one, SpecField other) =>
        JsonSerializer.Serialize(one.Value) != JsonSerializer.Serialize(other.Value);

    /// <summary>A manifest may contain a Secret, even in one line. A trigger's inputs may have a webhook or a spec.</summary>
    private static bool IsDocument(string text, string path) =>
        text.Contains('\n', StringComparison.Ordinal)
        || (text.Length > 0 && path.EndsWith(".content", StringComparison.Ordinal))
        || path.EndsWith("[webhook]", StringComparison.OrdinalIgnoreCase)
        || HiddenValues.Hide(text) != text;

    private static string Digest(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..12];

    /// <summary>Unlike a chart's values, the kubelet's fields hold no secrets, except for the headers of staticPodURL.</summary>
    private static IEnumerable<(string Path, string Value)> Leaves(JsonObject fields, string path) => fields.SelectMany(field =>
    {
        var inner = $"{path}.{field.Key}".TrimStart('.');
        var json = field.Value?.ToJsonString() ?? "null";
        if (field.Key == "staticPodURLHeader")
            return [(inner, $"(values with SHA-256 {Digest(json)})")];

        // A key with a dot, as in evictionHard, would look like a path.
        var isNested = field.Value is JsonObject { Count: > 0 } nested && !nested.Any(one => one.Key.Contains('.'));
        return isNested ? Leaves(field.Value!.AsObject(), inner) : [(inner, json)];
    });

    private static IEnumerable<(string Path, string Value)> Members(object value, string path) => value switch
    {
        IReadOnlyList<WorkerPoolSpec> pools => pools.SelectMany(pool => Members(pool, $"{path}[{pool.Name}]")),
        IReadOnlyList<SpecItem> items =>
            items.DistinctBy(item => item.Identity()).SelectMany(item => Members(item, $"{path}[{item.Identity()}]")),
        FileSpec file => [(path.TrimStart('.'), $"(mode {file.Mode}, text with SHA-256 {Digest(file.Content)})")],
        SpecTree tree when path.EndsWith(".kubelet", StringComparison.Ordinal) => Leaves(tree.ToJson(), path),
        SpecTree tree when tree != SpecTree.Empty => [(path.TrimStart('.'), $"(values with SHA-256 {Digest($"{tree}")})")],
        IReadOnlyDictionary<string, string> map => map.SelectMany(pair => Members(pair.Value, $"{path}[{pair.Key}]")),
        string text when IsDocument(text, path) => [(path.TrimStart('.'), $"(text with SHA-256 {Digest(text)})")],
        _ when ClusterSpecSchema.IsSpec(value.GetType()) => ClusterSpecSchema.Members(value.GetType())
            .SelectMany(member => Members(member.GetValue(value)!, $"{path}.{SpecBinder.CamelCase(member)}")),
        _ => [(path.TrimStart('.'), JsonSerializer.Serialize(value))],
    };
}
