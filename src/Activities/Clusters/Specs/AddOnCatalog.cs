namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// What the rules of a spec need to know about an add-on. The records are in the folder AddOns.
/// </summary>
internal interface IAddOn
{
    AddOnPlacement Placement { get; }

    /// <summary>The paths of the spec's fields that name its images.</summary>
    IReadOnlyList<string> Images { get; }

    bool IsWanted(ClusterSpec spec);
}

/// <summary>The node without which an add-on's pods never start.</summary>
internal enum AddOnPlacement
{
    UntaintedWorker,
    UntaintedNode,
    AnyNode,
}

internal static class AddOnCatalog
{
    private const string Manifests = "AddOns/";

    /// <summary>Ordered by name. The manifest metrics-server.yaml has the record MetricsServerAddOn.</summary>
    public static IReadOnlyList<IAddOn> All { get; } = Load();

    /// <summary>Looks the records up by name, because loading every type of the assembly would slow down each command.</summary>
    private static List<IAddOn> Load()
    {
        var assembly = typeof(AddOnCatalog).Assembly;
        var manifests = assembly.GetManifestResourceNames().Where(name => name.StartsWith(Manifests, StringComparison.Ordinal));
        var addOns = new List<IAddOn>();
        foreach (var manifest in manifests.Order(StringComparer.Ordinal))
        {
            var record = Path.GetFileNameWithoutExtension(manifest).Replace("-", "", StringComparison.Ordinal) + "AddOn";
            var type = assembly.GetType(
                $"Masterplan.Activities.AddOns.{record}", throwOnError: false, ignoreCase: true)
                ?? throw new InvalidOperationException($"The manifest {manifest} has no record named {record}.");
            addOns.Add((IAddOn)Activator.CreateInstance(type)!);
        }

        return addOns;
    }
}
