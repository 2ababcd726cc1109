using System.Text.Json;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.NodeSettings;

[Trait("Needs", "system")]
public sealed class SettingsVersionTests
{
    private const string WithIngress = "addOns: { coreDns: false, metricsServer: false, ingress: nginx, volumes: false, networkPolicies: false }\nnetwork: {encryption: none}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_existing_cluster_sees_the_newest_settings_in_its_plan_gets_them_on_request_and_cannot_return()
    {
        await using var stage = new Stage();
        var first = stage.Spec(3, 1, $"{WithIngress}\nsettingsVersion: 1");
        (await stage.RunAsync("bootstrap", "demo", "--spec", first)).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(3, 1, WithIngress))).ShouldSucceed().Summary["changes"].ShouldBe("0");
        (await stage.RunAsync("plan", "demo")).ShouldSucceed().Summary["newerDefaults"].ShouldContain("cannot reach the metadata server");
        (await stage.RunAsync("plan", "demo", "--adopt-defaults")).ShouldSucceed().Summary["warnings"].ShouldContain("restarts the control plane");

        (await stage.RunAsync("bootstrap", "demo", "--adopt-defaults")).ShouldSucceed();

        await stage.ShouldBeAsPlannedAsync();
        await ShouldShareTheIngressTokenAsync(stage);
        await ShouldTrustTheSignerAsync(stage);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        (await stage.RunAsync("bootstrap", "demo", "--spec", first)).ShouldExitWith(2).Errors.ShouldContain("the version only rises");
    }

    private static async Task ShouldShareTheIngressTokenAsync(Stage stage)
    {
        await using var worker = await stage.DoorAsync("demo-worker-1");
        (await worker.RunAsync(new("systemctl", "is-active", "masterplan-metadata.service"), Token)).Output.Trim().ShouldBe("active");
        var config = (await worker.RunAsync(new("cat", "/etc/haproxy/haproxy.cfg"), Token)).Output;
        var token = config.Split('\n').First(line => line.Contains("unique-id-format")).Split(' ')[^1];
        var check = await stage.KubectlAsync("get", "secret", "haproxy-token", "-n", "nginx-ingress", "-o", """go-template={{index .data "token.conf" | base64decode}}""");
        token.Length.ShouldBe(48);
        check.ShouldSucceed().Output.ShouldContain($"!= \"{token}\"");
    }

    /// <summary>Signs with the key that the controller manager has.</summary>
    private static async Task ShouldTrustTheSignerAsync(Stage stage)
    {
        await using var master = await stage.DoorAsync("demo-master-2");
        var signer = new IssuedCertificate(await ReadAsync("signer-ca.crt"), await ReadAsync("signer-ca.key"));
        var profile = CertificateProfile.ForClient("", CertificateAuthorityName.Kubernetes, "reader", CertificateProfiles.AdminGroup);
        var client = new CertificateFactory(stage.Clock).CreateLeaf(profile, signer);
        var server = (await stage.KubectlAsync("config", "view", "-o", "jsonpath={.clusters[0].cluster.server}")).ShouldSucceed().Output;
        var kubeconfig = stage.Write(Kubeconfig.Render("demo", server, await ReadAsync("ca.crt"), "reader", client));
        (await stage.KubectlAsync("--kubeconfig", kubeconfig, "get", "nodes")).ShouldSucceed().Output.ShouldContain("demo-worker-1");

        await using var records = stage.Records;
        var main = JsonSerializer.Deserialize<IssuedCertificate>(records.Secrets()["clusters/demo/authorities/kubernetes"])!;
        signer.PrivateKey.ShouldNotBe(main.PrivateKey);

        async Task<string> ReadAsync(string file) => (await master.RunAsync(new("cat", $"/etc/kubernetes/pki/{file}"), Token)).Output;
    }
}
