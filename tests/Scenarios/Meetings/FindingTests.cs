using System.Text;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Meetings;

public sealed class FindingTests
{
    private const string Webhook = """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: { name: guard }
        webhooks:
        - name: guard.example.org
          sideEffects: None
          admissionReviewVersions: [v1]
          clientConfig: { service: { namespace: default, name: guard } }
        """;

    [Fact]
    [Trait("Length", "long")]
    public async Task Failed_checks_and_a_webhook_without_a_backend_show_in_the_status_and_are_notified()
    {
        await using var stage = new Stage();
        var status = 200;
        var shop = stage.Answer(() => status);
        var checks = $"http: [{{ name: shop, url: '{shop}' }}], jobs: [{{ name: smoke, image: busybox, command: ['false'] }}]";
        (await stage.ApplyAsync(1, $"health: {{ {checks} }}")).ShouldSucceed();
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();

        status = 500;
        (await stage.RunAsync("schedules", "run", "problem-check:Clusters")).ShouldSucceed();
        (await stage.RunAsync("health", "demo")).ShouldExitWith(15);
        (await stage.KubectlAsync("apply", "-f", stage.Write(Webhook))).ShouldSucceed();

        (await drill.ExpectAsync("problem", "A health check fails in cluster 'demo'")).ShouldContain("Check 'shop' failed");
        (await KeysAsync(stage)).ShouldBe(["webhook/guard.example.org", "check/shop", "check/smoke"]);
        (await stage.StatusAsync())["health"].ShouldBe("degraded");
    }

    [Fact]
    public async Task With_two_of_three_masters_off_the_status_names_those_and_the_remedy()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        using var drill = new RepairDrill(stage);
        await drill.PowerOffAsync("demo-master-2");
        await drill.PowerOffAsync("demo-master-3");

        var text = (await stage.RunPlainAsync("status", "demo")).Output;

