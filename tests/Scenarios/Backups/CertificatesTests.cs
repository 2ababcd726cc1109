using System.Globalization;
using System.Text;
using System.Text.Json;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Backups;

/// <summary>Certificates are told, and renewed: by hand, through kills, and by the schedule in the masters' window.</summary>
public sealed class CertificatesTests
{
    private const int OfMaster = 16;
    private const int OfWorker = 4;
    private const int OfCluster = 2;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task Those_that_end_soon_are_renewed_and_all_of_them_where_that_is_asked_for_though_the_host_is_killed()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        (await DaysAsync(stage)).Count.ShouldBe((3 * OfMaster) + OfWorker + OfCluster);
        (await DaysAsync(stage)).ShouldAllBe(held => held.Value == 364);
        (await stage.RunAsync("certificates", "demo", "--all")).ShouldExitWith(2).Errors.ShouldContain("--renew");
        (await stage.RunAsync("certificates", "demo", "--renew")).ShouldSucceed().Summary["changes"].ShouldBe("0");

        await AgeAsync(stage, "demo-worker-1");
        (await DaysAsync(stage)).Count(held => held.Value == 19).ShouldBe(OfWorker);
        var changes = await stage.ChangesAsync((await stage.RunAsync("certificates", "demo", "--renew")).ShouldSucceed().Run);
        changes.ShouldNotBeEmpty();
        changes.ShouldAllBe(change => change.Contains("demo-worker-1", StringComparison.Ordinal), string.Join('\n', changes));
        (await DaysAsync(stage)).ShouldAllBe(held => held.Value == 364);

