using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.BlockStorage;
using Masterplan.Exoscale.Operations;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>Acts as Exoscale's CSI driver while one of its pods is ready. Uses the cluster's own, limited API key.</summary>
internal sealed class VolumeDriver(ApiCluster cluster)
{
    internal const string Driver = "csi.exoscale.com";
    private const string App = "exoscale-csi-controller";
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UnmountPatience = TimeSpan.FromMinutes(6);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _unwantedSince = new(StringComparer.Ordinal);
    private readonly VolumeSnapshots _snapshots = new(cluster);

    /// <summary>Containers start only after all volumes of the driver are attached to their node. It mounts no shared volume.</summary>
    public static bool HasVolumes(ApiCluster cluster, JsonObject pod) =>
        Claims(pod).Select(name => cluster.Objects.Find("persistentvolumeclaims", pod.Namespace(), name).Text("spec", "volumeName"))
            .Where(volume => !IsOwnVolume(cluster.Objects.Find("persistentvolumes", "", volume ?? "")))
            .All(volume => !IsShared(cluster.Objects.Find("persistentvolumes", "", volume ?? ""))
                && cluster.Objects.List("volumeattachments").Any(a => a.Text("spec", "source", "persistentVolumeName") == volume
                    && a.NodeName() == pod.NodeName() && a.Flag("status", "attached")));

    public static IEnumerable<string> Claims(JsonObject pod) =>
        pod.Items("spec", "volumes").Select(volume => volume.Text("persistentVolumeClaim", "claimName")).OfType<string>();

    public async Task ReconcileAsync()
    {
        MarkLostClaims();
        BindOwnVolumes();

        // Kubelets keep the CSINodes, also while the controller is away.
        if (cluster.Objects.Find("daemonsets", "kube-system", "exoscale-csi-node") is not null)
            new VolumeSlots(cluster).Report();

        if (!cluster.Objects.List("pods", "kube-system").Any(p => p.Text("metadata", "labels", "app") == App && Budgets.IsReady(p))
            || Connect() is not { } api)
            return;
        using (api)
        {
            try
            {
                // Side by side, so that a claim that the cloud refuses stops no other work.
                await Task.WhenAll(
                [
                    .. cluster.Objects.List("persistentvolumeclaims").ToList().Select(claim => ProvideAsync(api, claim)),
                    .. cluster.Objects.List("persistentvolumes").Where(v => v.Text("spec", "csi", "driver") == Driver).ToList()
                        .Select(volume => PlaceAsync(api, volume)),
                    .. _snapshots.Reconcile(this, api),
                ]);
            }
            catch (ExoscaleException)
            {
                await cluster.World.Pace.Wait(RetryDelay);
                throw;
            }
        }
    }

    /// <summary>The controller manager does this, so it needs no driver.</summary>
    private void MarkLostClaims()
    {
        var lost = cluster.Objects.List("persistentvolumeclaims")
            .Where(claim => claim.Text("status", "phase") == "Bound")
            .Where(claim => claim.Text("spec", "volumeName") is { } name && cluster.Objects.Find("persistentvolumes", "", name) is null);
        foreach (var claim in lost.ToList())
            cluster.Objects.ChangeStatus("persistentvolumeclaims", claim, value => value["status"] = Json.Of(("phase", "Lost")));
    }

    /// <summary>A volume of the user's, such as a local disk or an NFS share, which needs no driver.</summary>
    private static bool IsOwnVolume(JsonObject? volume) => volume is not null && volume.Text("spec", "csi", "driver") != Driver;

    private static bool IsShared(JsonObject? volume) =>
        volume.Texts("spec", "accessModes").Any(mode => mode is "ReadWriteMany" or "ReadOnlyMany");

    private static bool Suits(JsonObject volume, JsonObject claim, string storageClass) =>
        volume.At("spec", "claimRef") is null
        && !volume.IsEnding()
        && (volume.Text("spec", "storageClassName") ?? "") == storageClass
        && !claim.Texts("spec", "accessModes").Except(volume.Texts("spec", "accessModes")).Any()
        && volume.Amount("spec", "capacity", "storage") >= claim.Amount("spec", "resources", "requests", "storage")
        && (claim.At("spec", "selector") is null || Selectors.Matches(claim.At("spec", "selector"), volume));

