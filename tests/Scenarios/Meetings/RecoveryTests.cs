using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Meetings;

public sealed class RecoveryTests
{
    [Fact]
    [Trait("Needs", "system")]
    public async Task A_rollback_passes_two_workers_that_are_not_ready()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();
        using var drill = new RepairDrill(stage);
        await drill.StopKubeletAsync("demo-worker-1");
        await drill.StopKubeletAsync("demo-worker-2");

        (await stage.RunAsync("rollback", "demo")).ShouldSucceed();

        await stage.ShouldHaveVersionsAsync(Meeting.Old, Meeting.Old);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_rollback_names_and_cancels_a_bootstrap_that_is_suspended_at_a_drain()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();
        await stage.GuardAsync("demo-worker-2");
        var larger = stage.Write(File.ReadAllText(stage.Spec(1, 2)).Replace("count: 2", "count: 2, diskGib: 60"));
        var bootstrap = (await stage.RunAsync("bootstrap", "demo", "--spec", larger)).ShouldExitWith(3).Run;
        (await stage.KubectlAsync("delete", "pdb", "web")).ShouldSucceed();

        var plan = (await stage.RunPlainAsync("rollback", "demo", "--dry-run")).ShouldSucceed();
        (await stage.RunAsync("rollback", "demo")).ShouldSucceed();

        plan.Output.ShouldContain($"Kubernetes {Meeting.Patch} -> {Meeting.Old}");
        plan.Output.ShouldContain($"Run '{bootstrap}' of 'cluster-bootstrap' is cancelled.");
        (await stage.StatusOfAsync(bootstrap)).ShouldBe("cancelled");
        await stage.ShouldHaveVersionsAsync(Meeting.Old, Meeting.Old);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_rollback_starts_the_kubelet_of_a_worker_that_stops_after_it_got_the_old_version()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();
        using var drill = new RepairDrill(stage);
        await drill.StopKubeletAsync("demo-worker-1");
        using var rollback = stage.Start("rollback", "demo");
        var run = (await rollback.NextAsync(line => line["message"].Contains("of 'demo-worker-1' is starting")))!["run"];
        (await stage.RunAsync("runs", "pause", run)).ShouldExitWith(3);
        await rollback.EndAsync();
        await drill.StopKubeletAsync("demo-worker-1");

        var resumed = (await stage.RunAsync("runs", "resume", run)).ShouldSucceed();

        resumed.Summary["warnings"].ShouldNotContain("left to its repair");
        await stage.ShouldHaveVersionsAsync(Meeting.Old, Meeting.Old);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_rollback_leaves_a_worker_to_its_repair_that_the_old_version_does_not_bring_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();
        (await stage.MachineAsync("demo-worker-1")).CrashingKubelets.Add(Meeting.Old);
        using var drill = new RepairDrill(stage);
        await drill.StopKubeletAsync("demo-worker-1");

        var rollback = (await stage.RunAsync("rollback", "demo")).ShouldSucceed();

