using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.NodeSettings;

public sealed class SettingsTests
{
    private const string ApiServer = "/etc/kubernetes/manifests/kube-apiserver.yaml";
    private const string Kubelet = "/var/lib/kubelet/config.yaml";
    private const string NoAddOns = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";
    private const string Good = "apiServer: {flags: {event-ttl: 2h}}";
    private const string Bad = "apiServer: {flags: {event-ttl: 3h, enable-admission-plugins: NoSuchPlugin}}";

    private const string OfComponents = """
        apiServer: {flags: {audit-policy-file: /etc/own/audit.yaml}, files: [{path: /etc/own/audit.yaml, content: 'kind: Policy'}]},
          controllerManager: {featureGates: {HPAScaleToZero: true}}, scheduler: {flags: {v: 2}}, kubeProxy: {flags: {masquerade-all: true}}
        """;

    private const string OfPool =
        "kubelet: {maxPods: 50}, sysctls: {vm.swappiness: 7}, kernelModules: [iscsi_tcp], files: [{path: /etc/own/a, content: hello}]";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task Settings_are_applied_as_planned_repaired_and_removed_again()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var before = await OutputAsync(stage, "master-1", "cat", ApiServer);

        await stage.ShouldRunAsPlannedAsync("--spec", Spec(stage, OfComponents, OfPool));
        (await stage.KubectlAsync("get", "node", "demo-worker-1", "-o", "jsonpath={.status.capacity.pods}")).Output.ShouldBe("50");
        (await OutputAsync(stage, "worker-1", "sysctl", "-n", "vm.swappiness")).ShouldBe("7\n");
        await stage.ShouldHaveNothingToDoAsync();

        await OutputAsync(stage, "worker-1", "rm", "/etc/own/a");
        (await stage.ShouldRunAsPlannedAsync()).Steps().ShouldBe(["file: demo-worker-1: /etc/own/a"]);