    private static bool IsDefault(JsonObject storageClass) =>
        storageClass.Text("metadata", "annotations", "storageclass.kubernetes.io/is-default-class") == "true";

    /// <summary>A claim gets the volume that it names, or else the smallest one that suits it.</summary>
    private void BindOwnVolumes()
    {
        var pending = cluster.Objects.List("persistentvolumeclaims").Where(claim => claim.Text("status", "phase") is null or "Pending");
        foreach (var claim in pending.ToList())
        {
            var named = claim.Text("spec", "volumeName") ?? ReservedFor(claim)?.Name();
            var storageClass = claim.Text("spec", "storageClassName")
                ?? cluster.Objects.List("storageclasses").FirstOrDefault(IsDefault)?.Name();
            var volume = cluster.Objects.List("persistentvolumes")
                .Where(IsOwnVolume)
                .Where(one => named is null ? Suits(one, claim, storageClass ?? "") : one.Name() == named)
                .MinBy(one => one.Amount("spec", "capacity", "storage"));
            Bind(claim, volume);
        }
    }

    private ExoscaleApi? Connect()
    {
        var secret = cluster.Objects.Find("secrets", "kube-system", "exoscale-credentials");
        if (cluster.World.Cloud is not { } cloud || secret is null
            || cluster.Objects.List("nodes").Select(n => n.Text("metadata", "labels", "topology.kubernetes.io/zone"))
                .FirstOrDefault(z => z is not null) is not { } zone)
            return null;
        var options = new ExoscaleOptions
        {
            Zone = zone, Endpoint = new(cloud.EndpointOf(zone)), ApiKey = Decode("EXOSCALE_API_KEY"),
            ApiSecret = Decode("EXOSCALE_API_SECRET"), Speed = cluster.World.Pace.Speed,
        };
        return new(options, cluster.World.Pace.Clock, Surroundings.Current.Transport(ExoscaleApi.Connection(options)));

        string Decode(string name) => System.Text.Encoding.UTF8.GetString(Convert.FromBase64String(secret.Text("data", name) ?? ""));
    }

    private async Task ProvideAsync(ExoscaleApi api, JsonObject claim)
    {
        if ((claim.Text("spec", "volumeName") ?? ReservedFor(claim)?.Name()) is { } named)
        {
            Bind(claim, cluster.Objects.Find("persistentvolumes", "", named));
            return;
        }

        var classes = cluster.Objects.List("storageclasses").Where(c => c.Text("provisioner") == Driver);
        var wanted = claim.Text("spec", "storageClassName");
        if (claim.Text("status", "phase") == "Bound"
            || classes.FirstOrDefault(c => wanted is null ? IsDefault(c) : c.Name() == wanted) is not { } found)
            return;
        var size = claim.Gib("spec", "resources", "requests", "storage");
        var source = claim.At("spec", "dataSource") ?? claim.At("spec", "dataSourceRef");
        var snapshot = _snapshots.Find(claim.Namespace(), source);
        if (size is 0 or > 10_000 || (source is not null && snapshot is null))
            return;
        var name = $"{Prefix("volume")}-{claim.Uid()}";
        var id = (await api.BlockStorage.ListAsync()).FirstOrDefault(v => v.Name == name)?.Id
            ?? (await DoneAsync(api, api.BlockStorage.CreateAsync(name, size, snapshot))).ReferenceId;
        if (cluster.Objects.Find("persistentvolumes", "", name) is null)
            cluster.Objects.Create("persistentvolumes", "", Volume(name, id, size, claim, found));
        cluster.Objects.Change("persistentvolumeclaims", claim, value =>
        {
            value.Make("spec")["volumeName"] = name;
            value.Make("spec")["storageClassName"] = found.Name();
            value["status"] = Json.Of(("phase", "Bound"), ("capacity", Json.Of(("storage", $"{size}Gi"))),
                ("accessModes", value.At("spec", "accessModes")?.DeepClone()));
        });
    }

    private JsonObject? ReservedFor(JsonObject claim) => cluster.Objects.List("persistentvolumes").FirstOrDefault(volume =>
        volume.At("spec", "claimRef") is { } holder
        && (holder.Text("namespace"), holder.Text("name"), holder.Text("uid")) == (claim.Namespace(), claim.Name(), null));

