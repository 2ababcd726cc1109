using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Plan;

public sealed class TunedAddOnsTests
{
    private const string IsDefault = "storageclass.kubernetes.io/is-default-class";

    [Fact]
    [Trait("Length", "long")]
    public async Task Tuned_fields_stay_and_the_plan_names_every_other_revert()
    {
        await using var stage = new Stage();
        var spec = stage.Spec(1, 2, "addOns: { ingress: none, networkPolicies: false }");
        await stage.BootstrapAsync(spec);
        var storageClass = await KubectlAsync(stage, "get", "storageclass", "-o", "name");
        (await KubectlAsync(stage, "get", "configmap/coredns", "-o", "jsonpath={.data.Corefile}")).ShouldContain("import /etc/coredns-custom/*.server");

        await stage.CreateConfigMapAsync("coredns-custom", "kube-system");
        await KubectlAsync(stage, "scale", "deployment/coredns", "--replicas=3");
        await KubectlAsync(stage, "set", "resources", "deployment/metrics-server", "--requests=memory=333Mi");
        await KubectlAsync(stage, "annotate", storageClass.Split('\n')[0], $"{IsDefault}=false", "--overwrite");
        await stage.ShouldHaveNothingToDoAsync();

        await KubectlAsync(stage, "patch", "configmap/coredns", "--type=merge", "-p", """{"data":{"Corefile":".:53 {}"}}""");
        await KubectlAsync(stage, "set", "image", "deployment/coredns", "*=example.org/other:1");
        await KubectlAsync(stage, "set", "image", "deployment/metrics-server", "*=example.org/other:1");
        var plan = await stage.ShouldRunAsPlannedAsync();

        plan.Steps("revert").Count.ShouldBe(3);
        plan.Output.ShouldContain("data.Corefile");
        (await KubectlAsync(stage, "get", "deployment/coredns", "-o", "jsonpath={.spec.replicas}")).ShouldBe("3");
        (await KubectlAsync(stage, "get", "deployment/metrics-server", "-o", "jsonpath={..requests.memory}")).ShouldBe("333Mi");
        (await KubectlAsync(stage, "get", "storageclass")).ShouldNotContain("(default)");
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_namespace_of_a_removed_add_on_stays_while_it_holds_objects_of_the_user()
    {
        await using var stage = new Stage();
        var spec = stage.Spec(1, 1, "addOns: { coreDns: false, metricsServer: false, ingress: nginx, volumes: false, networkPolicies: false }");
        await stage.BootstrapAsync(spec);
        await stage.CreateConfigMapAsync("mine", "nginx-ingress");

        (await stage.ShouldRunAsPlannedAsync("--spec", stage.Spec())).Texts("warnings").ShouldHaveSingleItem().ShouldEndWith(": configmaps/mine.");

        (await stage.KubectlAsync("delete", "-n", "nginx-ingress", "configmap/mine")).ShouldSucceed();
        (await stage.ShouldRunAsPlannedAsync()).Steps().ShouldBe(["api: Deleting /api/v1/namespaces/nginx-ingress"]);
    }

    private static async Task<string> KubectlAsync(Stage stage, params string[] arguments) =>
        (await stage.KubectlAsync(["-n", "kube-system", .. arguments])).ShouldSucceed().Output.Trim();
}
