using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Masterplan.Lab.Linux;
using Masterplan.Real.Harness;

namespace Masterplan.Real;

/// <summary>Debian's lego asks Pebble, the test server of Let's Encrypt, for a certificate through the default ingress.</summary>
[Trait("Length", "long")]
public sealed class HttpsTests(RealCluster cluster) : RealTests(cluster)
{
    private const string Site = "shop.example.org";

    private readonly List<System.Diagnostics.Process> _servers = [];

    private string Folder => Lab.Cloud.Folder;

    [RealFact]
    public async Task A_site_gets_its_certificate_and_is_redirected_while_it_has_tls()
    {
        await Cluster.BuildOnceAsync(workers: 1);
        await ServeAdmissionPoliciesAsync();
        var solverPort = FreePort();
        await CreateSiteAsync(solverPort);
        await UntilAnswerAsync($"http://{Site}/cart?id=1", $"301 https://{Site}/cart?id=1");

        await IssueAsync(solverPort);

        await UntilAnswerAsync($"https://{Site}/", "200");
        (await AnswerAsync($"http://{Site}/")).ShouldBe($"301 https://{Site}/");
        (await AnswerAsync("http://hello.example.org/")).ShouldBe("200");

        await Cluster.KubectlAsync("patch", "ingress", "shop", "--type=json", """--patch=[{"op": "remove", "path": "/spec/tls"}]""");
        await UntilAnswerAsync($"http://{Site}/", "200");
        await Cluster.ShouldHaveServedAsync();
    }

    /// <summary>In the lab's Kubernetes 1.34, the API of the redirect's policy is a beta.</summary>
    private async Task ServeAdmissionPoliciesAsync()
    {
        var spec = JsonNode.Parse(await File.ReadAllTextAsync(Lab.Spec))!;
        spec["kubernetes"]!["apiServer"] = JsonNode.Parse("""
            {"flags": {"runtime-config": "admissionregistration.k8s.io/v1beta1=true"}, "featureGates": {"MutatingAdmissionPolicy": "true"}}
            """);
        await File.WriteAllTextAsync(Lab.Spec, $"{spec}");
        await Lab.RunAsync("bootstrap", Name, "--spec", Lab.Spec);
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    /// <summary>The solver is a path of the site's own Ingress, so only the exception for ACME lets its requests through.</summary>
    private Task<string> CreateSiteAsync(int solverPort) => Cluster.RunScriptAsync($$"""
        kubectl create --validate=false -f - <<END
        ---
        {apiVersion: v1, kind: Service, metadata: {name: solver}, spec: {ports: [{name: http, port: 80}]} }
        ---
        apiVersion: discovery.k8s.io/v1
        kind: EndpointSlice
        metadata: {name: solver, labels: {kubernetes.io/service-name: solver} }
        addressType: IPv4
        endpoints: [{addresses: [{{Switch.Address}}], conditions: {ready: true} }]
        ports: [{name: http, port: {{solverPort}} }]
        END
        kubectl create ingress shop --rule '{{Site}}/*=hello:80,tls=shop-tls' --rule '{{Site}}/.well-known/acme-challenge/*=solver:80'
        """);

    private async Task IssueAsync(int solverPort)
    {
        var (dns, acme, management) = (FreePort(), FreePort(), FreePort());
        await Cluster.RunScriptAsync($$"""
            cd {{Folder}}
            openssl req -x509 -newkey rsa:2048 -nodes -keyout pebble.key -out pebble.crt -subj /CN=pebble -addext subjectAltName=IP:127.0.0.1
            echo '{"pebble": {"listenAddress": "127.0.0.1:{{acme}}", "managementListenAddress": "127.0.0.1:{{management}}",
                "certificate": "{{Folder}}/pebble.crt", "privateKey": "{{Folder}}/pebble.key", "httpPort": 80, "tlsPort": 443} }' >pebble.json
            """);
        try
        {
            _servers.Add(Tool.Start("pebble-challtestsrv",
            [
                $"-defaultIPv4={Cluster.IngressAddress}", "-defaultIPv6=", $"-dns01=127.0.0.1:{dns}", $"-management=127.0.0.1:{FreePort()}",
                "-http01=", "-https01=", "-tlsalpn01=",
            ]));
            _servers.Add(Tool.Start(
                "env",
                ["PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "pebble", $"-config={Folder}/pebble.json", $"-dnsserver=127.0.0.1:{dns}"]));
            await Cluster.RunScriptAsync($"""
                cd {Folder}
                curl -fsS --retry 30 --retry-connrefused --cacert pebble.crt -o root.crt https://127.0.0.1:{management}/roots/0
                LEGO_CA_CERTIFICATES=pebble.crt lego --server https://127.0.0.1:{acme}/dir --accept-tos --email admin@example.org \
                    --domains {Site} --http --http.port {Switch.Address}:{solverPort} --path lego run
                kubectl create secret tls shop-tls --cert lego/certificates/{Site}.crt --key lego/certificates/{Site}.key
                """);
        }
        finally
        {
            foreach (var server in _servers)
            {
                server.Kill();
                server.Dispose();
            }
        }
    }

    private async Task UntilAnswerAsync(string url, string expected)
    {
        var answer = "";
        await Wait.UntilAsync(async () => (answer = await AnswerAsync(url)) == expected, () => $"{url} answers '{answer}'.");
    }

    /// <summary>The status, and the target of a redirect. HTTPS trusts only Pebble's root.</summary>
    private async Task<string> AnswerAsync(string url)
    {
        // The lab's elastic IP forwards only the port of its health check.
        var worker = Lab.Cloud.Node($"{Name}-worker-1").Machine.Address;
        var answer = await Tool.TryAsync(
            "curl", "--silent", "--noproxy", "*", "--max-time", "5", "--connect-to", $"::{worker}:",
            "--cacert", $"{Folder}/root.crt", "--output", "/dev/null", "--write-out", "%{http_code} %{redirect_url}", url);
        return answer.Output.Trim();
    }
}