        await stage.ShouldRunAsPlannedAsync("--spec", Spec(stage));
        (await OutputAsync(stage, "master-1", "cat", ApiServer)).ShouldBe(before);
        (await OutputAsync(stage, "worker-1", "sysctl", "-n", "vm.swappiness")).ShouldBe("0\n");
        (await OutputAsync(stage, "worker-1", "ls", "/etc/own")).ShouldBeEmpty();
        (await OutputAsync(stage, "worker-1", "systemctl", "is-enabled", "masterplan-settings.service")).ShouldBe("not-found\n");
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task An_only_master_gets_its_old_flags_back_and_other_runs_keep_them()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await BootstrapAsync(stage, Good)).ShouldSucceed();
        var before = await OutputAsync(stage, "master-1", "cat", ApiServer);

        var failed = (await BootstrapAsync(stage, Bad)).ShouldExitWith(3);
        failed.Incidents.ShouldContain(text => text.Contains("has its old settings back") && text.Contains("NoSuchPlugin"));
        (await OutputAsync(stage, "master-1", "cat", ApiServer)).ShouldBe(before);
        (await stage.KubectlAsync("get", "nodes")).ShouldSucceed();

        var retried = (await stage.RunAsync("runs", "retry", failed.Run)).ShouldExitWith(3);
        retried.Output.ShouldContain("New settings are tried on");
        await stage.RunAsync("runs", "cancel", failed.Run);
        (await stage.RunAsync("certificates", "demo", "--rotate-encryption-key")).ShouldSucceed();
        (await OutputAsync(stage, "master-1", "cat", ApiServer)).ShouldContain("--event-ttl=2h");

        (await BootstrapAsync(stage, "apiServer: {flags: {event-ttl: 3h}}")).ShouldSucceed();
        (await OutputAsync(stage, "master-1", "cat", ApiServer)).ShouldContain("--event-ttl=3h");
    }

    [Theory]
    [InlineData("kubelet: {cpuManagerPolicy: fast}", "unknown policy")]
    [InlineData("kernelModules: [no_such_module]", "Module no_such_module not found")]
    public async Task A_bad_setting_of_a_pool_reaches_one_worker_and_no_new_one(string setting, string error)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(1, 2);
        var before = await OutputAsync(stage, "worker-1", "cat", Kubelet);

        var spec = Spec(stage, pool: $"{setting}, sysctls: {{vm.swappiness: 7}}", workers: 2);
        var failed = (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldExitWith(3);

        failed.Incidents.ShouldContain(text => text.Contains("has its old settings back") && text.Contains(error));
        (await stage.ChangesAsync(failed.Run)).WithoutRecords().ShouldAllBe(change => change.Contains("demo-worker-1"));
        (await OutputAsync(stage, "worker-1", "cat", Kubelet)).ShouldBe(before);
        (await OutputAsync(stage, "worker-1", "sysctl", "-n", "vm.swappiness")).ShouldBe("0\n");
        (await stage.RunAsync("worker-add", "demo", "--workers", "3")).ShouldSucceed();
        (await OutputAsync(stage, "worker-3", "cat", Kubelet)).ShouldBe(before);
    }

    [Theory]
    [InlineData("scheduler: {flags: {no-such-flag: 1}}", "", "unknown flag: --no-such-flag")]
    [InlineData("", "kubelet: {maxPod: 50}", "unknown field")]
    [InlineData("", "files: [{path: /etc/taken, content: a}]", "Masterplan did not write it")]
    public async Task A_setting_that_is_known_to_be_bad_changes_nothing(string components, string pool, string error)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await OutputAsync(stage, "worker-1", "mkdir", "-p", "/etc/taken");

        var spec = Spec(stage, components, pool);
        var failed = (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldExitWith(3);

        failed.Incidents.ShouldContain(text => text.Contains(error));
        (await stage.ChangesAsync(failed.Run)).ShouldBe(["record: Storing the spec"]);
    }

    [Fact]
    public async Task A_flag_that_the_next_version_lacks_stops_the_upgrade()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await BootstrapAsync(stage, "controllerManager: {flags: {concurrent-service-syncs: 2}}", "kubelet: {maxPods: 50}")).ShouldSucceed();

        var findings = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1", "--check")).ShouldExitWith(2).Lines;
        findings.Where(line => line["warning"] == "").ShouldHaveSingleItem()["finding"].ShouldBe(
            "kubernetes.controllerManager: kube-controller-manager v1.37.1 says: Error: unknown flag: --concurrent-service-syncs");
        var upgrade = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldExitWith(3);
        upgrade.Incidents.ShouldContain(text => text.Contains("--concurrent-service-syncs"));
        (await stage.ChangesAsync(upgrade.Run)).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_host_that_stops_at_each_checkpoint_still_takes_a_bad_flag_back_from_the_first_of_three_masters()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(3, 1);
        var before = await OutputAsync(stage, "master-1", "cat", ApiServer);

        var failed = await new Interruptions(stage).AtEachCheckpointAsync("bootstrap", "demo", "--spec", Spec(stage, Bad, masters: 3));

        failed.ShouldExitWith(3).Incidents.ShouldContain(text => text.Contains("has its old settings back"));
        (await stage.ChangesAsync(failed.Run)).WithoutRecords().ShouldAllBe(change => change.Contains("demo-master-1"));
        (await OutputAsync(stage, "master-1", "cat", ApiServer)).ShouldBe(before);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_new_cluster_gets_its_settings_and_keeps_them_through_an_upgrade_and_a_replaced_master()
    {
        await using var stage = new Stage();
        var spec = Spec(stage, OfComponents, OfPool, masters: 3, workers: 3);
        (await stage.RunAsync("bootstrap", "demo", "--spec", spec, "--speed", Stage.Speed)).ShouldSucceed();

        (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldSucceed();
        (await stage.RunAsync("master-replace", "demo", "demo-master-2")).ShouldSucceed();

        (await OutputAsync(stage, "master-2", "cat", ApiServer)).ShouldContain("--audit-policy-file=/etc/own/audit.yaml");
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_API_server_that_fails_later_with_its_flags_gets_corrected_ones()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await OutputAsync(stage, "master-1", "touch", "/var/log/kubernetes/audit/tokens");
        (await BootstrapAsync(stage, "apiServer: {flags: {token-auth-file: /var/log/kubernetes/audit/tokens}}")).ShouldSucceed();
        await using (var master = await stage.DoorAsync("demo-master-1"))
        {
            await master.DeleteAsync(["/var/log/kubernetes/audit/tokens"], Token);
            await master.RunAsync(new("mv", ApiServer, "/etc/away"), Token);
            await master.RunAsync(new("mv", "/etc/away", ApiServer), Token);
            string[] listing = ["crictl", "ps", "-a", "--label", "io.kubernetes.pod.namespace=kube-system", "-o", "json"];
            await stage.UntilAsync(async () =>
                Regex.IsMatch((await master.RunAsync(new(listing), Token)).Output, "apiserver\",\"attempt\":[2-9]"));
        }

        (await BootstrapAsync(stage, Good)).ShouldSucceed();
        (await OutputAsync(stage, "master-1", "cat", ApiServer)).ShouldContain("--event-ttl=2h");
    }

    private static string Spec(Stage stage, string components = "", string pool = "", int masters = 1, int workers = 1) =>
        stage.Write($"masters: {{count: {masters}}}\nworkers: {{count: {workers}, {pool}}}\nkubernetes: {{{components}}}\n{NoAddOns}\n");

    private static Task<Ended> BootstrapAsync(Stage stage, string components, string pool = "") =>
        stage.RunAsync("bootstrap", "demo", "--spec", Spec(stage, components, pool));

    private static async Task<string> OutputAsync(Stage stage, string node, params string[] command)
    {
        await using var door = await stage.DoorAsync($"demo-{node}");
        return (await door.RunAsync(new(command), Token)).Output;
    }
}
