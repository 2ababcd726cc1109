using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Backups.Undeletion;

internal enum VolumeFate
{
    NeverBound,

    /// <summary>The cluster has the PersistentVolume, and no other claim holds it.</summary>
    Released,

    /// <summary>Only the cloud has the volume.</summary>
    Orphaned,
    Taken,
    Deleted,

    /// <summary>The PersistentVolume of another driver is gone, and nothing shows whether its data is.</summary>
    Unknown,

    /// <summary>Another cluster has the volume, and this one has no snapshot of it.</summary>
    OfOtherCluster,

    InOtherZone,

    /// <summary>The cluster that receives the claim has no volume driver.</summary>
    WithoutDriver,
}

/// <summary>What has become of the volume of a deleted claim.</summary>
internal sealed record ClaimFate(SavedObject Claim, string Volume, VolumeFate Fate)
{
    public bool CanReturn => Fate is VolumeFate.NeverBound or VolumeFate.Released or VolumeFate.Orphaned;

    public static string VolumeOf(JsonObject claim) => $"{claim["spec"]?["volumeName"]}";

    /// <summary>The claim that a PersistentVolume names, as NAMESPACE/NAME.</summary>
    public static string HolderOf(JsonObject volume) =>
        $"{volume.String("spec.claimRef.namespace")}/{volume.String("spec.claimRef.name")}";

    /// <summary>Null for a PersistentVolume of another driver.</summary>
    public static string? CloudIdOf(JsonObject? volume) => BoundClaim.CloudIdOf(volume)?.ToString();

    public static ClaimFate Of(SavedObject claim, JsonObject? saved, IReadOnlyList<JsonObject> volumes, IReadOnlySet<string> inCloud)
    {
        var name = VolumeOf(claim.Content);
        var live = volumes.FirstOrDefault(volume => $"{volume["metadata"]!["name"]}" == name);
        var id = CloudIdOf(saved ?? live);
        return new(claim, name, Decide());

        VolumeFate Decide()
        {
            if (name.Length == 0)
                return VolumeFate.NeverBound;
            if ((id is not null && !inCloud.Contains(id)) || live?["metadata"]!["deletionTimestamp"] is not null)
                return VolumeFate.Deleted;
            if (live is null && id is null)
                return VolumeFate.Unknown;
            if (live is null)
                return volumes.Any(volume => CloudIdOf(volume) == id) ? VolumeFate.Taken : VolumeFate.Orphaned;

            var isSame = id is null ? $"{live["metadata"]!["uid"]}" == $"{saved?["metadata"]!["uid"]}" : CloudIdOf(live) == id;
            if (!isSame)
                return VolumeFate.Unknown;

            var holder = live["spec"]!["claimRef"];
            var isFree = holder is null || ($"{holder["namespace"]}" == claim.Namespace && $"{holder["name"]}" == claim.Name);
            return isFree ? VolumeFate.Released : VolumeFate.Taken;
        }
    }

    public override string ToString() => Fate switch
    {
        VolumeFate.NeverBound => $"{Claim} had no volume yet, and gets a new one.",
        VolumeFate.Released or VolumeFate.Orphaned => $"{Claim}: its volume '{Volume}' still exists, and is bound again.",
        VolumeFate.Taken => $"{Claim} is left out, because another PVC has its volume '{Volume}'.",
        VolumeFate.Deleted => $"{Claim} is left out, because its volume '{Volume}' was deleted with its data.",
        VolumeFate.OfOtherCluster => CannotFollow("it belongs to another cluster, and has no snapshot"),
        VolumeFate.InOtherZone => CannotFollow("volumes and snapshots stay in their zone"),
        VolumeFate.WithoutDriver => CannotFollow("this cluster has addOns.volumes: false"),
        _ => $"{Claim} is left out, because its PersistentVolume '{Volume}' was deleted. Its data may be gone too.",
    };

    private string CannotFollow(string reason) =>
        $"{Claim} is left out. Its volume '{Volume}' cannot follow, because {reason}.";
}
