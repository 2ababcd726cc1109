using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Upgrades;

public sealed class RollbackTests
{
    private const string Old = "v1.36.8";
    private const string Patch = "v1.36.9";
    private const string Minor = "v1.37.1";

    private const string OnlyNew = """
        apiVersion: storagemigration.k8s.io/v1
        kind: StorageVersionMigration
        metadata: { name: only-new }
        spec: { resource: { resource: secrets } }
        """;

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_patch_goes_back_with_its_nodes_and_a_wrong_version_changes_nothing()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("rollback", "demo")).ShouldExitWith(2).Errors.ShouldContain($"No upgrade to {Old} is recorded");
        foreach (var (version, fault) in new[] { (Old, "is not older"), (Minor, "is not older"), ("v1.34.3", "skips a minor"), ("1.36", "not a version") })
            (await stage.RunAsync("rollback", "demo", "--to", version)).ShouldExitWith(2).Errors.ShouldContain(fault);

        (await stage.RunAsync("upgrade", "demo", "--to", Patch)).ShouldSucceed();
        await stage.CreateConfigMapAsync("since");
        (await stage.UpgradeStatusAsync())["wayBack"].ShouldBe("open");
        (await stage.RunAsync("rollback", "demo")).ShouldSucceed();

        await ShouldBeBackAsync(stage);
        (await stage.RunAsync("rollback", "demo")).ShouldExitWith(2);
        (await stage.RunAsync("rollback", "demo", "--to", "v1.36.4")).ShouldSucceed();
        await stage.ShouldHaveVersionsAsync("v1.36.4", "v1.36.4");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_completed_minor_upgrade_goes_back_only_if_the_old_api_server_reads_everything()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("upgrade", "demo", "--to", Minor)).ShouldSucceed();
        await stage.CreateConfigMapAsync("since");
        (await stage.UpgradeStatusAsync())["wayBack"].ShouldBe("checked");
        var onlyNew = stage.Write(OnlyNew);
        (await stage.KubectlAsync("apply", "-f", onlyNew)).ShouldSucceed();

        var refused = (await stage.RunAsync("rollback", "demo")).ShouldExitWith(3);
        refused.Incidents.ShouldHaveSingleItem().ShouldContain("StorageVersionMigration 'only-new'");
        refused.Summary["changes"].ShouldBe("0");
        (await stage.KubectlAsync("delete", "-f", onlyNew)).ShouldSucceed();
        var rollback = (await stage.RunAsync("runs", "retry", refused.Run)).ShouldSucceed();

        rollback.Output.ShouldContain("Old API server still reads all");
        await ShouldBeBackAsync(stage);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_upgrade_that_was_paused_halfway_is_cancelled_and_taken_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var running = stage.Start("upgrade", "demo", "--to", Patch);
        await running.NextAsync(line => line.Event == "Suspended" && line.Text.Contains("Drain and upgrade", StringComparison.Ordinal));
        running.Stop();
        await running.EndAsync();
        var upgrade = (await stage.RunAsync("status", "demo")).Summary.Json.GetProperty("run").GetProperty("id").GetString()!;
        (await stage.RunAsync("runs", "pause", upgrade)).ShouldExitWith(3);

        (await stage.RunAsync("rollback", "demo")).ShouldSucceed();

        (await stage.RunAsync("runs", "show", upgrade)).Output.ShouldContain("\"status\":\"cancelled\"");
        await stage.CreateConfigMapAsync("since");
        await ShouldBeBackAsync(stage);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_worker_whose_new_kubelet_is_down_gets_the_old_one()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("upgrade", "demo", "--to", Patch)).ShouldSucceed();
        await stage.CreateConfigMapAsync("since");
        using var drill = new RepairDrill(stage);
        await drill.StopKubeletAsync("demo-worker-1");

        (await stage.RunAsync("rollback", "demo")).ShouldSucceed();

        await ShouldBeBackAsync(stage);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(Patch)]
    [InlineData(Minor)]
    public async Task A_rollback_continues_after_kills_at_random_instants(string version)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 2);
        (await stage.RunAsync("upgrade", "demo", "--to", version)).ShouldSucceed();
        await stage.CreateConfigMapAsync("since");
        var interruptions = new Interruptions(stage);

        (await interruptions.AtInstantsAsync(["rollback", "demo"], new Random(35), kills: 20)).ShouldSucceed();

        interruptions.Kills.ShouldBeGreaterThan(10);
        await ShouldBeBackAsync(stage);
    }

    private static async Task ShouldBeBackAsync(Stage stage)
    {
        await stage.ShouldHaveVersionsAsync(Old, Old);
        (await stage.UpgradeStatusAsync())["phase"].ShouldBe("rolled back");
        (await stage.KubectlAsync("get", "configmap", "since")).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
    }
}
