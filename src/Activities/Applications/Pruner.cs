namespace Masterplan.Activities.Applications;

/// <summary>Deletes the objects of an inventory that left the spec, unless another entry has them now.</summary>
internal sealed class Pruner(ClusterScope scope, ClusterObjects objects)
{
    private readonly HashSet<ObjectKey> _wanted = [];

    /// <summary>Whether a kind has namespaces may be unknown yet, so an object counts with and without one.</summary>
    public void Spare(IEnumerable<ObjectKey> keys) =>
        _wanted.UnionWith(keys.SelectMany(key => new[] { key, key with { Namespace = "" } }));

    /// <summary>Deletes in reverse, and waits for each object, because its finalizer may need an earlier one.</summary>
    public async Task PruneAsync(Inventory inventory, IReadOnlyList<ObjectKey> keys)
    {
        var stay = new List<string>();
        foreach (var key in keys.Reverse())
        {
            if (await objects.FindAsync(key) is not { Live: not null } found || _wanted.Contains(found.Key))
                continue;
            if (!IsOwn(inventory, found))
                stay.Add($"{found.Key} stays, because {inventory.Title} did not create it.");
            else if (key.HoldsData() && !inventory.DeletesData)
                stay.Add($"{found.Key} stays, because {inventory.Title} did not have deleteData. Delete it with kubectl if it is unused.");
            else
                await DeleteAsync(inventory, found);
        }

        stay.ForEach(scope.Warn);
    }

    private static bool IsOwn(Inventory inventory, FoundObject found) => inventory.IsChart
        ? found.Annotation(HelmRelease.NameAnnotation) == inventory.Name
            && found.Annotation(HelmRelease.NamespaceAnnotation) == inventory.Namespace
        : found.Annotation(ManifestInstaller.Annotation) is not null;

    private async Task DeleteAsync(Inventory inventory, FoundObject found)
    {
        var contents = found.Key.IsDefinition() ? ", with every object of its kind"
            : found.Key.HoldsData() ? ", with all that it holds" : "";
        scope.Preview?.Losses.Enqueue($"{found.Key} of {inventory.Title} is deleted{contents}.");
        if (found.Live!["metadata"]!["deletionTimestamp"] is null)
        {
            // Without the policy, the pods of a Job would stay.
            await scope.ChangeAsync([new(ChangeKind.Api, $"Deleting {found.Key} of {inventory.Title}")],
                () => objects.Api.DeleteAsync($"{found.Path}?propagationPolicy=Background", scope.CancellationToken));
        }

        if (scope.Preview is null && await objects.Api.GetAsync(found.Path, scope.CancellationToken) is { } ending)
        {
            var finalizers = string.Join(", ", ending["metadata"]!["finalizers"] as JsonArray ?? []);
            throw new NotYetException($"{found.Key} is still being deleted{(finalizers.Length > 0 ? $" (finalizers: {finalizers})" : "")}");
        }
    }
}
