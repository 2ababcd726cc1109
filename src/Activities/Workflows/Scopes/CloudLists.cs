using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale;
using Masterplan.Exoscale.BlockStorage;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>A list of the cloud can lag or come back short. These lists lack an expected resource only if its ID is unknown too.</summary>
internal static class CloudLists
{
    /// <summary>Expects the instances in the ledger.</summary>
    public static async Task<IReadOnlyList<Instance>> InstancesAsync(ClusterScope scope) =>
        await InstancesAsync(scope.Cloud, await scope.HeldAsync(), scope.CancellationToken);

    public static Task<IReadOnlyList<Instance>> InstancesAsync(IExoscaleApi cloud, IEnumerable<LedgerEntry> held, CancellationToken token)
    {
        var expected = held
            .Where(entry => entry.Kind == ResourceKinds.Instance && Guid.TryParse(entry.ResourceId, out _))
            .Select(entry => Guid.Parse(entry.ResourceId!));
        var instances = cloud.Instances;
        return CompleteAsync(() => instances.ListAsync(null, token), id => instances.FindAsync(id, token), one => one.Id, expected);
    }

    public static Task<IReadOnlyList<Volume>> VolumesAsync(ClusterScope scope, IEnumerable<Guid> expected)
    {
        var (storage, token) = (scope.Cloud.BlockStorage, scope.CancellationToken);
        return CompleteAsync(() => storage.ListAsync(token), id => storage.FindAsync(id, token), one => one.Id, expected);
    }

    public static Task<IReadOnlyList<VolumeSnapshot>> SnapshotsAsync(ClusterScope scope, IEnumerable<Guid> expected)
    {
        var (storage, token) = (scope.Cloud.BlockStorage, scope.CancellationToken);
        return CompleteAsync(() => storage.ListSnapshotsAsync(token), id => storage.FindSnapshotAsync(id, token), one => one.Id, expected);
    }

    private static async Task<IReadOnlyList<T>> CompleteAsync<T>(
        Func<Task<IReadOnlyList<T>>> list, Func<Guid, Task<T?>> find, Func<T, Guid> idOf, IEnumerable<Guid> expected)
        where T : class
    {
        var all = (await list()).ToList();
        foreach (var id in expected.Except(all.ConvertAll(one => idOf(one))))
        {
            if (await find(id) is { } unlisted)
                all.Add(unlisted);
        }

        return all;
    }
}
