using Masterplan.Activities.Kubernetes;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Cloud;

/// <summary>The volume driver detaches a volume only if a VolumeAttachment is deleted. A restore loses those that are newer than the
/// backup.</summary>
[Activity("Masterplan", "Cloud", "Detaches volumes that have moved since a backup, so that they can follow their restored pods.",
    DisplayName = "Return moved volumes")]
public sealed class ReturnVolumes : CloudActivity
{
    private const string Attachments = "/apis/storage.k8s.io/v1/volumeattachments";

    /// <summary>The kubelet writes this file before it mounts a volume, and deletes it after unmounting.</summary>
    public static string MountRecord(string zone, Guid volume) => "/var/lib/kubelet/plugins/kubernetes.io/csi/csi.exoscale.com/"
        + $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{zone}/{volume}")))}/vol_data.json";

    protected override async Task<CloudStep> NextAsync(ClusterScope scope)
    {
        if (!scope.Plan.Spec.AddOns.Volumes)
            return CloudStep.Settled;
        var (api, token) = (await scope.AnyApiServerAsync(), scope.CancellationToken);
        // The cloud is read first, because a VolumeAttachment exists before its volume is attached.
        var volumes = await scope.Cloud.BlockStorage.ListAsync(token);
        var attachments = (await api.ItemsAsync(Attachments, token)).ToLookup(one => $"{one["spec"]?["source"]?["persistentVolumeName"]}");
        var names = (await api.ItemsAsync("/api/v1/persistentvolumes", token))
            .ToLookup(one => $"{one["spec"]?["csi"]?["volumeHandle"]}".Split('/')[^1], one => $"{one["metadata"]!["name"]}");
        var nodes = (await scope.Ledger.ListAsync(scope.Cluster, token)).Where(entry => entry.Kind == ResourceKinds.Instance).ToList();
        var (moved, waiting) = (new List<Volume>(), CloudStep.Settled);
        foreach (var volume in volumes.Where(one => names.Contains($"{one.Id}")
            || ClusterVolumes.IsOf(scope.Plan, one.Name, one.CreatedAt)))
        {
            var expected = names[$"{volume.Id}"].SelectMany(name => attachments[name]).ToList();
            if (volume.State == VolumeState.Detached)
                await ReportDetachedAsync(scope, api, volume, expected);
            if (nodes.Find(entry => entry.ResourceId == $"{volume.Instance?.Id}")?.Name is not { } holder
                || expected.Exists(one => $"{one["spec"]!["nodeName"]}" == holder))
                continue;
            // The Node object's list of volumes in use may still be that of the backup.
            await using var node = await scope.OpenAsync(holder);
            if (volume.State != VolumeState.Attached
                || (await node.InspectAsync([MountRecord(scope.Plan.Spec.Zone, volume.Id)], token)).Count > 0)
                waiting = CloudStep.Waiting($"Node '{holder}' still uses volume '{volume.Name}'");
            else
                moved.Add(volume);
        }

        return moved.Count == 0 ? waiting : await ClusterVolumes.DetachAsync(scope, moved);
    }

    /// <summary>The driver then attaches the volume at once.</summary>
    private static async Task ReportDetachedAsync(ClusterScope scope, KubernetesApi api, Volume volume, List<JsonObject> attachments)
    {
        foreach (var one in attachments.Where(one => $"{one["status"]?["attached"]}" == "true"
            && one["metadata"]!["deletionTimestamp"] is null))
            await scope.ChangeAsync([new(ChangeKind.Api, $"Returning volume '{volume.Name}' to node '{one["spec"]!["nodeName"]}'")],
                () => api.PatchAsync($"{Attachments}/{one["metadata"]!["name"]}/status",
                    new() { ["status"] = new JsonObject { ["attached"] = false } }, scope.CancellationToken));
    }
}
