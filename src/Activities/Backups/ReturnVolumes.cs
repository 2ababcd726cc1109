using k8s.Models;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Backups;

/// <summary>The volume driver detaches a volume only if a VolumeAttachment is deleted. A restore loses those that are newer than the
/// backup.</summary>
[Activity("Masterplan", "Cloud",
    "Detaches volumes that have moved since a backup, so that they can follow their restored pods.",
    DisplayName = "Return moved volumes")]
public sealed class ReturnVolumes : CloudActivity, IPreviewed
{
    private static readonly ApiPath Attachments = ApiPath.List<V1VolumeAttachment>();

    private protected override async Task<Progress> NextAsync(ClusterScope scope)
    {
        if (!scope.Plan.Spec.AddOns.Volumes)
            return Progress.Done;

        var api = await scope.AnyApiServerAsync();
        var token = scope.CancellationToken;
        var persistent = await api.ItemsAsync(BoundClaim.Volumes, token);

        // The cloud is read first, because a VolumeAttachment exists before its volume is attached.
        var volumes = await CloudLists.VolumesAsync(scope, BoundClaim.CloudIdsOf(persistent));
        var attachments = await AttachmentsByVolumeNameAsync(api, token);
        var namesById = persistent.ToLookup(one => $"{BoundClaim.CloudIdOf(one)}", one => one.String("metadata.name"));
        var resources = await scope.Ledger.ListAsync(scope.Cluster, token);
        var nodes = resources.Where(entry => entry.Kind == ResourceKinds.Instance).ToList();

        var moved = new List<Volume>();
        var waiting = Progress.Done;
        var ofCluster = volumes.Where(one =>
            namesById.Contains($"{one.Id}") || ClusterVolumes.IsOf(scope.Plan, one.Name, one.CreatedAt));
        foreach (var volume in ofCluster)
        {
            var names = namesById[$"{volume.Id}"];
            var expected = names.SelectMany(name => attachments[name]).ToList();
            if (volume.State == VolumeState.Detached)
                await ReportDetachedAsync(scope, api, volume, expected);

            var holder = nodes.Find(entry => entry.ResourceId == $"{volume.Instance?.Id}")?.Name;
            if (holder is null || expected.Exists(one => NodeNameOf(one) == holder))
                continue;

            if (volume.State != VolumeState.Attached || await IsUsedAsync(scope, holder, volume, names.Append(volume.Name)))
                waiting = CloudOrders.Wait($"Node '{holder}' still uses volume '{volume.Name}'");
            else
                moved.Add(volume);
        }

        return moved.Count == 0 ? waiting : await ClusterVolumes.DetachAsync(scope, moved);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeAsync("Volumes return to the nodes that they had at the time of the backup.");

    private static async Task<ILookup<string, JsonObject>> AttachmentsByVolumeNameAsync(
        KubernetesApi api, CancellationToken cancellationToken)
    {
        var attachments = await api.ItemsAsync(Attachments, cancellationToken);
        return attachments.ToLookup(one => $"{one["spec"]?["source"]?["persistentVolumeName"]}");
    }

    /// <summary>Asks the node, because the Node object's list of volumes in use may still be that of the backup.</summary>
    private static async Task<bool> IsUsedAsync(
        ClusterScope scope, string holder, Volume volume, IEnumerable<string> names)
    {
        await using var node = await scope.OpenAsync(holder);

        // The kubelet keeps a record from before it mounts a file system or maps a raw device, until it has released it.
        var paths = names.Distinct()
            .Select(name => $"{VolumePaths.Plugins}/volumeDevices/{name}/data")
            .Append(VolumePaths.Staging($"{scope.Plan.Spec.Zone}/{volume.Id}"))
            .Select(folder => $"{folder}/vol_data.json");
        var records = await node.InspectAsync([.. paths], scope.CancellationToken);
        if (records.Count > 0)
            return true;

        // findmnt exits with 1 if nothing matches.
        var disk = VolumePaths.Disk(volume.Id);
        var result = await node.AskAsync(new("findmnt", "--source", disk), scope.CancellationToken);
        return result is not { ExitCode: 1 };
    }

    /// <summary>The driver then attaches the volume at once.</summary>
    private static async Task ReportDetachedAsync(
        ClusterScope scope, KubernetesApi api, Volume volume, List<JsonObject> attachments)
    {
        foreach (var attachment in attachments.Where(IsReportedAttached))
        {
            var change = Change.Of(Verbs.Return, Subjects.Volume, volume.Name, NodeNameOf(attachment));
            var path = Attachments.Below($"{attachment["metadata"]!["name"]}").Below("status");
            var patch = new JsonObject { ["status"] = new JsonObject { ["attached"] = false } };
            await scope.ChangeAsync([change], () => api.PatchAsync(path, patch, scope.CancellationToken));
        }
    }

    private static string NodeNameOf(JsonObject attachment) => $"{attachment["spec"]!["nodeName"]}";

    private static bool IsReportedAttached(JsonObject attachment)
    {
        var isAttached = $"{attachment["status"]?["attached"]}" == "true";
        return isAttached && attachment["metadata"]!["deletionTimestamp"] is null;
    }
}
