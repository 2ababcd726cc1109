using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Health;

public sealed class ControlPlaneHealthTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task With_two_of_three_members_a_bootstrap_suspends_and_a_backup_succeeds()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        await using (var master = await stage.DoorAsync("demo-master-3"))
        {
            await master.RunAsync(new("systemctl", "stop", "infra-etcd.service"), Token);
            await master.DeleteAsync(["/var/lib/infra-etcd/"], Token);
        }

        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        var suspended = (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(3);

        var incident = suspended.Incidents.ShouldHaveSingleItem();
        incident.ShouldContain("infra-etcd: 2 of 3 members are healthy");
        incident.ShouldContain("has already been bootstrapped");
        suspended.Summary["next"].ShouldContain("master-replace demo MASTER");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_full_etcd_is_compacted_beside_the_run_that_it_has_suspended()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        var suspended = (await stage.RunAsync("bootstrap", "demo", "--faults", FaultNames.EtcdFull)).ShouldExitWith(3);
        suspended.Incidents.ShouldHaveSingleItem().ShouldContain("NOSPACE");
        suspended.Summary["next"].ShouldContain("masterplan compact");
        var map = stage.Write("apiVersion: v1\nkind: ConfigMap\nmetadata: { name: later, namespace: default }\n");
        (await stage.KubectlAsync("apply", "-f", map)).ShouldExitWith(1).Errors.ShouldContain("database space exceeded");

        var changes = await stage.ChangesAsync((await stage.RunAsync("compact", "demo")).ShouldSucceed().Run);

        var etcd = (await stage.RunAsync("status", "demo")).Summary.Json.GetProperty("etcd")[1];
        var leader = etcd.GetProperty("members").EnumerateArray().Single(member => member.GetProperty("isLeader").GetBoolean()).GetProperty("name");
        changes[0].ShouldBe("api: Compacting kubernetes-etcd");
        changes[3].ShouldBe($"api: Defragmenting kubernetes-etcd on '{leader}'");
        changes[4].ShouldBe("api: Letting kubernetes-etcd accept changes again");
        (await stage.KubectlAsync("apply", "-f", map)).ShouldSucceed();
        (await stage.RunAsync("runs", "retry", suspended.Run)).ShouldSucceed();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_full_etcd_is_compacted_while_new_masters_wait_to_join_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 1);
        var growth = await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(masters: 3), "--faults", FaultNames.EtcdFull);
        growth.ShouldExitWith(3);

        (await stage.RunAsync("compact", "demo")).ShouldSucceed();

        (await stage.RunAsync("runs", "retry", growth.Run)).ShouldSucceed();
        await stage.ShouldHaveAllMembersAsync();
    }
}
