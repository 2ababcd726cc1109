using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>Knows which objects the spec wants, and which belong to entries that have left it.</summary>
internal sealed class Owners(List<ApplicationSpec> entries, IReadOnlyList<Inventory> inventories)
{
    private readonly HashSet<ObjectKey> _wanted = [];

    public List<Inventory> Leaving { get; } = [.. inventories.Where(held => !entries.Exists(held.IsOf))];

    /// <summary>Whether a chart may meet objects that its predecessor still has.</summary>
    public bool HasPredecessors => Leaving.Count > 0 || LeftByManifests.Any();

    private IEnumerable<ObjectKey> LeftByManifests => inventories
        .Where(held => held is { IsChart: false, IsOnce: false })
        .SelectMany(held => held.Objects.Concat(held.Stale))
        .Where(key => !Wants(key));

    public static bool IsOwn(Inventory inventory, FoundObject found) => inventory.IsChart
        ? IsOfRelease(found, inventory.Name, inventory.Namespace)
        : found.Annotation(ManifestInstaller.Annotation) is not null;

    /// <summary>Whether a kind has namespaces may be unknown yet, so an object counts with and without one.</summary>
    public void Want(IEnumerable<ObjectKey> keys) =>
        _wanted.UnionWith(keys.SelectMany(key => new[] { key, key with { Namespace = "" } }));

    public bool Wants(ObjectKey key) => _wanted.Contains(key);

    /// <summary>An entry wants the object, or an add-on or another chart has taken it over.</summary>
    public bool HasSuccessor(Inventory inventory, FoundObject found)
    {
        var otherCharts = entries.Where(entry => entry is ChartSpec && !inventory.IsOf(entry));
        return Wants(found.Key)
            || found.IsOfAddOn
            || otherCharts.Any(chart => IsOfRelease(found, chart.Name, chart.Namespace));
    }

    public bool IsOfStayingChart(FoundObject found) =>
        entries.Exists(entry => entry is ChartSpec && IsOfRelease(found, entry.Name, entry.Namespace));

    public bool IsOfLeavingChart(FoundObject found) =>
        Leaving.Exists(held => held is { IsChart: true, IsOnce: false } && IsOwn(held, found));

    public bool IsLeftByManifest(FoundObject found) =>
        found.Annotation(ManifestInstaller.Annotation) is not null
        && !Wants(found.Key)
        && LeftByManifests.Any(key => found.Key == key || found.Key == key with { Namespace = "" });

    private static bool IsOfRelease(FoundObject found, string name, string space) =>
        found.Annotation(HelmRelease.NameAnnotation) == name
        && found.Annotation(HelmRelease.NamespaceAnnotation) == space;
}
