using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>A volume that has outlived its claim. The claim is NAMESPACE/NAME, and the cost is in CHF.</summary>
internal sealed record KeptVolume(string Name, string Claim, long Gib, decimal CostPerMonth)
{
    /// <summary>Whether it is deleted after its last snapshot.</summary>
    public bool IsForBackups { get; init; }

    /// <summary>Whether its claim was reverted, and has another volume now.</summary>
    public bool IsReplaced { get; init; }

    public static async Task<IEnumerable<KeptVolume>> ListAsync(ClusterScope scope, KubernetesApi api)
    {
        if (!scope.Plan.Spec.AddOns.Volumes)
            return [];

        var volumes = await api.ItemsAsync(BoundClaim.Volumes, scope.CancellationToken);
        var released = volumes.Where(IsKept).ToList();
        if (released.Count == 0 || scope.FindService<IClouds>() is null)
            return [];

        var listed = await scope.Cloud.BlockStorage.ListAsync(scope.CancellationToken);
        return
            from volume in released
            join held in listed on ClaimFate.CloudIdOf(volume) equals $"{held.Id}"
            select new KeptVolume(
                held.Name, ClaimFate.HolderOf(volume), held.Size, ClusterCost.OfVolume(held.Size))
            {
                IsForBackups = VolumeRetention.IsMarked(volume),
                IsReplaced = ClaimSwap.SuccessorOf(volume) is not null,
            };
    }

    public override string ToString()
    {
        var owner = IsReplaced ? $"that PVC {Claim} had before its revert" : $"of the deleted PVC {Claim}";
        var kept = IsForBackups ? "is kept while it has snapshots" : "is kept";
        return $"Volume '{Name}' ({Gib} GiB) {owner} {kept}, and costs about CHF {CostPerMonth:0.00} a month.";
    }

    public static bool IsKept(JsonObject volume) =>
        (string?)volume["status"]?["phase"] == "Released" && (string?)volume["spec"]!["persistentVolumeReclaimPolicy"] == "Retain";
}
