using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Backups;

public sealed class CancelledRestoreTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task After_the_swap_a_cancel_waits_for_a_healthy_control_plane_though_the_host_was_killed()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        using var running = stage.Start("restore", "demo");
        var swapped = await running.NextAsync(line => line.Event == "Completed" && line["activity"] == "Restore");
        await running.KillAsync();

        var cancelled = (await stage.RunAsync("runs", "cancel", swapped!["run"])).ShouldSucceed();

        cancelled.Summary["status"].ShouldBe("cancelled");
        cancelled.Summary["warnings"].ShouldContain("The cancel waits for a safe point.");
        cancelled.Summary["next"].ShouldContain("bootstrap demo");
        var status = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary;
        status.Json.GetProperty("etcd").EnumerateArray().Select(etcd => $"{etcd.GetProperty("summary")}").ShouldBe(["3 of 3 members are healthy", "3 of 3 members are healthy"]);
        status["apiServer"].ShouldNotBeEmpty();
        status["disruptionLock"].ShouldBe("");
    }

    [Fact]
    public async Task A_bootstrap_refuses_half_replaced_data_and_a_new_restore_repairs_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        await using var third = await stage.DoorAsync("demo-master-3");
        // Without its kubelet, the third master keeps the restore from its swap.
        (await third.RunAsync(new("systemctl", "stop", "kubelet.service"), Token)).Succeeded.ShouldBeTrue();
        using var running = stage.Start("restore", "demo");
        await running.NextAsync(line => line["activity"] == "Restore" && line["message"].Contains("demo-master-3", StringComparison.Ordinal));
        await third.DeleteAsync(["/var/lib/etcd.staged"], Token);
        await third.RunAsync(new("mv", "-T", "/var/lib/infra-etcd.staged", "/var/lib/mark"), Token);
        await third.RunAsync(new("systemctl", "start", "kubelet.service"), Token);
        var run = stage.Note(await running.EndAsync()).ShouldExitWith(3).Run;
        await third.RunAsync(new("mv", "-T", "/var/lib/mark", "/var/lib/infra-etcd.staged"), Token);
        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed().Summary["warnings"].ShouldContain("before a safe point");

        var refused = (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(3);

        refused.Incidents.ShouldAllBe(incident => incident.Contains("then run `masterplan restore demo`", StringComparison.Ordinal));
        (await stage.RunAsync("runs", "cancel", refused.Run)).ShouldSucceed();
        (await stage.RunAsync("restore", "demo")).ShouldSucceed();
    }
}
