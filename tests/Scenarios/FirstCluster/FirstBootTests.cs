using System.Text;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.FirstCluster;

/// <summary>What Flatcar and Exoscale do, or may do, when a cluster is built for the first time.</summary>
public sealed class FirstBootTests
{
    public static readonly string[] Faults =
        [FaultNames.LateKey, FaultNames.BusyElasticIp, FaultNames.NoPrivateGroups, FaultNames.LegacyBoot];

    private const string NoAddOns = "addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task Late_keys_a_busy_elastic_IP_and_refused_security_groups_stop_no_bootstrap()
    {
        await using var stage = new Stage();
        var spec = stage.Spec(3, 0, $"network: {{private: backend}}\nworkerPools: [{{name: inner, publicAddress: false}}]\n{NoAddOns}");
        var faults = $"{FaultNames.LateKey},{FaultNames.BusyElasticIp},{FaultNames.NoPrivateGroups}";

        var ended = (await stage.RunAsync("bootstrap", "demo", "--spec", spec, "--faults", faults)).ShouldSucceed();

        (await stage.RunAsync("runs", "show", ended.Run)).Output.ShouldContain("refused the key");
        await stage.ShouldBeAsPlannedAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Instances_that_do_not_boot_name_the_boot_mode_and_the_other_one_works()
    {
        await using var stage = new Stage();
        string[] options = ["--faults", FaultNames.LegacyBoot];
        var suspended = (await stage.RunAsync(["bootstrap", "demo", "--spec", stage.Spec(1, 0), .. options])).ShouldExitWith(3);
        suspended.Incidents.ShouldHaveSingleItem().ShouldContain("operatingSystem.bootMode");
        (await stage.RunAsync("runs", "cancel", suspended.Run)).ShouldSucceed();

        var legacy = stage.Spec(1, 0, $"operatingSystem: {{bootMode: legacy}}\n{NoAddOns}");
        (await stage.RunAsync("bootstrap", "demo", "--spec", legacy)).ShouldSucceed();

        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        await stage.ShouldBeEmptyAsync();
    }

    [Fact]
    public async Task Failed_unpacking_is_started_again()
    {
        const string Unit = "masterplan-unpack.service";
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using var node = await stage.DoorAsync("demo-worker-1");
        var unit = (await node.RunAsync(new("cat", $"/etc/systemd/system/{Unit}"), Token)).Output;
        var withoutFolder = string.Join('\n', unit.Split('\n').Where(line => !line.Contains("mkdir")));
        await node.UploadAsync([new($"/etc/systemd/system/{Unit}", Encoding.UTF8.GetBytes(withoutFolder))], Token);
        await node.DeleteAsync(["/opt/cni/"], Token);
        (await node.RunAsync(new("systemctl", "restart", Unit), Token)).Succeeded.ShouldBeFalse();

        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();

        (await node.RunAsync(new("systemctl", "is-active", Unit), Token)).Output.Trim().ShouldBe("active");
        (await node.RunAsync(new("test", "-x", "/opt/cni/bin/portmap"), Token)).Succeeded.ShouldBeTrue();
    }
}
