using Masterplan.Rehearsal.Cloud.Resources;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>An instance takes only a few volumes. The driver reports that in a CSINode, and the scheduler respects it.</summary>
internal sealed class VolumeSlots(ApiCluster cluster)
{
    public void Report()
    {
        var nodes = cluster.Objects.List("nodes").Select(node => node.Name()).ToList();
        var reported = cluster.Objects.List("csinodes").ToList();
        foreach (var orphan in reported.ExceptBy(nodes, one => one.Name()))
            cluster.Objects.Delete("csinodes", orphan);
        foreach (var node in nodes.Except(reported.Select(one => one.Name())))
            cluster.Objects.Create("csinodes", "", CsiNode(node));
    }

    public bool Suffice(JsonObject pod, IEnumerable<JsonObject> neighbours)
    {
        var own = VolumesOf(pod).ToList();
        return own.Count == 0
            || neighbours.Where(IsUnfinished).SelectMany(VolumesOf).Union(own).Count() <= BlockStorageResource.MostPerInstance;
    }

    private static bool IsUnfinished(JsonObject pod) => pod.Text("status", "phase") is not ("Succeeded" or "Failed");

    private static JsonObject CsiNode(string name)
    {
        var allocatable = Json.Of(("count", BlockStorageResource.MostPerInstance));
        var driver = Json.Of(("name", VolumeDriver.Driver), ("nodeID", name), ("allocatable", allocatable));
        return Json.Of(("metadata", Json.Of(("name", name))), ("spec", Json.Of(("drivers", new JsonArray(driver)))));
    }

    private IEnumerable<string> VolumesOf(JsonObject pod) =>
        from claim in VolumeDriver.Claims(pod)
        let name = cluster.Objects.Find("persistentvolumeclaims", pod.Namespace(), claim).Text("spec", "volumeName") ?? ""
        where cluster.Objects.Find("persistentvolumes", "", name).Text("spec", "csi", "driver") == VolumeDriver.Driver
        select name;
}