    /// <summary>The real driver writes ZONE/ID.</summary>
    internal static Guid IdOf(string handle) => Guid.Parse(handle.Split('/')[^1]);

    /// <summary>A claim that names its volume stays pending while that volume is missing, or names the uid of another claim.</summary>
    private void Bind(JsonObject claim, JsonObject? volume)
    {
        if (volume is null || claim.Text("status", "phase") == "Bound")
            return;
        if (volume.At("spec", "claimRef") is JsonObject holder
            && (holder.Text("namespace"), holder.Text("name"), holder.Text("uid") ?? claim.Uid())
                != (claim.Namespace(), claim.Name(), claim.Uid()))
            return;

        cluster.Objects.Change("persistentvolumes", volume, value =>
        {
            value.Make("spec")["claimRef"] = Json.Of(("namespace", claim.Namespace()), ("name", claim.Name()), ("uid", claim.Uid()));
            value["status"] = Json.Of(("phase", "Bound"));
        });
        cluster.Objects.Change("persistentvolumeclaims", claim, value =>
        {
            value.Make("spec")["volumeName"] = volume.Name();
            value.Make("spec")["storageClassName"] ??= volume.Text("spec", "storageClassName");
            value["status"] = Json.Of(("phase", "Bound"));
        });
    }

    private static JsonObject Volume(
        string name, Guid id, int size, JsonObject claim,
        JsonObject storageClass) =>
            Json.Of(("metadata", Json.Of(("name", name), ("annotations", Json.Of(("pv.kubernetes.io/provisioned-by", Driver))))),
                ("spec", Json.Of(("capacity", Json.Of(("storage", $"{size}Gi"))),
                    ("accessModes", claim.At("spec", "accessModes")?.DeepClone()),
            ("claimRef", Json.Of(("namespace", claim.Namespace()), ("name", claim.Name()), ("uid", claim.Uid()))),
            ("csi", Json.Of(("driver", Driver), ("volumeHandle", id.ToString()), ("fsType", "ext4"))),
            ("persistentVolumeReclaimPolicy", storageClass.Text("reclaimPolicy") ?? "Delete"),
            ("storageClassName", storageClass.Name()))),
        ("status", Json.Of(("phase", "Bound"))));

    internal string Prefix(string kind) =>
        cluster.Objects.Find("deployments", "kube-system", App).Items("spec", "template", "spec", "containers")
            .SelectMany(c => c.Texts("args"))
            .FirstOrDefault(a => a.StartsWith($"--{kind}-name-prefix=", StringComparison.Ordinal))?.Split('=')[1] ?? "pvc";

    /// <summary>Detaches the volume from other nodes first. Grows it while no pod uses it, and deletes it once its claim and snapshots are
    /// gone.</summary>
    private async Task PlaceAsync(ExoscaleApi api, JsonObject volume)
    {
        if (volume.Text("spec", "claimRef", "uid") is null)
            return;
        var (space, name) = (volume.Text("spec", "claimRef", "namespace")!, volume.Text("spec", "claimRef", "name")!);
        var nodes = NodesUsing(volume, space, name);
        var id = IdOf(volume.Text("spec", "csi", "volumeHandle")!);
        var attachments = cluster.Objects.List("volumeattachments")
            .Where(a => a.Text("spec", "source", "persistentVolumeName") == volume.Name()).ToList();
        if (attachments.Find(a => !nodes.Contains(a.NodeName()!)) is { } old)
        {
            if (MayStillBeMounted(old))
                return;
            if ((await api.BlockStorage.GetAsync(id)).State == VolumeState.Attached)
                await DoneAsync(api, api.BlockStorage.DetachAsync(id));
            cluster.Objects.Delete("volumeattachments", old);
            attachments.Remove(old);
        }

        var claim = cluster.Objects.Find("persistentvolumeclaims", space, name);
        if (attachments.Count > 0 || nodes.Count > 0)
        {
            await AttachAsync(api, volume.Name(), id, attachments, nodes);
            // The kubelet grows the file system when it mounts the volume.
            if (claim is not null)
                cluster.Objects.ChangeStatus("persistentvolumeclaims", claim,
                    value => value.Make("status")["capacity"] = volume.At("spec", "capacity")?.DeepClone());
        }
        else if (claim?.Uid() == volume.Text("spec", "claimRef", "uid"))
            await GrowAsync(api, volume, id, claim.Gib("spec", "resources", "requests", "storage"));
        else if (volume.Text("spec", "persistentVolumeReclaimPolicy") == "Retain")
            cluster.Objects.Change("persistentvolumes", volume, value => value["status"] = Json.Of(("phase", "Released")));
        else if (volume.Text("spec", "persistentVolumeReclaimPolicy") == "Delete" && !await IsHeldBySnapshotsAsync(api, id))
        {
            await DoneAsync(api, api.BlockStorage.DeleteAsync(id));
            cluster.Objects.Delete("persistentvolumes", volume);
        }
    }

