using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups;

/// <summary>A claim with its PersistentVolume, and the entry of the spec that chooses it.</summary>
internal sealed record BoundClaim(string Namespace, string Name, JsonObject Volume, VolumeBackupSpec? Entry)
{
    public static readonly ApiPath Volumes = ApiPath.List<V1PersistentVolume>();

    /// <summary>Null for a volume of another driver.</summary>
    public Guid? CloudId { get; } = CloudIdOf(Volume);

    public bool IsCovered => Entry is not null && CloudId is not null;

    public static List<Guid> CloudIdsOf(IEnumerable<JsonObject> volumes) => [.. volumes.Select(CloudIdOf).OfType<Guid>()];

    public static Guid? CloudIdOf(JsonObject? volume)
    {
        var isOfExoscale = volume.String("spec.csi.driver") == AddOnManifests.VolumeDriver;
        var handle = volume.String("spec.csi.volumeHandle");
        return isOfExoscale && Guid.TryParse(handle.Split('/')[^1], out var id) ? id : null;
    }

    /// <summary>Without ephemeral claims, which end with their pod.</summary>
    public static async Task<List<BoundClaim>> ListAsync(ClusterScope scope, KubernetesApi api)
    {
        var claims = await api.ItemsAsync(ApiPath.List<V1PersistentVolumeClaim>(), scope.CancellationToken);
        var volumes = await api.ItemsAsync(Volumes, scope.CancellationToken);
        var entries = scope.Plan.Spec.SavedVolumes();
        return
        [
            .. from claim in claims
               where !claim.Strings("metadata.ownerReferences.kind").Contains("Pod")
               join volume in volumes on claim.String("spec.volumeName") equals volume.String("metadata.name")
               let space = claim.String("metadata.namespace")
               let entry = entries.FirstOrDefault(one => one.Matches(space, claim.Field("metadata.labels")))
               select new BoundClaim(space, claim.String("metadata.name"), volume, entry),
        ];
    }

    public static IEnumerable<string> UsedBy(JsonObject pod) =>
        pod.Strings("spec.volumes.persistentVolumeClaim.claimName");

    public override string ToString() => $"{Namespace}/{Name}";
}
