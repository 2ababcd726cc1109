using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>Deletes the objects of an inventory that left the spec, unless another entry has them now.</summary>
internal sealed class Pruner(ClusterScope scope, ClusterObjects objects, Owners owners)
{
    private readonly SparedObjects _spared = new(scope);

    /// <summary>The whole entry has left the spec.</summary>
    public async Task RemoveAsync(Inventory inventory)
    {
        var entry = SparedObjects.KeyOf(inventory);
        if (inventory.IsOnce || _spared.Has(entry))
        {
            _spared.Add([entry, .. inventory.Objects, .. inventory.Stale]);
            scope.Warn($"The objects of {inventory.Title} stay, because its mode was once.");
        }
        else
        {
            if (inventory.IsChart)
                await new ChartInstaller(scope, objects, inventory, owners).UninstallAsync();

            // In a preview, the objects that Helm deletes still exist.
            var left = inventory.Objects.Where(key => !inventory.IsChart || scope.Preview is null || key.HoldsData());
            await PruneAsync(inventory, [.. left.Union(inventory.Stale)]);
        }

        await scope.ChangeAsync(
            [Change.Of(Verbs.Delete, Subjects.Inventory, inventory.Name, cause: inventory.Title)],
            () => objects.Api.DeleteAsync(inventory.Path, scope.CancellationToken));
        DurableActivity.RenewDeadline(scope.Context);
    }

    public async Task PruneStaleAsync(Inventory inventory)
    {
        if (inventory.IsOnce)
            _spared.Add(inventory.Stale);
        else
            await PruneAsync(inventory, inventory.Stale);

        inventory.Stale = [];
        await inventory.SaveAsync(scope, objects.Api);
        DurableActivity.RenewDeadline(scope.Context);
    }

    /// <summary>Deletes in reverse, and waits for each object, because its finalizer may need an earlier one.</summary>
    private async Task PruneAsync(Inventory inventory, IReadOnlyList<ObjectKey> keys)
    {
        var stay = new List<string>();
        foreach (var key in keys.Reverse())
        {
            if (await objects.FindAsync(key) is not { Live: not null } found || owners.HasSuccessor(inventory, found))
                continue;
            if (key.HoldsData() && !inventory.DeletesData)
                _spared.Add(key);

            if (!Owners.IsOwn(inventory, found))
                stay.Add($"{found.Key} stays, because {inventory.Title} did not create it.");
            else if (key.HoldsData() && !inventory.DeletesData)
                stay.Add($"{found.Key} stays, because {inventory.Title} did not have deleteData. Delete it with kubectl if it is unused.");
            else if (_spared.Has(key))
                stay.Add($"{found.Key} stays, because it was kept when it left the spec.");
            else
                await DeleteAsync(inventory, found);
        }

        stay.ForEach(scope.Warn);
    }

    private async Task DeleteAsync(Inventory inventory, FoundObject found)
    {
        var contents = found.Key.IsDefinition() ? ", with every object of its kind"
            : found.Key.HoldsData() ? ", with all that it holds" : "";
        FutureCluster.Of(scope)?.NoteDeleted(found.Key.Id());
        await DependentData.PreviewAsync(scope, objects.Api, found);
        var text = $"{found.Key} of {inventory.Title} is deleted{contents}.";

        // A plan cannot know what Helm leaves behind, so the consent to a chart's change covers its objects without data.
        if (found.Key.HoldsData())
            await new DataLoss($"Delete {found.Key}", new Loss(LossKind.StoredObject, $"{found.Key}", text)).ConfirmAsync(scope);
        else if (scope.Preview is not null || !inventory.IsChart)
            await DataLoss.OfResource($"Delete {found.Key}", new(LossKind.Workload, $"{found.Key}", text)).ConfirmAsync(scope);

        if (found.Live!["metadata"]!["deletionTimestamp"] is null)
        {
            // Without the policy, the pods of a Job would stay.
            await scope.ChangeAsync([found.Key.ChangeBy(Verbs.Delete, inventory.Title)],
                () => objects.Api.DeleteInBackgroundAsync(found.Path, scope.CancellationToken));
        }

        if (await scope.ObserveAsync(() => objects.Api.GetAsync(found.Path, scope.CancellationToken)) is { } ending)
        {
            var finalizers = string.Join(", ", ending["metadata"]!["finalizers"] as JsonArray ?? []);
            throw new NotYetException($"{found.Key} is still being deleted{(finalizers.Length > 0 ? $" (finalizers: {finalizers})" : "")}");
        }
    }
}
