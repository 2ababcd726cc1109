using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

public sealed class ControlPlaneHealthTests
{
    /// <summary>A deadline of half an hour passes in a second.</summary>
    private const string Fast = "2000";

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
        var suspended = (await stage.RunAsync("bootstrap", "demo", "--speed", Fast)).ShouldExitWith(3);

        var incident = suspended.Incidents.ShouldHaveSingleItem();
        incident.ShouldContain("infra-etcd: 2 of 3 members are healthy");
        incident.ShouldContain("has already been bootstrapped");
        suspended.Summary["next"].ShouldContain("master-replace demo MASTER");
    }
}
