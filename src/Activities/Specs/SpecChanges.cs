namespace Masterplan.Activities.Specs;

public static class SpecChanges
{
    /// <summary>The Kubernetes version is left out, because only an upgrade changes it.</summary>
    public static IReadOnlyList<string> Between(ClusterSpec current, ClusterSpec desired)
    {
        var (before, after) = (Members(current, "").ToDictionary(), Members(desired, "").ToDictionary());
        return [.. after.Keys.Union(before.Keys)
            .Where(path => path != "kubernetes.version" && before.GetValueOrDefault(path) != after.GetValueOrDefault(path))
            .Select(path => $"{path}: {before.GetValueOrDefault(path, "(none)")} -> {after.GetValueOrDefault(path, "(none)")}")];
    }

    /// <summary>What a higher settingsVersion brings, one sentence each.</summary>
    public static IReadOnlyList<string> OfSettings(ClusterSpec current, ClusterSpec desired) =>
        [.. SettingsVersions.Between(current.SettingsVersion, desired.SettingsVersion)];

    private static IEnumerable<(string Path, string Value)> Members(object value, string path) => value switch
    {
        IReadOnlyList<WorkerPoolSpec> pools => pools.SelectMany(pool => Members(pool, $"{path}[{pool.Name}]")),
        IReadOnlyDictionary<string, string> map => map.SelectMany(pair => Members(pair.Value, $"{path}[{pair.Key}]")),
        string text when text.Contains('\n', StringComparison.Ordinal) =>
            [(path.TrimStart('.'), $"(text with SHA-256 {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..12]})")],
        _ when ClusterSpecSchema.IsSpec(value.GetType()) => ClusterSpecSchema.Members(value.GetType())
            .SelectMany(member => Members(member.GetValue(value)!, $"{path}.{SpecBinder.CamelCase(member)}")),
        _ => [(path.TrimStart('.'), JsonSerializer.Serialize(value))],
    };
}
