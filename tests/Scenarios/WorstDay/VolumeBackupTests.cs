using Masterplan.Exoscale.BlockStorage;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.WorstDay;

public sealed class VolumeBackupTests
{
    private const string Claim = "data-database-0";
    private const string Revert = "undelete demo --namespace shop --revert-claim";

    private const string Fields = """
        addOns: {coreDns: false, metricsServer: false, ingress: none, networkPolicies: false}
        backup:
          keep: 2
          keepDaily: 0
          keepWeekly: 0
          volumes:
          - {labels: {hook: fails}, command: [sh, -c, exit 3]}
          - {namespace: shop, command: [sleep, 1]}
        """;

    private const string BarePod = """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: notes}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: writer}
        spec:
          containers: [{name: app, image: app}]
          volumes: [{name: data, persistentVolumeClaim: {claimName: notes}}]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_claim_goes_back_to_a_backup_and_its_newer_volume_is_kept()
    {
        await using var stage = await WithDatabaseAsync();
        var newer = await VolumeAsync(stage);
        var backup = await stage.SucceedAsPlannedAsync("backup demo");
        backup.Effects.ShouldContain(effect => effect.Contains("10 GiB cost about CHF 1.02"));
        (await stage.RefuseAsync($"{Revert} data")).ShouldContain("revertClaims: Backup");

        var plan = await stage.SucceedAsync($"{Revert} {Claim} --dry-run");
        await stage.SucceedAsync($"{Revert} {Claim}");

        plan.Summary["losses"].ShouldMatch($"{newer}.*Pod shop/database-0 stops");
        var restored = await VolumeAsync(stage);
        restored.ShouldNotBe(newer);
        (await stage.StatusAsync())["keptVolumes"].ShouldContain(newer);

        await stage.KubectlSucceedsAsync("delete namespace shop");
        await stage.SucceedAsync("undelete demo --namespace shop");
        (await VolumeAsync(stage)).ShouldBe(restored);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_revert_of_a_deleted_claim_keeps_its_newer_volume_for_good()
    {
        await using var stage = await WithDatabaseAsync();
        var newer = await VolumeAsync(stage);
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync("delete namespace shop");
        await stage.KubectlSucceedsAsync($"wait --for=jsonpath={{.status.phase}}=Released pv/{newer}");

        await stage.SucceedAsPlannedAsync($"{Revert} {Claim} --object statefulset/database");

        (await VolumeAsync(stage)).ShouldNotBe(newer);
        await BackUpLaterAsync(stage);
        await BackUpLaterAsync(stage);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldMatch($"{newer}.*before its revert is kept,");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_claim_that_has_grown_since_its_last_snapshot_keeps_its_size(bool hasLaterBackup)
    {
        await using var stage = await WithDatabaseAsync();
        var volume = await VolumeAsync(stage);
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync("scale statefulset database -n shop --replicas=0");
        var larger = """{"spec":{"resources":{"requests":{"storage":"20Gi"}}}}""";
        await stage.KubectlSucceedsAsync($"patch pvc {Claim} -n shop --type=merge -p {larger}");
        await stage.KubectlSucceedsAsync($"wait --for=jsonpath={{.spec.capacity.storage}}=20Gi pv/{volume}");
        await stage.KubectlSucceedsAsync("scale statefulset database -n shop --replicas=1");
        await stage.InjectAsync(FaultNames.StorageQuota);
        if (hasLaterBackup)
            await stage.RunAsync("backup", "demo");
        await stage.InjectAsync();

        await stage.SucceedAsync($"{Revert} {Claim}");

        var restored = $"pv {await VolumeAsync(stage)}";
        (await ReadAsync(stage, restored, "spec.capacity.storage")).ShouldBe("20Gi");
        (await ReadAsync(stage, restored, "metadata.annotations")).ShouldContain("pre-resize-capacity");
        (await ReadAsync(stage, $"pvc {Claim} -n shop", "spec.resources.requests.storage")).ShouldBe("20Gi");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_full_quota_costs_neither_the_backup_of_etcd_nor_the_last_snapshot()
    {
        await using var stage = await WithDatabaseAsync();
        await stage.SucceedAsync("backup demo");
        var last = (await SnapshotsAsync(stage)).ShouldHaveSingleItem();
        await stage.InjectAsync(FaultNames.StorageQuota);

        await stage.RunAsync("backup", "demo");
        var failed = await stage.RunAsync("backup", "demo");

        failed.ExitCode.ShouldNotBe(0);
        failed.Summary["warnings"].ShouldMatch($"lacks the volume of PVC shop/{Claim}.*Quota exceeded");
        (await stage.RunPlainAsync("backup", "demo", "--list")).Output.ShouldMatch("(?s)0 of 1.*0 of 1.*lacks");
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("Attention: Backup");
        (await SnapshotsAsync(stage)).ShouldBe([last]);
        (await stage.RefuseAsync($"{Revert} {Claim}")).ShouldContain("this needs 1 more");

        await stage.InjectAsync();
        using var portal = new Portal(stage);
        await portal.FinishAsync(await portal.Cloud.BlockStorage.CreateAsync("theirs", 10_000, null, Token));
        var rest = await portal.Cloud.BlockStorage.CreateAsync("theirs-too", 9_981, null, Token);
        await portal.FinishAsync(rest);
        (await stage.RefuseAsync($"{Revert} {Claim}"))
            .ShouldContain("'block-storage' is 20000 GiB with 19991 in use, and this needs 10 more");

        await portal.FinishAsync(await portal.Cloud.BlockStorage.DeleteAsync(rest.ReferenceId, Token));
        (await stage.SucceedAsync($"{Revert} {Claim}")).Summary["warnings"].ShouldContain("the older data");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData]
    [InlineData(FaultNames.SnapshotsCascade)]
    [InlineData(FaultNames.SnapshotsSurvive)]
    public async Task A_deleted_claim_keeps_its_volume_until_its_backups_expire(params string[] faults)
    {
        await using var stage = await WithDatabaseAsync();
        await stage.InjectAsync(faults);
        var volume = await VolumeAsync(stage);
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync("delete namespace shop");
        await BackUpLaterAsync(stage);

        await stage.SucceedAsPlannedAsync("undelete demo --namespace shop");

        (await VolumeAsync(stage)).ShouldBe(volume);
        await stage.KubectlSucceedsAsync("delete namespace shop");
        await BackUpLaterAsync(stage);
        using var cloud = stage.Cloud();
        await stage.UntilAsync(async () => (await cloud.BlockStorage.ListAsync(Token)).Count == 0);
        (await SnapshotsAsync(stage)).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_volume_that_was_deleted_in_the_portal_returns_from_a_surviving_snapshot()
    {
        await using var stage = await WithDatabaseAsync();
        await stage.InjectAsync(FaultNames.SnapshotsSurvive);
        var lost = await VolumeAsync(stage);
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync("delete namespace shop");
        await stage.KubectlSucceedsAsync($"wait --for=jsonpath={{.status.phase}}=Released pv/{lost}");
        using var portal = new Portal(stage);
        var storage = portal.Cloud.BlockStorage;
        await portal.FinishAsync(await storage.DeleteAsync((await storage.ListAsync(Token))[0].Id, Token));

        var plan = await stage.SucceedAsPlannedAsync("undelete demo --namespace shop");

        plan.Warnings.ShouldBeEmpty();
        (await VolumeAsync(stage)).ShouldNotBe(lost);
        await stage.SucceedAsync("teardown demo --delete-volumes");
        await stage.ShouldBeEmptyAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Snapshots_of_users_stay_and_count_towards_the_limit()
    {
        await using var stage = await WithDatabaseAsync();
        await stage.SucceedAsync("backup demo");
        await stage.SucceedAsync("backup demo");
        var old = await SnapshotsAsync(stage);
        using var portal = new Portal(stage);
        foreach (var name in Enumerable.Repeat($"{old[0].Name}-mine", 18))
            await portal.Cloud.BlockStorage.CreateSnapshotAsync(old[0].BlockStorageVolume!.Id, name, Token);

        await stage.SucceedAsync("backup demo");

        var now = await SnapshotsAsync(stage);
        (now.Count, now.Count(one => one.Name.Contains("-mine")), now.Intersect(old).Count()).ShouldBe((19, 18, 0));
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Crashes_and_lost_answers_create_nothing_twice()
    {
        await using var stage = await WithDatabaseAsync();
        await StartBarePodAsync(stage, "shop");
        await stage.InjectAsync(FaultNames.LostResponse, FaultNames.OperationFailure);
        var crashes = new Interruptions(stage);

        (await crashes.AtInstantsAsync(["backup", "demo"], new(1), kills: 1)).ShouldSucceed();
        var revert = $"{Revert} {Claim} --revert-claim notes".Split(' ');
        (await crashes.AtInstantsAsync(revert, new(1), kills: 2)).ShouldSucceed();

        crashes.Kills.ShouldBeGreaterThan(1);
        await stage.KubectlSucceedsAsync("wait --for=condition=Ready pod/writer pod/database-0 -n shop");
        using var cloud = stage.Cloud();
        (await cloud.BlockStorage.ListAsync(Token)).Count.ShouldBe(4);
        (await SnapshotsAsync(stage)).Count.ShouldBe(2);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_uncovered_claim_and_a_failed_command_are_named()
    {
        await using var stage = await WithDatabaseAsync();
        await StartBarePodAsync(stage, "default");
        (await stage.RunAsync("doctor", "demo")).Output.ShouldContain("No backup covers default/notes.");
        await stage.KubectlSucceedsAsync("label pvc notes hook=fails");

        var backup = await stage.RunAsync("backup", "demo");

        backup.Summary["warnings"].ShouldMatch("unprepared snapshot of PVC default/notes.*failed with 3");
        (await SnapshotsAsync(stage)).Count.ShouldBe(2);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(0, 1)]
    [InlineData(3, 2)]
    public async Task The_backup_before_a_new_etcd_is_repeated_after_a_long_gap(int hours, int backups)
    {
        await using var stage = await WithDatabaseAsync();
        var orders = 0;
        stage.Network.InTransit = request =>
        {
            if (request.RequestUri!.AbsolutePath.Contains("create-snapshot") && ++orders == 1)
                stage.Pass(TimeSpan.FromHours(hours));
            return Task.CompletedTask;
        };

        await stage.BootstrapAsync(stage.Spec(more: $"{Fields}\netcd: {{version: v3.6.19}}"));

        orders.ShouldBe(backups);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_crash_does_not_hide_a_failed_command()
    {
        await using var stage = await WithDatabaseAsync();
        await stage.KubectlSucceedsAsync($"label pvc {Claim} -n shop hook=fails");
        using var running = stage.Start(["backup", "demo"]);
        await stage.UntilAsync(async () => (await SnapshotsAsync(stage)).Count > 0);
        (await running.KillAsync()).ShouldExitWith(137);

        var backup = await stage.RunAsync("backup", "demo");

        backup.ExitCode.ShouldNotBe(0);
        backup.Summary["warnings"].ShouldContain($"unprepared snapshot of PVC shop/{Claim}");
        (await SnapshotsAsync(stage)).ShouldHaveSingleItem();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_command_runs_in_the_sidecar_that_has_the_volume()
    {
        const string Job = """
            apiVersion: batch/v1
            kind: Job
            metadata: {name: report}
            spec:
              template:
                spec:
                  restartPolicy: Never
                  initContainers:
                  - {name: store, image: db, restartPolicy: Always, volumeMounts: [{name: data, mountPath: /d}]}
                  containers:
                  - {name: bystander, image: tool, command: [sleep, "1"]}
                  - {name: work, image: tool, command: [sleep, "900"]}
                  volumes: [{name: data, persistentVolumeClaim: {claimName: notes}}]
            """;
        await using var stage = await WithDatabaseAsync();
        var manifest = stage.Write($"{BarePod.Split("---")[0]}---\n{Job}");
        await stage.KubectlSucceedsAsync($"apply -n shop -f {manifest}");
        await stage.UntilAsync(async () =>
            (await stage.KubectlAsync("get", "pods", "-n", "shop")).Output.Contains("2/3"));

        var backup = await stage.SucceedAsync("backup demo");

        backup.Texts("warnings").ShouldNotContain(warning => warning.Contains("unprepared"));
        await stage.KubectlSucceedsAsync("wait --for=condition=Complete job/report -n shop");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_claim_that_a_restore_returns_without_its_volume_is_named_and_can_be_reverted()
    {
        await using var stage = await WithDatabaseAsync();
        await stage.InjectAsync(FaultNames.SnapshotsSurvive);
        var lost = await VolumeAsync(stage);
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync("delete namespace shop");
        await stage.KubectlSucceedsAsync($"wait --for=jsonpath={{.status.phase}}=Released pv/{lost}");
        using var portal = new Portal(stage);
        var storage = portal.Cloud.BlockStorage;
        await portal.FinishAsync(await storage.DeleteAsync((await storage.ListAsync(Token))[0].Id, Token));

        string[] commands =
            ["restore demo --dry-run", "restore demo", "status demo", "undelete demo --namespace shop"];
        foreach (var command in commands)
        {
            var output = (await stage.RunPlainAsync(command.Split(' '))).ShouldSucceed().Output;
            output.ShouldMatch($"PVC shop/{Claim} .* its volume was deleted", command);
        }

        await stage.SucceedAsync($"{Revert} {Claim}");
        (await VolumeAsync(stage)).ShouldNotBe(lost);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldNotContain("was deleted");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_deleted_snapshot_and_a_deleted_copy_are_named_until_the_next_backup()
    {
        await using var stage = await WithDatabaseAsync();
        await stage.SucceedAsync($"bootstrap demo --spec {stage.Spec(more: $"{Fields}\n  bucket: copies")}");
        await stage.SucceedAsync("backup demo");
        using var portal = new Portal(stage);
        var snapshot = (await SnapshotsAsync(stage)).ShouldHaveSingleItem();
        await portal.FinishAsync(await portal.Cloud.BlockStorage.DeleteSnapshotAsync(snapshot.Id, Token));
        File.Delete(Directory.GetFiles(stage.Data, "*backups*manifest", SearchOption.AllDirectories).Single());

        foreach (var command in (string[])["status demo", "backup demo --list", "backup demo --verify"])
            (await stage.RunPlainAsync(command.Split(' '))).Output.ShouldContain("no longer has its snapshot");
        foreach (var command in (string[])["status demo", "backup demo --list", "teardown demo --dry-run"])
            (await stage.RunPlainAsync(command.Split(' '))).Output.ShouldContain("has no copy of backup");

        await BackUpLaterAsync(stage);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldNotMatch("no copy|no longer");
    }

    internal static async Task<Stage> WithDatabaseAsync()
    {
        var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: Fields));
        await stage.KubectlSucceedsAsync("create namespace shop");
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Workloads.Database.Replace("default", "shop"))}");
        await stage.KubectlSucceedsAsync("rollout status statefulset database -n shop");
        return stage;
    }

    private static async Task StartBarePodAsync(Stage stage, string space)
    {
        await stage.KubectlSucceedsAsync($"apply -n {space} -f {stage.Write(BarePod)}");
        await stage.KubectlSucceedsAsync($"wait --for=condition=Ready pod/writer -n {space}");
    }

    private static Task<Ended> BackUpLaterAsync(Stage stage)
    {
        stage.Pass(TimeSpan.FromMinutes(1));
        return stage.SucceedAsync("backup demo");
    }

    /// <summary>The one on which the database runs.</summary>
    private static async Task<string> VolumeAsync(Stage stage)
    {
        await stage.KubectlSucceedsAsync("rollout status statefulset database -n shop");
        return await ReadAsync(stage, $"pvc {Claim} -n shop", "spec.volumeName");
    }

    private static async Task<IReadOnlyList<VolumeSnapshot>> SnapshotsAsync(Stage stage)
    {
        using var cloud = stage.Cloud();
        return await cloud.BlockStorage.ListSnapshotsAsync(Token);
    }
}
