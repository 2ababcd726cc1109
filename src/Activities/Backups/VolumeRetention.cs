using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups;

/// <summary>
/// Exoscale may refuse to delete a volume that has snapshots, or delete them too, or keep them.
/// So a volume outlives its claim until its last snapshot is gone, which is safe in all three cases.
/// </summary>
internal static class VolumeRetention
{
    /// <summary>Marks a PersistentVolume whose policy was Delete.</summary>
    public const string Mark = "masterplan/retained-for-backups";

    public static bool IsMarked(JsonObject volume) => volume.Field("metadata.annotations")?[Mark] is not null;

    public static Task BeginAsync(ClusterScope scope, KubernetesApi api, JsonObject volume) =>
        volume.String("spec.persistentVolumeReclaimPolicy") == "Delete"
            ? ChangeAsync(scope, api, volume, Verbs.Retain, Patch("Retain", isMarked: true))
            : Task.CompletedTask;

    /// <summary>If the claim is gone, the driver then deletes the volume.</summary>
    public static Task EndAsync(ClusterScope scope, KubernetesApi api, JsonObject volume)
    {
        // Somebody may just have decided to keep it.
        var patch = Patch("Delete", isMarked: false);
        patch["metadata"]!["resourceVersion"] = volume.String("metadata.resourceVersion");
        return ChangeAsync(scope, api, volume, Verbs.Release, patch);
    }

    public static JsonObject Patch(string policy, bool isMarked)
    {
        var annotations = new JsonObject { [Mark] = isMarked ? "true" : null };
        return new()
        {
            ["metadata"] = new JsonObject { ["annotations"] = annotations },
            ["spec"] = new JsonObject { ["persistentVolumeReclaimPolicy"] = policy },
        };
    }

    private static Task ChangeAsync(
        ClusterScope scope, KubernetesApi api, JsonObject volume, string verb, JsonObject patch)
    {
        var name = volume.String("metadata.name");
        return scope.ChangeAsync(
            [Change.Of(verb, Subjects.Retention, name)],
            () => api.PatchAsync(BoundClaim.Volumes.Below(name), patch, scope.CancellationToken));
    }
}
