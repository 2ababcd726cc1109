using System.Security.Cryptography;
using System.Text;
using Masterplan.Exoscale.BlockStorage;
using Masterplan.Exoscale.Operations;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.AddOns;

/// <summary>Claims get volumes from the cloud, which follow their pods, grow and have snapshots.</summary>
public sealed class VolumesTests
{
    private const string AddOns = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: true, networkPolicies: false }";

    /// <summary>A claim that waits for the snapshot in its source.</summary>
    private const string Copy = """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: { name: copy, namespace: default }
        spec:
          accessModes: [ReadWriteOnce]
          dataSource: { apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: before }
          resources: { requests: { storage: 20Gi } }

        """;

    private const string Snapshot = """
        apiVersion: snapshot.storage.k8s.io/v1
        kind: VolumeSnapshot
        metadata: { name: before, namespace: default }
        spec: { source: { persistentVolumeClaimName: data-database-0 } }

        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task A_plan_lists_the_detachment_of_a_volume_that_is_still_being_attached()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 2, AddOns));
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Workloads.Database)}");
        using var cloud = stage.Cloud();
        await stage.UntilAsync(async () => await cloud.BlockStorage.ListAsync(Token) is [{ State: VolumeState.Attaching }]);

        var plan = await stage.SucceedAsync("teardown demo --dry-run");

        plan.Steps().ShouldContain(step => step.Contains("Stopping instance"));
        plan.Steps().ShouldContain(step => step.Contains("Detaching volume"));
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_claim_gets_a_volume_that_follows_its_pod_to_another_node()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 2, AddOns));
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        (await stage.KubectlAsync("apply", "-f", stage.Write(Workloads.Database))).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "statefulset", "database", "--timeout=120s")).ShouldSucceed();
        using var cloud = stage.Cloud();
        var volume = (await cloud.BlockStorage.ListAsync(Token)).ShouldHaveSingleItem();
        (volume.Size, volume.Name[..5]).ShouldBe((10, "demo-"));

        (await stage.RunAsync("upgrade", "demo", "--to", "v1.36.9")).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "statefulset", "database", "--timeout=120s")).ShouldSucceed();
        var node = (await stage.KubectlAsync("get", "pod", "database-0", "-o", "jsonpath={.spec.nodeName}")).ShouldSucceed().Output;
        var instance = (await cloud.Instances.ListAsync(cancellationToken: Token)).Single(instance => instance.Name == node).Id;
        var moved = (await cloud.BlockStorage.ListAsync(Token)).ShouldHaveSingleItem();
        (moved with { BlockStorageSnapshots = null }).ShouldBe(volume with { Instance = new(instance) });

        var waiter = new OperationWaiter(cloud.Operations, stage.Clock, stage.Rehearsal.Speed);
        await waiter.WaitAsync(await cloud.BlockStorage.CreateSnapshotAsync(volume.Id, "by-hand", Token), "The snapshot", cancellationToken: Token);
        var gone = (await stage.RunAsync("teardown", "demo")).ShouldSucceed().Summary;
        gone["warnings"].ShouldContain($"The volume {volume.Name} (10 GiB) stays in zone ch-gva-2");
        gone["warnings"].ShouldContain("The volume-snapshot by-hand (10 GiB) stays in zone ch-gva-2");
        gone["next"].ShouldBe("Cluster 'demo' is gone, but for what the warnings name.");
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 1, AddOns))).ShouldSucceed();
        (await stage.RunAsync("teardown", "demo", "--delete-volumes")).ShouldSucceed();
        (await cloud.BlockStorage.ListAsync(Token)).ShouldHaveSingleItem().Instance.ShouldBeNull();
        var snapshots = await cloud.BlockStorage.ListSnapshotsAsync(Token);
        snapshots.Count.ShouldBe(2, "One is of the backup before the upgrade.");
        foreach (var snapshot in snapshots)
        {
            gone["warnings"].ShouldContain(snapshot.Name!);
            await waiter.WaitAsync(await cloud.BlockStorage.DeleteSnapshotAsync(snapshot.Id, Token), "Deleting a snapshot", cancellationToken: Token);
        }

        await waiter.WaitAsync(await cloud.BlockStorage.DeleteAsync(volume.Id, Token), "Deleting the volume", cancellationToken: Token);
        await stage.ShouldBeEmptyAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("/var/lib/kubelet/plugins/kubernetes.io/csi/csi.exoscale.com/HANDLE/vol_data.json")]
    [InlineData("/var/lib/kubelet/plugins/kubernetes.io/csi/volumeDevices/NAME/data/vol_data.json")]
    [InlineData("/etc/mtab")]
    public async Task A_restore_returns_a_moved_volume_after_it_is_unmounted(string record)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 2, AddOns));
        using var cloud = stage.Cloud();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Workloads.Database))).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "statefulset", "database", "--timeout=120s")).ShouldSucceed();
        var before = (await cloud.BlockStorage.ListAsync(Token)).Single();
        var nodes = (await cloud.Instances.ListAsync(cancellationToken: Token)).ToDictionary(instance => instance.Id, instance => instance.Name);
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await stage.KubectlAsync("drain", nodes[before.Instance!.Id], "--ignore-daemonsets", "--delete-emptydir-data")).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "statefulset", "database", "--timeout=120s")).ShouldSucceed();
        var moved = await cloud.BlockStorage.GetAsync(before.Id, Token);
        moved.Instance.ShouldNotBe(before.Instance);
        await using var holder = await stage.DoorAsync(nodes[moved.Instance!.Id]);
        var mounted = record.Replace("NAME", before.Name).Replace("HANDLE", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"ch-gva-2/{before.Id}"))));
        await holder.WriteAsync(mounted, 0, Encoding.UTF8.GetBytes($"/dev/disk/by-id/virtio-{before.Id.ToString()[..20]} /data ext4 rw 0 0"), Token);

        using var restore = stage.Start("restore", "demo");
        (await restore.NextAsync(line => line.Text.Contains("still uses volume", StringComparison.Ordinal))).ShouldNotBeNull();
        (await cloud.BlockStorage.GetAsync(before.Id, Token) with { BlockStorageSnapshots = moved.BlockStorageSnapshots }).ShouldBe(moved);
        await holder.DeleteAsync([mounted], Token);
        (await restore.EndAsync()).ShouldSucceed();
        (await stage.KubectlAsync("wait", "--for=jsonpath={.status.attached}=true", "volumeattachments", "--all", "--timeout=120s")).ShouldSucceed();
        (await cloud.BlockStorage.GetAsync(before.Id, Token) with { BlockStorageSnapshots = null }).ShouldBe(before);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Volumes_cannot_be_switched_off_while_some_exist_and_leave_nothing_behind()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 1));
        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 1, AddOns))).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
        using var cloud = stage.Cloud();
        var before = (await cloud.Iam.ListKeysAsync(Token)).ShouldHaveSingleItem();
        (await stage.RunAsync("certificates", "demo", "--renew", "--all")).ShouldSucceed();
        (await cloud.Iam.ListKeysAsync(Token)).ShouldHaveSingleItem().ShouldNotBe(before);
        (await stage.KubectlAsync("apply", "-f", stage.Write(Workloads.Database))).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "statefulset", "database", "--timeout=120s")).ShouldSucceed();

        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 1))).ShouldExitWith(2).Errors.ShouldContain("addOns.volumes: Volumes cannot be switched off while some exist: volume demo-");
        (await stage.KubectlAsync("delete", "statefulset", "database")).ShouldSucceed();
        (await stage.KubectlAsync("delete", "persistentvolumeclaim", "data-database-0")).ShouldSucceed();
        (await stage.KubectlAsync("wait", "--for=delete", "persistentvolume", "--all", "--timeout=120s")).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 1))).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
        (await stage.KubectlAsync("get", "deployments,daemonsets,secrets,serviceaccounts", "-n", "kube-system", "-o", "name")).ShouldSucceed().Output.ShouldNotContain("exoscale");
        (await stage.KubectlAsync("get", "storageclasses,csidrivers,customresourcedefinitions,clusterroles", "-o", "name")).ShouldSucceed().Output.ShouldNotContain("snapshot");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Volumes_grow_and_are_copied_from_snapshots_and_a_teardown_deletes_all_if_it_is_asked_to()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 1, AddOns));
        (await stage.KubectlAsync("apply", "-f", stage.Write(Workloads.Database), "-f", stage.Write(Copy))).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "statefulset", "database", "--timeout=120s")).ShouldSucceed();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Snapshot))).ShouldSucceed();
        await WaitAsync("{.status.phase}=Bound", "persistentvolumeclaim/copy");
        (await stage.KubectlAsync("delete", "volumesnapshot", "before")).ShouldSucceed();
        (await stage.KubectlAsync("wait", "--for=delete", "volumesnapshotcontents", "--all", "--timeout=120s")).ShouldSucceed();
        using var cloud = stage.Cloud();
        (await cloud.BlockStorage.ListSnapshotsAsync(Token)).ShouldBeEmpty();

        (await ResizeAsync("15Gi")).ShouldSucceed();
        (await PatchAsync("statefulset/database", "spec: { replicas: 0 }")).ShouldSucceed();
        await WaitAsync("{.spec.capacity.storage}=15Gi", "persistentvolume/" + (await stage.KubectlAsync("get", "persistentvolumeclaim", "data-database-0", "-o", "jsonpath={.spec.volumeName}")).Output);
        (await PatchAsync("statefulset/database", "spec: { replicas: 1 }")).ShouldSucceed();
        await WaitAsync("{.status.capacity.storage}=15Gi", "persistentvolumeclaim/data-database-0");
        (await cloud.BlockStorage.ListAsync(Token)).Select(volume => volume.Size).Order().ShouldBe([15, 20]);
        (await ResizeAsync("12Gi")).ShouldExitWith(1).Errors.ShouldContain("field can not be less than status.capacity");
        (await PatchAsync("storageclass/exoscale-sbs", "allowVolumeExpansion: false")).ShouldSucceed();
        (await ResizeAsync("16Gi")).ShouldExitWith(1).Errors.ShouldContain("the storageclass that provisions the pvc must support resize");

        (await stage.KubectlAsync("apply", "-f", stage.Write(Snapshot))).ShouldSucceed();
        await WaitAsync("{.status.readyToUse}=true", "volumesnapshot/before");
        (await stage.RunAsync("teardown", "demo", "--delete-volumes")).ShouldSucceed().Summary["warnings"].ShouldBe("[]");
        await stage.ShouldBeEmptyAsync();

        async Task WaitAsync(string condition, string what) => (await stage.KubectlAsync("wait", $"--for=jsonpath={condition}", what, "--timeout=120s")).ShouldSucceed();
        Task<Ended> PatchAsync(string what, string change) => stage.KubectlAsync("patch", what, "--patch", change);
        Task<Ended> ResizeAsync(string size) => PatchAsync("persistentvolumeclaim/data-database-0", $"spec: {{ resources: {{ requests: {{ storage: {size} }} }} }}");
    }
}
