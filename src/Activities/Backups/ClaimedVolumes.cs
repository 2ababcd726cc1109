using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Backups;

/// <summary>Kubernetes calls a claim bound even if the cloud has deleted its volume.</summary>
internal static class ClaimedVolumes
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Notes the claims for the plan of a restore. A backup must also work without the API.
    /// </summary>
    public static async Task<List<EtcdSnapshot>> NoteAsync(ClusterScope scope, List<EtcdSnapshot> snapshots)
    {
        if (!scope.Plan.Spec.AddOns.Volumes)
            return snapshots;

        var seen = await Observed.ReadAsync(scope, "The PVCs", Patience,
            async own => await ReadAsync(own, await own.AnyApiServerAsync()));
        return snapshots.ConvertAll(one =>
            one.Etcd == EtcdCluster.Kubernetes.Id ? one with { Claims = seen.Value } : one);
    }

    /// <summary>A sentence for each claim of the running cluster whose volume is gone.</summary>
    public static async Task<IEnumerable<string>> LostAsync(ClusterScope scope, KubernetesApi api) =>
        (await FindLostAsync(scope, api)).Select(DescribeLost);

    /// <summary>As NAMESPACE/NAME.</summary>
    public static async Task<List<string>> FindLostAsync(ClusterScope scope, KubernetesApi api) =>
        scope.Plan.Spec.AddOns.Volumes && scope.FindService<IClouds>() is not null
            ? await WithoutVolumeAsync(scope, await ReadAsync(scope, api))
            : [];

    public static string DescribeLost(string claim) =>
        $"PVC {claim} has no data, because its volume was deleted. "
        + "Revert it to a backup that has its snapshot, or delete it.";

    /// <summary>A sentence for each claim that a restore would bring back without its volume.</summary>
    public static async Task<List<string>> LostSinceAsync(ClusterScope scope, EtcdBackup backup)
    {
        const string Unknown =
            "PVCs whose volumes were deleted since the backup return without their data.";
        if (backup.Of(EtcdCluster.Kubernetes).Claims is not { } claims)
            return scope.Plan.Spec.AddOns.Volumes ? [Unknown] : [];

        var seen =
            await Observed.ReadAsync(scope, "The volumes", Patience, own => WithoutVolumeAsync(own, claims));
        return seen.Value?.ConvertAll(Describe) ?? [$"{Unknown} {seen.Reason}"];

        static string Describe(string claim) =>
            $"PVC {claim} returns without its data, because its volume was deleted.";
    }

    private static async Task<Dictionary<string, Guid>> ReadAsync(ClusterScope scope, KubernetesApi api)
    {
        var claims = await BoundClaim.ListAsync(scope, api);
        return claims
            .Where(claim => claim.CloudId is not null)
            .ToDictionary(claim => $"{claim}", claim => claim.CloudId!.Value);
    }

    private static async Task<List<string>> WithoutVolumeAsync(
        ClusterScope scope, IReadOnlyDictionary<string, Guid> claims)
    {
        if (claims.Count == 0)
            return [];

        var listed = await CloudLists.VolumesAsync(scope, claims.Values);
        var staying = listed
            .Where(volume => volume.State is not (VolumeState.Deleting or VolumeState.Deleted))
            .Select(volume => volume.Id)
            .ToHashSet();
        return [.. claims.Keys.Where(claim => !staying.Contains(claims[claim]))];
    }
}
