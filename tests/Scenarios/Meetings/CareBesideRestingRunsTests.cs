using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Meetings;

public sealed class CareBesideRestingRunsTests
{
    [Fact]
    [Trait("Needs", "system")]
    public async Task A_worker_is_repaired_and_a_master_reported_beside_a_suspended_upgrade()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 2);
        await stage.GuardAsync("demo-worker-1");
        var upgrade = (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldExitWith(3).Run;
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        await drill.PowerOffAsync("demo-worker-2");
        await drill.PowerOffAsync("demo-master-3");
        await drill.UntilAsync("demo-worker-2", "Unknown");
        await drill.UntilAsync("demo-master-3", "Unknown");

        (await drill.CheckTwiceAsync()).ShouldSucceed();

        await drill.ExpectAsync("problem", "Master 'demo-master-3' is not Ready");
        await drill.ExpectAsync("event", "Worker 'demo-worker-2' is back in service");
        (await stage.StatusOfAsync(upgrade)).ShouldBe("suspended");
        var runs = (await stage.RunAsync("runs", "--cluster", "demo")).ShouldSucceed().Lines;
        runs[0]["definition"].ShouldBe("worker-repair");
        (await stage.ChangesAsync(runs[0]["id"])).ShouldContain("api: Starting instance 'demo-worker-2'");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_worker_that_is_replaced_during_an_upgrade_gets_the_new_version_too()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var running = stage.Start("upgrade", "demo", "--to", Meeting.Patch);
        var run = (await running.NextAsync(line => line.Event == "Completed" && line["activity"] == "Prepare"))!["run"];
        await running.KillAsync();
        await stage.GuardAsync("demo-worker-2");
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldExitWith(3);
        using var drill = new RepairDrill(stage);
        await drill.Portal.DeleteAsync("demo-worker-1");
        await drill.UntilAsync("demo-worker-1", "Unknown");
        (await drill.CheckTwiceAsync()).ShouldSucceed();

        (await stage.KubectlAsync("delete", "pdb", "web")).ShouldSucceed();
        (await stage.RunAsync("runs", "retry", run)).ShouldSucceed();

        await stage.ShouldHaveVersionsAsync(Meeting.Patch, Meeting.Patch);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_reboot_that_was_suspended_for_hours_does_not_end_all_reboots()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.GuardAsync("demo-worker-1");
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        stage.Pass(TimeSpan.FromHours(17));
        (await stage.RunAsync("schedules", "run", "os-maintenance")).ShouldExitWith(3);
        var suspended = (await stage.RunAsync("runs", "--cluster", "demo", "--status", "suspended")).Lines.ShouldHaveSingleItem();
        (suspended["definition"], suspended["status"]).ShouldBe(("os-maintenance", "suspended"));
        (await stage.KubectlAsync("delete", "pdb", "web")).ShouldSucceed();
        stage.Pass(TimeSpan.FromHours(3));
        (await stage.RunAsync("runs", "retry", suspended["id"])).ShouldSucceed();
        stage.Pass(TimeSpan.FromDays(1) - stage.Clock.GetUtcNow().TimeOfDay + TimeSpan.FromHours(5));

        var next = (await stage.RunAsync("maintenance", "demo")).ShouldSucceed();

        (await stage.ChangesAsync(next.Run)).ShouldContain("restart: demo-worker-2: reboot");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Two_drains_share_an_extra_replica()
    {
        const string Port = "ports: [{ containerPort: 8080, hostPort: 8080 }]";
        await using var stage = new Stage();
        (await stage.ApplyAsync(3, "maintenance: { extraReplicaMinutes: 45 }")).ShouldSucceed();
        await stage.AllowHostAccessAsync();
        await stage.DeployAsync("other", 1, "nodeSelector: { kubernetes.io/hostname: demo-worker-2 }", Port);
        await stage.DeployAsync("web", 2, container: Port, budget: "minAvailable: 2");
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        using var reboot = stage.Start("maintenance", "demo", "--now");
        var first = (await reboot.NextAsync(line => line["message"].Contains("waits for a ready replica")))!["run"];
        await Task.Delay(TimeSpan.FromMinutes(2), stage.Clock, TestContext.Current.CancellationToken);

        using var removal = stage.Start("worker-remove", "demo", "--node", "demo-worker-3");
        var second = (await removal.NextAsync(line => line["message"].Contains("Draining 'demo-worker-3'")))!["run"];

        (await stage.ChangesAsync(second)).ShouldNotContain(change => change.Contains("Scaling"));
        (await stage.ReplicasAsync("web")).ShouldBe("3");
        (await stage.RunAsync("runs", "cancel", second)).ShouldSucceed();
        (await stage.RunAsync("runs", "cancel", first)).ShouldSucceed();
        (await stage.ReplicasAsync("web")).ShouldBe("2");
    }
}
