using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Upgrades;

public sealed class SoakTests
{
    private const string Old = "v1.36.8";
    private const string New = "v1.37.1";
    private const string Emulating = "v1.37.1 as 1.36";

    private const string Workload = """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: stuck, namespace: default }
        spec:
          replicas: 1
          selector: { matchLabels: { app: stuck } }
          template:
            metadata: { labels: { app: stuck } }
            spec: { containers: [{ name: stuck, image: stuck }] }
        """;

    [Fact]
    [Trait("Length", "long")]
    public async Task Other_runs_keep_the_state_in_between_and_a_rollback_ends_the_soak()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var run = await stage.SoakAsync(New, "--soak", "2d");
        await stage.CreateConfigMapAsync("since");
        var upgrade = await stage.UpgradeStatusAsync();
        (upgrade["phase"], upgrade["wayBack"]).ShouldBe(("soaking", "open"));
        (upgrade.Json.GetProperty("soakEnds").GetDateTimeOffset() - upgrade.Json.GetProperty("since").GetDateTimeOffset()).Days.ShouldBe(2);
        (await stage.KubectlAsync("get", "--raw", "/version")).ShouldSucceed().Output.Replace(" ", "").ShouldContain("\"emulationMinor\":\"36\"");

        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        (await stage.RunAsync("upgrade", "demo", "--to", Old)).ShouldExitWith(2).Errors.ShouldContain($"The control plane has {New}");
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed();
        await stage.ShouldHaveVersionsAsync(Emulating, Old);
        var rollback = (await stage.RunAsync("rollback", "demo")).ShouldSucceed();

        (await stage.ChangesAsync(rollback.Run)).ShouldNotContain(change => change.Contains("worker", StringComparison.Ordinal) || change.Contains("kubelet", StringComparison.Ordinal));
        await stage.ShouldHaveVersionsAsync(Old, Old);
        (await stage.KubectlAsync("get", "configmap", "since")).ShouldSucceed();
        await ShouldHaveEndedAsync(stage, run, "cancelled");
    }

    [Fact]
    public async Task A_soak_completes_by_itself_and_bad_input_starts_none()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("upgrade", "demo", "--to", Old, "--soak", "2y")).ShouldExitWith(2).Errors.ShouldSatisfyAllConditions(
            errors => errors.ShouldContain("'2y' is not a time"), errors => errors.ShouldContain("nothing to soak"));
        (await stage.RunAsync("upgrade", "demo", "--to", New, "--approval")).ShouldExitWith(2).Errors.ShouldContain("--soak");

        (await stage.RunAsync("upgrade", "demo", "--to", New, "--soak", "1s")).ShouldSucceed();

        await stage.ShouldHaveVersionsAsync(New, New);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_soak_with_approval_asks_again_after_a_rejection_and_completes_when_approved()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var first = stage.Start("upgrade", "demo", "--to", New, "--soak", "1s", "--approval");
        (await stage.RunAsync("approvals", "reject", await AskedAsync(stage, first))).ShouldSucceed();
        var rejected = (await first.EndAsync(commands: 2)).ShouldExitWith(3);
        rejected.Incidents.ShouldHaveSingleItem().ShouldContain("keeps soaking");
        (await stage.UpgradeStatusAsync())["needsPerson"].ShouldBe("True");
        await stage.ShouldHaveVersionsAsync(Emulating, Old);

        using var second = stage.Start("runs", "retry", rejected.Run);
        (await stage.RunAsync("approvals", "approve", await AskedAsync(stage, second))).ShouldSucceed();

        (await second.EndAsync(commands: 2)).ShouldSucceed();
        await stage.ShouldHaveVersionsAsync(New, New);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_soak_with_another_time_still_notices_what_has_got_worse_since_the_first()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Workload))).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "statefulset", "stuck", "--timeout=120s")).ShouldSucceed();
        await stage.SoakAsync(New, "--soak", "2d");
        (await stage.KubectlAsync("cordon", "demo-master-1", "demo-worker-1")).ShouldSucceed();
        (await stage.KubectlAsync("delete", "pod", "stuck-0")).ShouldSucceed();

        using var shorter = stage.Start("upgrade", "demo", "--to", New, "--soak", "1s");
        var approval = await AskedAsync(stage, shorter);

        (await stage.RunAsync("approvals", "show", approval)).ShouldSucceed().Output.ShouldContain("default/stuck");
        (await stage.UpgradeStatusAsync())["needsPerson"].ShouldBe("True");
        shorter.Stop();
        await shorter.EndAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Masters_that_join_or_are_replaced_soak_too_and_a_plain_upgrade_takes_over()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var run = await stage.SoakAsync(New, "--soak", "2d");
        string[][] commands =
        [
            ["bootstrap", "demo", "--spec", stage.Spec(masters: 3)], ["master-replace", "demo", "demo-master-2"],
            ["certificates", "demo", "--renew", "--all"], ["backup", "demo"], ["restore", "demo"],
        ];
        foreach (var command in commands)
        {
            (await stage.RunAsync(command)).ShouldSucceed();
            await stage.ShouldHaveVersionsAsync(Emulating, Old);
        }

        (await stage.RunAsync("upgrade", "demo", "--to", New)).ShouldSucceed();

        await stage.ShouldHaveVersionsAsync(New, New);
        await ShouldHaveEndedAsync(stage, run, "cancelled");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Reboots_and_a_repair_keep_the_state_in_between()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.SoakAsync(New, "--soak", "2d");
        using var repairs = new RepairDrill(stage);

        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        (await stage.RunAsync("maintenance", "demo", "--now")).ShouldSucceed().Summary["changes"].ShouldNotBe("0");
        await stage.ShouldHaveVersionsAsync(Emulating, Old);
        await repairs.Portal.DeleteAsync("demo-worker-1");
        await repairs.UntilAsync("demo-worker-1", "Unknown");
        (await repairs.CheckTwiceAsync()).ShouldSucceed();

        await repairs.UntilAsync("demo-worker-1", "True");
        await stage.ShouldHaveVersionsAsync(Emulating, Old);
        (await stage.UpgradeStatusAsync())["phase"].ShouldBe("soaking");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_teardown_ends_the_soak()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var run = await stage.SoakAsync(New, "--soak", "2d");

        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();

        await ShouldHaveEndedAsync(stage, run, "cancelled");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_soak_and_its_completion_continue_after_kills_at_random_instants()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 2);
        var interruptions = new Interruptions(stage);

        (await interruptions.AtInstantsAsync(["upgrade", "demo", "--to", New, "--soak", "5s"], new Random(35), kills: 30)).ShouldSucceed();

        interruptions.Kills.ShouldBeGreaterThan(10);
        await stage.ShouldHaveVersionsAsync(New, New);
        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task<string> AskedAsync(Stage stage, Running running)
    {
        (await running.NextAsync(line => line.Text.Contains("approvals approve", StringComparison.Ordinal))).ShouldNotBeNull();
        var asked = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary.Json.GetProperty("approvals");
        return asked.EnumerateArray().ShouldHaveSingleItem().GetProperty("id").GetString()!;
    }

    private static async Task ShouldHaveEndedAsync(Stage stage, string run, string status) =>
        (await stage.RunAsync("runs", "show", run)).Summary.Json.GetProperty("run").GetProperty("status").GetString().ShouldBe(status);
}
