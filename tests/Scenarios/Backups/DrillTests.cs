using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Backups;

/// <summary>Drills and dress rehearsals. Each test builds one cluster, so it holds several cases.</summary>
public sealed class DrillTests
{
    private const string NoAddOns = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    private const string Objects = """
        apiVersion: v1
        kind: Secret
        metadata: { name: login, namespace: default }
        stringData: { password: "a\"b\\c" }
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: { name: guard }
        webhooks:
        - name: guard.example.org
          failurePolicy: Fail
          sideEffects: None
          admissionReviewVersions: [v1]
          clientConfig: { service: { namespace: default, name: guard } }
          rules: [{ operations: [CREATE], apiGroups: ["*"], apiVersions: ["*"], resources: [secrets, ipaddresses] }]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_drill_proves_a_backup_and_names_the_cause_of_a_wrong_key_and_of_damage()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("backup", "demo", "--verify")).ShouldExitWith(2).Errors.ShouldContain("It has none yet");
        (await stage.RunAsync("backup", "demo", "--verify", "--list")).ShouldExitWith(2).Errors.ShouldContain("--list does not go with --verify");
        (await stage.KubectlAsync("apply", "-f", stage.Write(Objects))).ShouldSucceed();
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        await using var records = stage.Records;
        var backup = (await records.Backups.ListAsync("demo", Token)).Single();

        var proof = Report((await stage.RunAsync("backup", "demo", "--verify", "--backup", backup.Id)).ShouldSucceed());
        ((int)proof["objects"]!).ShouldBeGreaterThan(20);
        ((int)proof["objects"]!).ShouldBe((int)proof["keys"]!);

        var secrets = records.OpenSecrets();
        secrets.Write("clusters/demo/encryption-keys", JsonSerializer.SerializeToUtf8Bytes(EncryptionKey.First()));
        var wrongKey = (await stage.RunAsync("backup", "demo", "--verify")).ShouldExitWith(15).Summary["next"];
        wrongKey.ShouldContain("the cluster's encryption keys are not those of this data");
        wrongKey.ShouldContain("Secret 'default/login'");

        var part = records.Backups.Read(backup, EtcdCluster.Kubernetes, 0);
        part[100] ^= 1;
        records.Backups.Write("demo", backup.Id, EtcdCluster.Kubernetes, 0, part);
        (await stage.RunAsync("backup", "demo", "--verify")).ShouldExitWith(15).Summary["next"].ShouldContain("is damaged: expected SHA-256");

        var drills = (await stage.RunAsync("status", "demo")).Summary.Json.GetProperty("backup").GetProperty("drills");
        drills.GetProperty("proven").GetProperty("backup").GetString().ShouldBe(backup.Id);
        drills.GetProperty("failed").GetProperty("error").GetString()!.ShouldContain("is damaged");
        await ShouldHaveNoCopyAsync(stage);
    }

    [Fact]
    public async Task The_schedule_takes_the_copy_in_the_bucket_and_notifies_of_its_damage()
    {
        await using var stage = new Stage();
        var server = new BucketServer(stage);
        var name = BucketServer.Bucket;
        (stage.Environment["MASTERPLAN_BUCKET_KEY"], stage.Environment["MASTERPLAN_BUCKET_SECRET"]) = (BucketServer.Key, BucketServer.Secret);
        var spec = stage.Spec(1, 1, $"{NoAddOns}\nbackup: {{ bucket: {name}, endpoint: '{server.Address}' }}");
        (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldSucceed();
        $"{Report((await stage.RunAsync("backup", "demo", "--verify")).ShouldSucceed())["bucket"]}".ShouldContain(name);

        using var receiver = new Receiver(stage);
        (await stage.PipeAsync(receiver.Url, "notifications", "add", "hook", "--kind", "webhook")).ShouldSucceed();
        var part = server.Objects.Keys.Single(one => one.EndsWith("/kubernetes/000000", StringComparison.Ordinal))[$"{name}/rehearsal/".Length..];
        server.Objects[$"{name}/rehearsal/{part}"] = new byte[200];
        (await stage.RunAsync("schedules", "run", "backup-drill")).ShouldSucceed();

        var notice = JsonNode.Parse((await receiver.NextAsync()).Body)!;
        $"{notice["subject"]}".ShouldBe("The backup of cluster 'demo' failed its restore test");
        $"{notice["message"]}".ShouldContain($"'{part}' in bucket");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_dress_rehearsal_reports_a_refused_flag_and_calls_no_webhook()
    {
        await using var stage = new Stage();
        var spec = stage.Spec(1, 1, $"{NoAddOns}\nkubernetes: {{ controllerManager: {{ flags: {{ concurrent-service-syncs: '2' }} }} }}");
        await stage.BootstrapAsync(spec);
        (await stage.KubectlAsync("apply", "-f", stage.Write(Objects))).ShouldSucceed();
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.38.0", "--rehearse")).ShouldExitWith(2).Errors.ShouldContain("skips a minor version");

        var patch = Report((await stage.RunAsync("upgrade", "demo", "--to", "v1.36.12", "--rehearse")).ShouldSucceed());
        $"{patch["unchecked"]!.AsArray().ShouldHaveSingleItem()}".ShouldContain("none runs in the copy");
        var minor = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1", "--rehearse")).ShouldExitWith(17);
        $"{Report(minor)["findings"]!.AsArray().ShouldHaveSingleItem()}".ShouldContain("unknown flag: --concurrent-service-syncs");
        minor.Summary["changes"].ShouldBe("0");
        await ShouldHaveNoCopyAsync(stage);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_drill_continues_after_kills_and_leaves_nothing()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await new Interruptions(stage).AtInstantsAsync(["backup", "demo", "--verify"], new Random(1), kills: 5)).ShouldSucceed();
        await ShouldHaveNoCopyAsync(stage);
    }

    private static JsonNode Report(Ended ended) => JsonNode.Parse(ended.Summary["report"])!;

    private static async Task ShouldHaveNoCopyAsync(Stage stage)
    {
        await using var master = await stage.DoorAsync("demo-master-1");
        foreach (var folder in new[] { "/run/masterplan-copy", "/var/tmp/systemd-private-masterplan-copy" })
            (await master.RunAsync(new("test", "-e", folder), Token)).Succeeded.ShouldBeFalse(folder);
        var units = await master.RunAsync(new("systemctl", "is-active", "masterplan-copy", "masterplan-copy-etcd", "masterplan-copy-apiserver"), Token);
        units.Output.ShouldBe("inactive\ninactive\ninactive\n");
    }
}
