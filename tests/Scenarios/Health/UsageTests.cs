using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Health;

public sealed class UsageTests
{
    private const string Few = "metricsServer: false, volumes: false, networkPolicies: false";

    [Fact]
    public async Task Faults_that_leave_every_pod_ready_are_seen_and_reading_writes_nothing()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ShouldFailAsync(stage);
        var cluster = await stage.ApiClusterAsync();
        var (objects, revision) = (cluster.Objects, cluster.Store.Revision);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldNotContain("Not tested");
        cluster.Store.Revision.ShouldBe(revision);

        (await stage.MachineAsync("demo-worker-1")).Programs.Remove("runc");
        objects.Delete("pods", objects.PodsOn("demo-worker-1").Single(pod => !pod.IsMirror()));
        await ShouldFailAsync(stage, "start/demo-worker-1");
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("Not tested: Outgoing traffic.");

        objects.Change("leases", objects.Find("leases", "kube-system", "kube-scheduler")!, lease =>
            lease["spec"] = Json.Of(("holderIdentity", "ghost"), ("leaseDurationSeconds", 86400)));
        await DeleteAsync(stage, "clusterrolebindings", "masterplan:kubelet-api-admin");
        var address = await DetachAsync(stage, "demo-master-1");
        await ShouldFailAsync(
            stage, "start/demo-worker-1", "leader/kube-scheduler", "log", "exec/demo-master-1", $"api-address/{address}");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("nginx", "nginx-ingress", "nginx-ingress")]
    [InlineData("traefik", "masterplan-traefik", "traefik")]
    public async Task Lost_routes_are_seen_with_and_without_the_probes_page(
        string controller, string binding, string account)
    {
        await using var stage = new Stage();
        var fields = $"addOns: {{{Few}, ingress: {controller}, ingressElasticIp: true}}\nsettingsVersion: ";
        await stage.BootstrapAsync(stage.Spec(more: $"{fields}7"));
        await ShouldFailAsync(stage);
        var objects = (await stage.ApiClusterAsync()).Objects;
        objects.List("ingresses").Concat(objects.List("networkpolicies")).ShouldBeEmpty();
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("Not tested: Ingress routes.");

        await DeleteAsync(stage, "clusterrolebindings", binding);
        await ShouldFailAsync(stage, $"permission/{account}");
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: $"{fields}8"))).ShouldSucceed();
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldNotContain("Not tested");

        await DeleteAsync(stage, "ingressclasses", controller);
        var address = await DetachAsync(stage, "demo-worker-1");
        await ShouldFailAsync(stage, "route/demo-worker-1", $"ingress-address/{address}");
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        await ShouldFailAsync(stage);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_master_with_other_keys_fails_with_Secrets_and_tokens(int masters)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters);
        var withSecret = stage.Spec(masters, more: $"addOns: {{ingress: nginx, {Few}}}");
        (await stage.RunAsync("bootstrap", "demo", "--spec", withSecret)).ShouldSucceed();
        var disk = (await stage.MachineAsync("demo-master-1")).Disk;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        disk.WriteText("/etc/kubernetes/pki/sa.key", key.ExportPkcs8PrivateKeyPem(), "0600");
        disk.WriteText("/etc/kubernetes/pki/sa.pub", key.ExportSubjectPublicKeyInfoPem());
        var zeros = Convert.ToBase64String(new byte[32]);
        var file = ControlPlaneFiles.EncryptionConfiguration([new("key1", zeros)]);
        disk.WriteText(ControlPlaneFiles.Encryption, file, "0600");
        (await stage.RunPlainAsync("ssh", "demo", "master-1", "--", "pkill -KILL -x kube-apiserver"))
            .ShouldSucceed();

        await ShouldFailAsync(stage, "secret/demo-master-1", "token/demo-master-1");
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        await ShouldFailAsync(stage);
    }

    [Fact]
    public async Task Broken_webhooks_and_a_dead_resolver_are_seen_with_dry_runs_only()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: $"addOns: {{{Few}, ingress: none}}"));
        var cluster = await stage.ApiClusterAsync();
        var objects = cluster.Objects;
        objects.Create("validatingwebhookconfigurations", "", Webhook("sound", "https://hooks.example.org", "'*'"));
        objects.Create("customresourcedefinitions", "", Yaml.Parse("""
            metadata: {name: widgets.example.org}
            spec:
              group: example.org
              scope: Namespaced
              names: {plural: widgets, kind: Widget}
              versions: [{name: v1, served: true, storage: true}, {name: v2, served: true}]
              conversion: {strategy: Webhook, webhook: {clientConfig: {url: "https://hooks.example.org"}}}
            """)!.AsObject());
        objects.Create(cluster.Types.Find("example.org", "v1", "widgets")!, "default", Json.Of(("metadata", Json.Of(("name", "one")))));
        await Task.Delay(TimeSpan.FromSeconds(30), stage.Clock);
        var revision = cluster.Store.Revision;
        await ShouldFailAsync(stage);
        cluster.Store.Revision.ShouldBe(revision);

        objects.Create("mutatingwebhookconfigurations", "", Webhook("sealer", "https://hooks.invalid", "secrets, configmaps"));
        objects.Change("customresourcedefinitions", objects.Find("customresourcedefinitions", "", "widgets.example.org")!,
            live => live.Make("spec", "conversion", "webhook", "clientConfig")["url"] = "https://hooks.invalid");
        objects.Change("configmaps", objects.Find("configmaps", "kube-system", "coredns")!,
            live => live.Make("data")["Corefile"] = live.Text("data", "Corefile")!.Replace("/etc/resolv.conf", "192.0.2.1"));
        await ShouldFailAsync(stage, "write/sealer", "kubectl/create", "conversion/widgets.example.org", "outside-name/demo-worker-1");

        static JsonObject Webhook(string name, string url, string resources) => Yaml.Parse($$"""
            metadata: {name: {{name}} }
            webhooks:
            - name: {{name}}
              clientConfig: {url: "{{url}}"}
              rules: [{operations: [CREATE, UPDATE], apiGroups: ["*"], apiVersions: ["*"], resources: [{{resources}}]}]
            """)!.AsObject();
    }

    private static async Task DeleteAsync(Stage stage, string plural, string name)
    {
        var objects = (await stage.ApiClusterAsync()).Objects;
        objects.Delete(plural, objects.Find(plural, "", name)!);
    }

    private static async Task<string?> DetachAsync(Stage stage, string node)
    {
        using var portal = new Portal(stage);
        var instance = await portal.InstanceAsync(node);
        var id = instance.ElasticIps.Single().Id;
        await portal.FinishAsync(await portal.Cloud.ElasticIps.DetachAsync(id, instance.Id));
        return (await portal.Cloud.ElasticIps.ListAsync()).Single(ip => ip.Id == id).Ip;
    }

    /// <summary>Half a virtual minute lets a new pod or an API server start.</summary>
    private static async Task ShouldFailAsync(Stage stage, params string[] tests)
    {
        await Task.Delay(TimeSpan.FromSeconds(30), stage.Clock);
        var status = (await stage.RunAsync("status", "demo")).Summary.Json;
        var failing =
            from condition in status.GetProperty("conditions").EnumerateArray()
            let key = $"{condition.GetProperty("key")}".Split('/', 2)
            where key[0] == "usage" && $"{condition.GetProperty("state")}" != "true"
            select key[^1];
        var findings = $"{status.GetProperty("findings")}";
        failing.ShouldBe(tests, ignoreOrder: true, findings);
        $"{status.GetProperty("health")}".ShouldBe(tests.Length == 0 ? "healthy" : "degraded", findings);
    }
}