        rollback.Summary["warnings"].ShouldContain("left to its repair");
        await using var worker = await stage.DoorAsync("demo-worker-1");
        var proxy = await worker.ReadAsync("/etc/kubernetes/manifests/kube-proxy.yaml", 0, 100_000, TestContext.Current.CancellationToken);
        System.Text.Encoding.UTF8.GetString(proxy).ShouldContain($"kube-proxy:{Meeting.Old}");
        (await stage.KubectlAsync("get", "--raw", "/version")).ShouldSucceed().Output.ShouldContain(Meeting.Old);
    }

    [Theory]
    [InlineData("pause", 3)]
    [InlineData("cancel", 0)]
    [Trait("Needs", "system")]
    public async Task An_only_master_gets_its_API_server_back_before_a_run_stops(string action, int exitCode)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var upgrade = stage.Start("upgrade", "demo", "--to", Meeting.Patch);
        var run = (await upgrade.NextAsync(line => line["message"].Contains("are being replaced")))!["run"];

        (await stage.RunAsync("runs", action, run)).ShouldExitWith(exitCode);

        await upgrade.EndAsync();
        await stage.UntilAsync(async () => (await stage.KubectlAsync("get", "nodes")).ExitCode == 0);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_only_master_gets_its_API_server_back_without_the_host()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var upgrade = stage.Start("upgrade", "demo", "--to", Meeting.Patch);
        await upgrade.NextAsync(line => line["message"].Contains("The old static pod 'kube-apiserver'"));

        await upgrade.KillAsync();

        await Task.Delay(TimeSpan.FromMinutes(6), stage.Clock, TestContext.Current.CancellationToken);
        (await stage.KubectlAsync("get", "--raw", "/version")).ShouldSucceed().Output.ShouldContain(Meeting.Old);
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();
        await stage.ShouldHaveVersionsAsync(Meeting.Patch, Meeting.Patch);
    }

    [Fact]
    public async Task A_renewal_ends_only_when_the_kubelets_that_it_has_restarted_run()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        (await stage.RunAsync("certificates", "demo", "--renew", "--all")).ShouldSucceed();

        await using var worker = await stage.DoorAsync("demo-worker-1");
        var state = await worker.RunAsync(new("systemctl", "is-active", "kubelet"), TestContext.Current.CancellationToken);
        state.Output.ShouldBe("active\n");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_master_is_replaced_beside_the_run_that_its_loss_has_suspended()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        using var drill = new RepairDrill(stage);
        await drill.PowerOffAsync("demo-master-2");
        var upgrade = (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldExitWith(3);

        (await stage.RunAsync("master-replace", "demo", "demo-master-2")).ShouldSucceed();

        (await stage.RunAsync("runs", "retry", upgrade.Run)).ShouldSucceed();
        await stage.ShouldHaveVersionsAsync(Meeting.Patch, Meeting.Patch);
    }

    [Fact]
    [Trait("Needs", "time")]
    public async Task A_worker_that_is_powered_off_neither_stalls_nor_rejects_a_patch()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var drill = new RepairDrill(stage);
        foreach (var worker in new[] { "demo-worker-2", "demo-worker-1" })
        {
            using var patch = stage.Start("patch", "demo", "--to", Meeting.Patch);
            await patch.NextAsync(line => line.Event == "Started" && line["activity"] == "Watch");

            await drill.PowerOffAsync(worker);

            $"{(await patch.EndAsync()).ShouldExitWith(15).Summary}".ShouldContain("is tried again");
            (await drill.CheckTwiceAsync()).ShouldSucceed();
            await stage.ShouldHaveVersionsAsync(Meeting.Old, Meeting.Old);
            (await stage.StatusAsync())["patches"].ShouldNotContain("\"rejected\":\"");
        }
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_outage_of_the_bucket_only_postpones_a_patch()
    {
        await using var stage = new Stage();
        (stage.Environment["MASTERPLAN_BUCKET_KEY"], stage.Environment["MASTERPLAN_BUCKET_SECRET"]) = (BucketServer.Key, BucketServer.Secret);
        var (bucket, isAway) = (new Rehearsal.Virtual.MemoryBucket(), false);
        var address = stage.Listen(context => isAway ? Task.FromResult(context.Response.StatusCode = 503) : bucket.HandleAsync(context));
        (await stage.ApplyAsync(1, $"backup: {{ bucket: backups, endpoint: '{address}' }}")).ShouldSucceed();
        isAway = true;
        $"{(await stage.RunAsync("patch", "demo")).ShouldExitWith(15).Summary}".ShouldContain("was postponed");

        isAway = false;
        (await stage.RunAsync("patch", "demo")).ShouldSucceed();

        (await stage.StatusAsync())["version"].ShouldBe("v1.36.20");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_rollback_does_not_wait_for_a_spare_worker_that_cannot_be_drained()
    {
        await using var stage = new Stage();
        (await stage.ApplyAsync(1, "maintenance: { maxSurge: 1 }")).ShouldSucceed();
        using var upgrade = stage.Start("upgrade", "demo", "--to", Meeting.Patch);
        var run = (await upgrade.NextAsync(line => line.Event == "Completed" && line["activity"] == "SparesReady"))!["run"];
        (await stage.RunAsync("runs", "pause", run)).ShouldExitWith(3);
        await upgrade.EndAsync();
        await stage.GuardAsync("demo-worker-spare1");
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);
        (await remote.RunAsync("runs", "cancel", run)).ShouldSucceed();
        await stage.UntilAsync(async () => (await remote.RunAsync("status", "demo")).Summary["nodes"].Contains("cordoned"));

        (await remote.RunAsync("rollback", "demo")).ShouldSucceed();

        (await stage.KubectlAsync("get", "--raw", "/version")).ShouldSucceed().Output.ShouldContain(Meeting.Old);
        (await stage.KubectlAsync("delete", "pdb", "web")).ShouldSucceed();
        await stage.UntilAsync(async () => !(await remote.RunAsync("status", "demo")).Summary["nodes"].Contains("spare"));
    }

    [Fact]
    public async Task A_restore_cancels_a_suspended_bootstrap_and_does_not_try_its_flag_again()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        var failed = await stage.ApplyAsync(1, "kubernetes: { apiServer: { flags: { enable-admission-plugins: [PodPreset] } } }");

        var restore = (await stage.RunAsync("restore", "demo", "--yes")).ShouldSucceed();

        restore.Summary["warnings"].ShouldContain("keep the settings that last worked");
        (await stage.StatusOfAsync(failed.ShouldExitWith(3).Run)).ShouldBe("cancelled");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_restore_removes_the_cordon_the_extra_replica_and_the_reboot_lock_of_its_backup()
    {
        const string Port = "ports: [{ containerPort: 8080, hostPort: 8080 }]";
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 3);
        await stage.AllowHostAccessAsync();
        await stage.DeployAsync("other", 1, "nodeSelector: { kubernetes.io/hostname: demo-worker-2 }", Port);
        await stage.DeployAsync("web", 2, container: Port, budget: "minAvailable: 2");
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        using var reboot = stage.Start("maintenance", "demo", "--now");
        var run = (await reboot.NextAsync(line => line["message"].Contains("waits for a ready replica")))!["run"];
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();
        await reboot.EndAsync();

        (await stage.RunAsync("restore", "demo", "--yes")).ShouldSucceed();

        (await stage.ReplicasAsync("web")).ShouldBe("2");
        (await stage.StatusAsync())["nodes"].ShouldNotContain("cordoned");
        (await stage.KubectlAsync("delete", "deployment,pdb", "web")).ShouldSucceed();
        (await stage.RunAsync("maintenance", "demo", "--now")).ShouldSucceed();
    }
}
