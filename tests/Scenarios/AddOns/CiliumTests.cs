using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.AddOns;

[Trait("Needs", "system")]
public sealed class CiliumTests
{
    [Fact]
    public async Task A_cluster_with_Cilium_is_built_grown_upgraded_and_torn_down_and_keeps_its_plugin()
    {
        await using var stage = new Stage();
        var spec = stage.Spec(more: "network: { plugin: cilium, encryption: none}\nkubernetes: { apiPort: 8443 }\naddOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false }");
        await stage.BootstrapAsync(spec);
        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        (await stage.RunAsync("artifacts", "list", "demo")).ShouldSucceed().Output.ShouldContain("quay.io/cilium/cilium:v1.");
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: "kubernetes: { apiPort: 8443 }"))).ShouldExitWith(2).Errors.ShouldContain("network.plugin: It is 'cilium' and fixed");

        (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed();
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.36.9")).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
        var agents = (await stage.KubectlAsync("get", "pods", "-n", "kube-system", "-l", "k8s-app=cilium", "-o", "jsonpath={.items[*].spec.nodeName}")).ShouldSucceed().Output;
        agents.Split(' ').ShouldBe(["demo-master-1", "demo-worker-1", "demo-worker-2"], ignoreOrder: true);

        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        await stage.ShouldBeEmptyAsync();
    }
}
