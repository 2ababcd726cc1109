using Masterplan.Activities.Kubernetes;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Cloud;

/// <summary>The volume driver detaches a volume only if a VolumeAttachment is deleted. A restore loses those that are newer than the
/// backup.</summary>
[Activity("Masterplan", "Cloud", "Detaches volumes that have moved since a backup, so that they can follow their restored pods.",
    DisplayName = "Return moved volumes")]
public sealed class ReturnVolumes : CloudActivity, IPreviewed
{
    private const string Attachments = "/apis/storage.k8s.io/v1/volumeattachments";
    private const string Plugins = "/var/lib/kubelet/plugins/kubernetes.io/csi";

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
            if (volume.State != VolumeState.Attached || await IsUsedAsync(scope, holder, volume, names[$"{volume.Id}"].Append(volume.Name)))
                waiting = CloudStep.Waiting($"Node '{holder}' still uses volume '{volume.Name}'");
            else
                moved.Add(volume);
        }

        return moved.Count == 0 ? waiting : await ClusterVolumes.DetachAsync(scope, moved);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeAsync("Volumes return to the nodes that they had at the time of the backup.");

    /// <summary>Asks the node, because the Node object's list of volumes in use may still be that of the backup.</summary>
    private static async Task<bool> IsUsedAsync(ClusterScope scope, string holder, Volume volume, IEnumerable<string> names)
    {
        await using var node = await scope.OpenAsync(holder);
        // The kubelet keeps a record from before it mounts a file system or maps a raw device, until it has released it.
        var handle = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{scope.Plan.Spec.Zone}/{volume.Id}")));
        var folders = names.Distinct().Select(name => $"volumeDevices/{name}/data").Append($"csi.exoscale.com/{handle}");
        if ((await node.InspectAsync([.. folders.Select(folder => $"{Plugins}/{folder}/vol_data.json")], scope.CancellationToken)).Any())
            return true;
        // A virtio serial number has 20 characters. findmnt exits with 1 if nothing matches.
        var disk = $"/dev/disk/by-id/virtio-{volume.Id.ToString()[..20]}";
        return await node.RunAsync(new("findmnt", "--source", disk), scope.CancellationToken) is not { ExitCode: 1 };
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