    /// <summary>A later claim of the same name has another volume.</summary>
    private HashSet<string> NodesUsing(JsonObject volume, string space, string claim) =>
        cluster.Objects.Find("persistentvolumeclaims", space, claim).Text("spec", "volumeName") == volume.Name()
            ? [.. cluster.Objects.UsersOf(space, claim).Select(pod => pod.NodeName()!)]
            : [];

    private async Task<bool> IsHeldBySnapshotsAsync(ExoscaleApi api, Guid id) =>
        cluster.World.Faults.SnapshotsHoldTheirVolume
        && (await api.BlockStorage.ListSnapshotsAsync()).Any(snapshot => snapshot.BlockStorageVolume?.Id == id);

    /// <summary>A dead kubelet confirms no unmount. Kubernetes then waits six minutes, unless the node is out of service.</summary>
    private bool MayStillBeMounted(JsonObject attachment)
    {
        var taints = cluster.Objects.Find("nodes", "", attachment.NodeName()!).Items("spec", "taints").Select(t => t.Text("key")).ToList();
        if (!taints.Contains("node.kubernetes.io/unreachable") || taints.Contains("node.kubernetes.io/out-of-service"))
            return false;
        var since = _unwantedSince.GetOrAdd(attachment.Uid(), _ =>
        {
            cluster.Leaders.WakeVolumesAfter(UnmountPatience + RetryDelay);
            return cluster.World.Now;
        });
        return cluster.World.Pace.ToSimulated(cluster.World.Now - since) < UnmountPatience;
    }

    private async Task GrowAsync(ExoscaleApi api, JsonObject volume, Guid id, int size)
    {
        if (size <= volume.Gib("spec", "capacity", "storage"))
            return;
        await api.BlockStorage.ResizeAsync(id, size);
        cluster.Objects.Change("persistentvolumes", volume, value => value.Make("spec", "capacity")["storage"] = $"{size}Gi");
    }

    private async Task AttachAsync(ExoscaleApi api, string volume, Guid id, List<JsonObject> attachments, HashSet<string> nodes)
    {
        var type = Catalogue.Of("volumeattachments");
        var name = $"csi-{volume}";
        if (attachments.Count == 0)
            cluster.Objects.Create(type, "",
                Json.Of(("metadata", Json.Of(("name", name))),
                    ("spec", Json.Of(("attacher", Driver), ("nodeName", nodes.First()),
                        ("source", Json.Of(("persistentVolumeName", volume)))))));
        var attachment = cluster.Objects.Get(type, "", name);
        if (attachment.Flag("status", "attached")
            || cluster.Objects.Find("nodes", "", attachment.NodeName()!).Text("spec", "providerID") is not { } instance)
            return;
        if ((await api.BlockStorage.GetAsync(id)).State == VolumeState.Detached)
            await DoneAsync(api, api.BlockStorage.AttachAsync(id, Guid.Parse(instance["exoscale://".Length..])));
        cluster.Objects.ChangeStatus("volumeattachments", attachment, value => value.Make("status")["attached"] = true);
    }

    internal async Task<Operation> DoneAsync(ExoscaleApi api, Task<Operation> call) =>
        await new OperationWaiter(api.Operations, cluster.World.Pace.Clock, cluster.World.Pace.Speed)
            .WaitAsync(await call, "The volume driver's call");
}
