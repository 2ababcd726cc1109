using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.AddOns;

public sealed class NetworkPolicyTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task Policies_that_begin_to_apply_are_listed_first_and_what_enforces_them_can_be_switched_on_and_off()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 1, workers: 1);
        var manifest = stage.Write("apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: { name: deny, namespace: default }\nspec: { podSelector: {} }\n");
        (await stage.KubectlAsync("apply", "-f", manifest)).ShouldSucceed();
        var enforced = stage.Spec(more: "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false }");

        var plan = (await stage.RunAsync("plan", "demo", "--spec", enforced)).ShouldSucceed();
        plan.Summary.Json.GetProperty("changes").EnumerateArray().Single().GetString().ShouldBe("addOns.networkPolicies: false -> true");
        plan.Output.ShouldContain("These network policies begin to apply: default/deny.");
        (await stage.RunAsync("bootstrap", "demo", "--spec", enforced)).ShouldSucceed().Errors.ShouldContain("begin to apply: default/deny.");
        await stage.UntilAsync(async () => (await PodsAsync(stage)).Length >= 2);
        (await PodsAsync(stage)).ShouldBe(["demo-master-1", "demo-worker-1"], ignoreOrder: true);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");

        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec())).ShouldSucceed();
        (await stage.KubectlAsync("get", "daemonsets,serviceaccounts", "-A", "-o", "name")).ShouldSucceed().Output.ShouldNotContain("kube-network-policies");
        (await stage.KubectlAsync("get", "clusterroles,clusterrolebindings", "-o", "name")).ShouldSucceed().Output.ShouldNotContain("kube-network-policies");
        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task<string[]> PodsAsync(Stage stage) =>
        (await stage.KubectlAsync("get", "pods", "-n", "kube-system", "-l", "app=kube-network-policies", "-o", "jsonpath={.items[*].spec.nodeName}")).ShouldSucceed().Output.Trim().Split(' ');
}