        var before = await HeldAsync(stage);
        var interruptions = new Interruptions(stage);
        var ended = (await interruptions.AtCheckpointsAsync(["certificates", "demo", "--renew", "--all"], kill => 1 + (kill % 20))).ShouldSucceed();
        interruptions.Kills.ShouldBeGreaterThan(5);
        (await HeldAsync(stage)).Intersect(before).ShouldBeEmpty();
        (await stage.ChangesAsync(ended.Run)).ShouldRestartThreeMastersInTurn();
        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_schedule_renews_in_the_masters_window()
    {
        await using var stage = new Stage();
        var window = $"maintenance: {{ masters: {{ start: '{stage.Clock.GetUtcNow().AddHours(-1).ToString("HH:mm", CultureInfo.InvariantCulture)}', minutes: 180 }} }}";
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(3, 1, $"addOns: {{ coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }}\n{window}"))).ShouldSucceed();
        foreach (var holder in new[] { "demo-master-1", "demo-master-2", "demo-master-3", "demo-worker-1", CertificateHolders.People })
            await AgeAsync(stage, holder);
        stage.PutBeforeLook(minute: 7);
        var run = await stage.ServeUntilDispatchedAsync("certificate-renewal", 1, Token);
        (await DaysAsync(stage)).ShouldAllBe(held => held.Value == 364);
        (await stage.ChangesAsync(run)).ShouldRestartThreeMastersInTurn();
        await stage.ShouldBeAsPlannedAsync();
    }

    [Fact]
    public async Task A_new_encryption_key_takes_over_in_three_steps_and_a_restore_brings_the_old_one_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        (await KeysOnMastersAsync(stage)).ShouldBe(["key1"]);
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        var run = (await stage.RunAsync("certificates", "demo", "--rotate-encryption-key")).ShouldSucceed().Run;
        (await KeysOnMastersAsync(stage)).ShouldBe(["key2"]);
        var changes = await stage.ChangesAsync(run);
        changes.Count(change => change.EndsWith("/etc/kubernetes/encryption.yaml", StringComparison.Ordinal)).ShouldBe(9);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        (await stage.RunAsync("restore", "demo")).ShouldSucceed();
        (await KeysOnMastersAsync(stage)).ShouldBe(["key2", "key1"]);
        await stage.ShouldBeAsPlannedAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Expired_certificates_are_renewed_because_etcd_reads_its_own_for_each_connection()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        foreach (var master in new[] { "demo-master-1", "demo-master-2", "demo-master-3" })
        {
            await AgeAsync(stage, master, daysLeft: -2);
            await using var records = stage.Records;
            var held = new ClusterSecrets(records.OpenSecrets(), new CertificateFactory(stage.Clock)).Certificates("demo", master);
            await using var node = await stage.DoorAsync(master);
            foreach (var (profile, name) in new[] { (CertificateProfiles.InfraEtcdServer, "server"), (CertificateProfiles.InfraEtcdPeer, "peer") })
            {
                var path = $"{EtcdCluster.Infra.Pki}/{name}";
                NodeFile[] files = [new($"{path}.crt", Encoding.UTF8.GetBytes(held[profile].Certificate)), new($"{path}.key", Encoding.UTF8.GetBytes(held[profile].PrivateKey), "0600")];
                await node.UploadAsync(files, Token);
            }
        }

        (await stage.RunAsync("status", "demo")).Summary["etcd"].ShouldContain("0 of 3 members are healthy");
        (await stage.RunAsync("certificates", "demo", "--renew")).ShouldSucceed();
        (await DaysAsync(stage)).ShouldAllBe(held => held.Value == 364);
    }

    /// <summary>The names of the keys, which are the same on all masters.</summary>
    private static async Task<IReadOnlyList<string>> KeysOnMastersAsync(Stage stage)
    {
        var files = new List<string>();
        foreach (var master in new[] { "demo-master-1", "demo-master-2", "demo-master-3" })
        {
            await using var node = await stage.DoorAsync(master);
            files.Add(Encoding.UTF8.GetString(await node.ReadAsync("/etc/kubernetes/encryption.yaml", 0, 10_000, Token)));
        }

        return [.. files.Distinct().ShouldHaveSingleItem().Split('\n').Where(line => line.Contains("- name: ", StringComparison.Ordinal)).Select(line => line.Split(": ")[1])];
    }

    /// <summary>Holder and certificate, with the days left.</summary>
    private static async Task<IReadOnlyList<KeyValuePair<string, int>>> DaysAsync(Stage stage) =>
        [.. (await stage.RunAsync("certificates", "demo")).ShouldSucceed().Lines.Select(line => KeyValuePair.Create($"{line["holder"]}/{line["certificate"]}", line.Json.GetProperty("days").GetInt32()))];

    private static async Task<IReadOnlyList<string>> HeldAsync(Stage stage)
    {
        await using var records = stage.Records;
        return [.. records.Secrets().Where(secret => secret.Key.Contains("/certificates/", StringComparison.Ordinal)).SelectMany(secret => JsonSerializer.Deserialize<Dictionary<string, IssuedCertificate>>(secret.Value)!.Values).Select(held => held.Certificate)];
    }

    /// <summary>Puts certificates that end soon into the store, the same in everything else.</summary>
    private static async Task AgeAsync(Stage stage, string holder, int daysLeft = 19)
    {
        await using var records = stage.Records;
        var factory = new CertificateFactory(new Earlier(stage.Clock, CertificateFactory.LeafLifetime - TimeSpan.FromDays(daysLeft + 1)));
        var secrets = new ClusterSecrets(records.OpenSecrets(), factory);
        var plan = await records.Clusters.PlanAsync("demo", Token);
        var elasticIp = (await records.Ledger.FindAsync("demo", ResourceKinds.ElasticIp, plan.ElasticIpDescription, Token))!.Address!;
        var profiles = holder == CertificateHolders.People
            ? CertificateProfiles.ForCluster(plan)
            : CertificateProfiles.ForNode(plan, plan.Node(holder), (await records.Ledger.FindAsync("demo", ResourceKinds.Instance, holder, Token))!.Address!, elasticIp);
        secrets.SaveCertificates("demo", holder, profiles.ToDictionary(profile => profile.Id, profile => factory.CreateLeaf(profile, secrets.Authority("demo", profile.Authority))));
    }

    /// <summary>A clock that is late by so much.</summary>
    private sealed class Earlier(TimeProvider clock, TimeSpan by) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow() - by;
    }
}
