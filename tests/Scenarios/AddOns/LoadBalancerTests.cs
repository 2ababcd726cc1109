using Masterplan.Exoscale;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.AddOns;

[Trait("Needs", "system")]
public sealed class LoadBalancerTests
{
    private const string Addresses = "jsonpath={.status.loadBalancer.ingress[*].ip}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_Service_gets_an_elastic_IP_of_its_own_and_releases_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.KubectlAsync("apply", "-f", stage.Write($"{Service("first")}---\n"))).ShouldSucceed();
        var plan = await stage.SucceedAsync("plan demo");
        plan.Steps("create").ShouldNotContain(step => step.EndsWith("/services/first"));
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        using var cloud = stage.Cloud();
        var address = (await stage.KubectlAsync("get", "service", "first", "-o", Addresses)).ShouldSucceed().Output.Trim();
        (await HeldAsync(cloud, "demo-worker-1")).ShouldBe([address]);

        (await LimitAsync(stage, "[\"10.0.0.0/8\"]")).ShouldBeEmpty();
        (await HeldAsync(cloud, "demo-worker-1")).ShouldBe([address]);
        (await stage.KubectlAsync("get", "service", "first-workers", "-o", Addresses)).ShouldSucceed().Output.Trim().ShouldBeEmpty();
        var group = (await cloud.SecurityGroups.ListAsync(Token)).Single(group => group.Name == "demo-worker");
        (await cloud.SecurityGroups.GetAsync(group.Id, Token)).Rules.ShouldNotContain(rule => rule.StartPort == 5432);
        (await LimitAsync(stage, "null")).ShouldBe(address);
        (await stage.KubectlAsync("get", "service", "first")).ShouldSucceed().Output.ShouldContain(address);

        (await stage.KubectlAsync("apply", "-f", stage.Write(Service("second")))).ShouldSucceed();
        using var server = await ServingHost.StartAsync(stage, Stage.Speed, Token);
        (await stage.KubectlAsync("wait", "service/second", "--for=jsonpath={.status.conditions[0].status}=False", "--timeout=60s")).ShouldSucceed();
        (await stage.KubectlAsync("get", "events", "-o", "jsonpath={.items[*].message}")).ShouldSucceed().Output.ShouldContain("Port 5432/tcp of the workers is in use by Service 'default/first'.");
        (await stage.KubectlAsync("delete", "service", "first")).ShouldSucceed();
        (await stage.KubectlAsync("wait", "service/second", "--for=jsonpath={.status.loadBalancer.ingress[0].ip}", "--timeout=60s")).ShouldSucceed();
        (await cloud.ElasticIps.ListAsync(Token)).Select(ip => ip.Description).ShouldBe(["demo: Kubernetes API", "demo: Service default/second"], ignoreOrder: true);
        server.Dispose();
        (await stage.RunAsync("runs")).ShouldSucceed().Output.ShouldContain("load-balancers");

        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false, loadBalancers: false }"))).ShouldSucceed();
        (await HeldAsync(cloud, "demo-worker-1")).ShouldBeEmpty();
        (await stage.KubectlAsync("get", "services", "-o", "name")).ShouldSucceed().Output.ShouldNotContain("workers");
        (await stage.KubectlAsync("get", "service", "second", "-o", Addresses)).ShouldSucceed().Output.Trim().ShouldBeEmpty();
        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task<string> LimitAsync(Stage stage, string ranges)
    {
        (await stage.KubectlAsync("patch", "service", "first", "--type=merge", "-p", $$"""{"spec": {"loadBalancerSourceRanges": {{ranges}} } }""")).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        return (await stage.KubectlAsync("get", "service", "first", "-o", Addresses)).ShouldSucceed().Output.Trim();
    }

    private static async Task<IEnumerable<string?>> HeldAsync(ExoscaleApi cloud, string node)
    {
        var instance = (await cloud.Instances.ListAsync(cancellationToken: Token)).Single(instance => instance.Name == node);
        return (await cloud.Instances.GetAsync(instance.Id, Token)).ElasticIps.Select(ip => ip.Ip);
    }

    private static string Service(string name) => $$"""
        apiVersion: v1
        kind: Service
        metadata: { name: {{name}}, namespace: default }
        spec: { type: LoadBalancer, selector: { app: database }, ports: [{ port: 5432 }] }

        """;
}
