using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Health;

public sealed class UnservedObjectTests
{
    private const string WithIngress = "addOns: { metricsServer: false, ingress: traefik, volumes: false, networkPolicies: false }";

    [Fact]
    [Trait("Needs", "system")]
    public async Task An_Ingress_is_named_until_all_that_it_refers_to_is_sound()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 1, WithIngress));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = stage.Clock.GetUtcNow();
        using var certificate = new CertificateRequest("CN=shop.example.org", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddDays(9));
        const string Site = """
            {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: shop}, spec: {tls: [{secretName: shop-tls}], rules: [
              {host: shop.example.org, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}
            """;
        (string Manifest, string Finding)[] stages =
        [
            (Site, "The ingress 'default/shop' is not served, because its TLS Secret 'shop-tls' does not exist."),
            (Secret(certificate.ExportCertificatePem(), "no key"), "has no certificate with its key"),
            (Secret(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()), "its Service 'web' does not exist"),
            (Service(8080), "its Service 'web' has no port 80"),
            (Service(80), "is healthy"),
        ];

        foreach (var (manifest, finding) in stages)
        {
            (await stage.KubectlAsync("apply", "-f", stage.Write($"---\n{manifest}"))).ShouldSucceed();
            var status = (await stage.RunPlainAsync("status", "demo")).Output;

            status.ShouldContain(finding);
            status.Contains("is degraded").ShouldBe(finding != "is healthy");
        }
    }

    [Fact]
    public async Task A_pod_that_misses_itself_through_its_Service_gets_the_remedy_for_its_bridge()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 1, WithIngress));
        (await stage.MachineAsync("demo-worker-1")).Network.Set(NetworkFault.NoHairpin);

        var finding = (await stage.RunAsync("status", "demo")).Summary.Json.GetProperty("findings").EnumerateArray().ShouldHaveSingleItem();
        var command = finding.GetProperty("remedies")[0].GetProperty("commands")[0].EnumerateArray().Select(word => $"{word}");
        (await stage.RunPlainAsync([.. command])).ShouldSucceed();

        $"{finding.GetProperty("text")}".ShouldStartWith("A pod does not reach itself through its Service on 'demo-worker-1'");
        (await stage.RunAsync("status", "demo")).Summary["health"].ShouldBe("healthy");
    }

    private static string Secret(string certificate, string key) => System.Text.Json.JsonSerializer.Serialize(new
    {
        apiVersion = "v1",
        kind = "Secret",
        metadata = new { name = "shop-tls" },
        data = new Dictionary<string, byte[]> { ["tls.crt"] = System.Text.Encoding.UTF8.GetBytes(certificate), ["tls.key"] = System.Text.Encoding.UTF8.GetBytes(key) },
    });

    private static string Service(int port) => $$"""{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{port: {{port}} }]} }""";
}
