using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>
/// Deletes a claim and its pods, so that it can return with a restored volume. No workload is scaled:
/// new pods stay Pending while the claim ends, and whoever creates it again gets the reserved volume.
/// </summary>
/// <param name="Claim">As the cluster has it now.</param>
/// <param name="Pods">Those that keep it from ending.</param>
/// <param name="Successor">The name of the restored PersistentVolume.</param>
internal sealed record ClaimSwap(SavedObject Claim, List<JsonObject> Pods, string Successor)
{
    /// <summary>An older backup still names the replaced volume, whose data nobody wants back.</summary>
    private const string ReplacedBy = "masterplan/replaced-by";

    /// <summary>False if the cloud has deleted the claim's volume.</summary>
    public bool HasData { get; init; }

    public IEnumerable<string> BarePods =>
        from pod in Pods
        where !pod.Strings("metadata.ownerReferences.controller").Contains("true")
        where pod.String("status.phase") is not ("Succeeded" or "Failed")
        select pod.String("metadata.name");

    public Loss Loss
    {
        get
        {
            var copy = HasData ? $"A copy stays on the volume '{Volume}'." : "Its volume was deleted.";
            var text = $"PVC {Claim.Namespace}/{Claim.Name} loses its newer changes. {copy}";
            return new(LossKind.ClaimChanges, $"{Volume}/{Claim.Backup}", text);
        }
    }

    private string Volume => ClaimFate.VolumeOf(Claim.Content);

    public static string? SuccessorOf(JsonObject? volume) =>
        (string?)volume.Field("metadata.annotations")?[ReplacedBy];

    /// <summary>The patch that keeps a replaced PersistentVolume until a person deletes it.</summary>
    public static JsonObject Retirement(string successor)
    {
        var patch = VolumeRetention.Patch("Retain", isMarked: false);
        patch["metadata"]!["annotations"]![ReplacedBy] = successor;
        return patch;
    }

    public static async Task<ClaimSwap> ReadAsync(ClusterScope scope, KubernetesApi api, SavedObject live)
    {
        var pods = await api.PagesAsync(ApiPath.List<V1Pod>(live.Namespace), scope.CancellationToken)
            .Where(pod => pod.Field("spec.nodeName") is not null && BoundClaim.UsedBy(pod).Contains(live.Name))
            .ToListAsync(scope.CancellationToken);
        return new(live, pods, RestoredVolume.NameFor(scope, live));
    }

    public async Task DeleteAsync(ClusterScope scope, KubernetesApi api)
    {
        var (id, token) = ($"{Claim.Namespace}/{Claim.Name}", scope.CancellationToken);
        var path = BoundClaim.Volumes.Below(Volume);
        var volume = await api.GetAsync(path, token);
        if (volume is not null && SuccessorOf(volume) != Successor)
        {
            var patch = Retirement(Successor);
            var change = Change.Of(Verbs.Retain, Subjects.ClaimVolume, id, detail: "current");
            await scope.ChangeAsync([change], () => api.PatchAsync(path, patch, token));
        }

        await DeleteAsync(Claim.Content, Claim.Resource.Kind, SavedObject.Claims);
        foreach (var pod in Pods)
        {
            var name = pod.String("metadata.name");
            var loss = $"Pod {Claim.Namespace}/{name} stops, and loses its temporary files.";
            scope.Foresee(new(LossKind.PodData, $"{Claim.Namespace}/{name}", loss));
            await DeleteAsync(pod, "Pod", "pods");
        }

        async Task DeleteAsync(JsonObject item, string kind, string plural)
        {
            if (item.Field("metadata.deletionTimestamp") is not null)
                return;

            var name = item.String("metadata.name");
            await scope.ChangeAsync(
                [Change.Of(Verbs.Delete, kind, $"{Claim.Namespace}/{name}")],
                () => api.DeleteAsync(ApiPath.List("v1", plural).In(Claim.Namespace).Below(name), token));
        }
    }
}