        text.ShouldContain("etcd has no quorum without 'demo-master-2' and 'demo-master-3'");
        text.ShouldContain("recover demo");
        text.ShouldNotContain("'demo-master-1' does not answer");
        (await stage.RunPlainAsync("doctor", "demo")).ShouldExitWith(15).Output.ShouldMatch("(?i)failed +health|health +failed");
    }

    [Fact]
    public async Task With_two_of_three_masters_silent_on_running_machines_the_status_names_those()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        await stage.HangAsync("demo-master-2");
        await stage.HangAsync("demo-master-3");

        (await stage.StatusAsync())["findings"].ShouldContain("etcd has no quorum without");
    }

    [Fact]
    [Trait("Needs", "time")]
    public async Task Machines_that_a_cancelled_removal_has_left_are_named_with_the_command_that_deletes_them()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        using var removal = stage.Start("master-remove", "demo", "--masters", "1");
        var run = (await removal.NextAsync(line => line.Event == "Completed" && line["activity"] == "RemoveMasters"))!["run"];
        await removal.KillAsync();
        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();

        (await KeysAsync(stage)).ShouldContain("surplus/demo-master-3");

        (await stage.StatusAsync())["findings"].ShouldContain("master-remove demo --masters 1");
        (await stage.RunAsync("master-remove", "demo", "--masters", "1")).ShouldSucceed();
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
    }

    [Fact]
    public async Task A_node_that_three_windows_have_not_rebooted_is_named()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        stage.Pass(TimeSpan.FromHours(17));
        (await stage.RunAsync("schedules", "run", "os-maintenance")).ShouldSucceed();
        (await KeysAsync(stage)).ShouldBeEmpty();

        stage.Pass(TimeSpan.FromDays(3));

        (await KeysAsync(stage)).ShouldBe(["reboot"]);
        (await stage.RunAsync("maintenance", "demo", "--now")).ShouldSucceed();
        (await KeysAsync(stage)).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_cluster_without_dns_is_not_healthy()
    {
        const string Nowhere = """{"spec": {"template": {"spec": {"nodeSelector": {"zone": "nowhere"}}}}}""";
        await using var stage = new Stage();
        var spec = stage.Spec(more: "addOns: { metricsServer: false, ingress: none, volumes: false, networkPolicies: false }");
        await stage.BootstrapAsync(spec);
        (await KeysAsync(stage)).ShouldBeEmpty();

        (await stage.KubectlAsync("-n", "kube-system", "patch", "deployment", "coredns", "-p", Nowhere)).ShouldSucceed();
        (await stage.KubectlAsync("-n", "kube-system", "delete", "replicasets", "--all", "--wait=false")).ShouldSucceed();

        await stage.UntilAsync(async () => await KeysAsync(stage) is ["add-on/coredns"]);
        (await stage.StatusAsync())["health"].ShouldBe("degraded");
    }

    [Fact]
    public async Task A_scheduler_that_does_not_start_is_named_and_its_remedy_brings_it_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        const string Manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml";
        var disk = (await stage.MachineAsync("demo-master-1")).Disk;
        var broken = disk.ReadText(Manifest)!.Replace("--leader-elect", "--no-such-flag").Replace("uid: \"", "uid: \"0");

        await using (var door = await stage.DoorAsync("demo-master-1"))
            await door.UploadAsync([new(Manifest, Encoding.UTF8.GetBytes(broken))], TestContext.Current.CancellationToken);

        await stage.UntilAsync(async () => await KeysAsync(stage) is ["pod/kube-scheduler-demo-master-1"]);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        await stage.UntilAsync(async () => await KeysAsync(stage) is []);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_full_disk_is_notified_while_a_drain_waits()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.GuardAsync("demo-worker-1");
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        using var removal = stage.Start("worker-remove", "demo", "--node", "demo-worker-1");
        await removal.NextAsync(line => line["message"].Contains("Draining 'demo-worker-1'"));

        (await stage.MachineAsync("demo-master-1")).IsDiskFull = true;
        (await stage.RunAsync("schedules", "run", "problem-check:Clusters")).ShouldSucceed();

        (await stage.StatusAsync())["health"].ShouldBe("changing");
        await drill.ExpectAsync("problem", "A master's disk is nearly full in cluster 'demo'");
    }

    [Fact]
    public async Task Without_ssh_a_cluster_is_not_healthy_and_its_alerts_stay_open()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        (await stage.MachineAsync("demo-master-1")).IsDiskFull = true;
        (await stage.RunAsync("schedules", "run", "problem-check:Clusters")).ShouldSucceed();
        await drill.ExpectAsync("problem", "A master's disk is nearly full in cluster 'demo'");

        var groups = drill.Portal.Cloud.SecurityGroups;
        foreach (var group in await groups.ListAsync())
        {
            foreach (var rule in group.Rules.Where(rule => rule.StartPort == 22))
                await drill.Portal.FinishAsync(await groups.DeleteRuleAsync(group.Id, rule.Id));
        }

        (await stage.RunAsync("schedules", "run", "problem-check:Clusters")).ShouldSucceed();
        const string Subject = "A security group was changed in cluster 'demo'";
        (await drill.ExpectAsync("problem", Subject)).ShouldContain("lacks 'SSH from");
        (await drill.ExpectAsync("problem", Subject)).ShouldContain("lacks 'SSH from");
        await drill.ExpectNothingMoreAsync();
        (await stage.StatusAsync())["health"].ShouldBe("degraded");
    }

    [Theory]
    [InlineData(1, "etcd/infra/demo-master-1", "An etcd member is down")]
    [InlineData(2, "etcd/infra/quorum", "etcd has no quorum")]
    public async Task Stopped_etcd_members_are_notified_and_their_remedy_starts_them(int stopped, string key, string title)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        for (var number = 1; number <= stopped; number++)
            await (await stage.MachineAsync($"demo-master-{number}")).Units.Stop("infra-etcd");

        (await stage.RunAsync("schedules", "run", "problem-check:Clusters")).ShouldSucceed();

        (await drill.ExpectAsync("problem", $"{title} in cluster 'demo'")).ShouldContain("bootstrap demo");
        (await KeysAsync(stage)).ShouldBe([key]);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
    }

    [Fact]
    public async Task A_full_etcd_is_notified_with_its_remedy()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        (await stage.RunAsync("bootstrap", "demo", "--faults", "etcd-full")).ShouldExitWith(3);

        (await stage.RunAsync("schedules", "run", "problem-check:Clusters")).ShouldSucceed();

        (await drill.ExpectAsync("problem", "etcd does not accept changes in cluster 'demo'")).ShouldContain("compact demo");
        (await KeysAsync(stage)).ShouldBe(["etcd/kubernetes/space"]);
    }

    private static async Task<List<string>> KeysAsync(Stage stage) =>
        [.. (await stage.StatusAsync()).Json.GetProperty("findings").EnumerateArray().Select(finding => $"{finding.GetProperty("key")}")];
}
