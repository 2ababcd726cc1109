using Masterplan.Exoscale;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>Acts as the snapshot controller and as the volume driver's part for snapshots.</summary>
internal sealed class VolumeSnapshots(ApiCluster cluster)
{
    private const string Group = "snapshot.storage.k8s.io";
    private const string Snapshots = "volumesnapshots";
    private const string Contents = "volumesnapshotcontents";

    public IEnumerable<Task> Reconcile(VolumeDriver driver, ExoscaleApi api) =>
    [
        .. List(Snapshots).Where(s => !s.Flag("status", "readyToUse")).Select(snapshot => TakeAsync(driver, api, snapshot)),
        .. List(Contents).Where(c => c.Text("spec", "deletionPolicy") == "Delete" && c.Text("status", "snapshotHandle") is not null)
            .Select(content => DeleteUnusedAsync(driver, api, content)),
    ];

    /// <summary>The cloud's id of the snapshot that a claim names as its source. Null until it is ready.</summary>
    public Guid? Find(string space, JsonNode? source) =>
        source.Text("kind") == "VolumeSnapshot" && List(Snapshots, space).Find(s => s.Name() == source.Text("name")) is { } snapshot
        && List(Contents).Find(c => c.Name() == snapshot.Text("status", "boundVolumeSnapshotContentName")) is { } content
            ? IdOf(content) : null;

    private static Guid IdOf(JsonObject content) => Guid.Parse(content.Text("status", "snapshotHandle")!);

    /// <summary>Empty if the add-on for volumes is not installed, which brings these types.</summary>
    private List<JsonObject> List(string plural, string? space = null) =>
        cluster.Types.Find(Group, "v1", plural) is { } type ? [.. cluster.Objects.List(type, space)] : [];

    private async Task TakeAsync(VolumeDriver driver, ExoscaleApi api, JsonObject snapshot)
    {
        var wanted = snapshot.Text("spec", "volumeSnapshotClassName");
        var found = List("volumesnapshotclasses").Where(c => c.Text("driver") == VolumeDriver.Driver)
            .FirstOrDefault(c => wanted is null
                ? c.Text("metadata", "annotations", "snapshot.storage.kubernetes.io/is-default-class") == "true" : c.Name() == wanted);
        var claim = snapshot.Text("spec", "source", "persistentVolumeClaimName");
        var volume = cluster.Objects.List("persistentvolumes")
            .FirstOrDefault(v => v.Text("spec", "claimRef", "namespace") == snapshot.Namespace()
                && v.Text("spec", "claimRef", "name") == claim && v.Text("status", "phase") == "Bound");
        if (found is null || volume.Text("spec", "csi", "volumeHandle") is not { } handle)
            return;
        var name = $"{driver.Prefix("snapshot")}-{snapshot.Uid()}";
        var id = (await api.BlockStorage.ListSnapshotsAsync()).FirstOrDefault(s => s.Name == name)?.Id
            ?? (await driver.DoneAsync(api, api.BlockStorage.CreateSnapshotAsync(VolumeDriver.IdOf(handle), name))).ReferenceId;
        var content = Json.Of(
            ("metadata", Json.Of(("name", $"snapcontent-{snapshot.Uid()}"))),
            ("spec", Json.Of(
                ("deletionPolicy", found.Text("deletionPolicy")),
                ("driver", VolumeDriver.Driver),
                ("source", Json.Of(("volumeHandle", handle))),
                ("volumeSnapshotClassName", found.Name()),
                ("volumeSnapshotRef", Json.Of(("kind", "VolumeSnapshot"), ("namespace", snapshot.Namespace()), ("name", snapshot.Name()),
                    ("uid", snapshot.Uid()))))),
            ("status", Json.Of(("snapshotHandle", id.ToString()), ("readyToUse", true))));
        if (List(Contents).TrueForAll(c => c.Name() != content.Name()))
            cluster.Objects.Create(cluster.Types.Find(Group, "v1", Contents)!, "", content);
        cluster.Objects.Modify(cluster.Types.Find(Group, "v1", Snapshots)!, snapshot.Namespace(), snapshot.Name(),
            WriteOptions.Status, value =>
        {
            value["status"] = Json.Of(("boundVolumeSnapshotContentName", content.Name()), ("readyToUse", true));
            return value;
        });
    }

    private async Task DeleteUnusedAsync(VolumeDriver driver, ExoscaleApi api, JsonObject content)
    {
        if (List(Snapshots).Exists(s => s.Uid() == content.Text("spec", "volumeSnapshotRef", "uid")))
            return;
        await driver.DoneAsync(api, api.BlockStorage.DeleteSnapshotAsync(IdOf(content)));
        cluster.Objects.Delete(cluster.Types.Find(Group, "v1", Contents)!, "", content.Name(), new DeleteOptions());
    }
}
