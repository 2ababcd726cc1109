using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.AddOns;

public sealed class LeftCordonTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task Add_ons_do_not_wait_for_the_cordon_of_a_run_that_has_ended()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: "addOns: {ingress: none}"));
        await stage.KubectlOfAsync("demo", "cordon demo-worker-1");
        await stage.KubectlOfAsync("demo", "annotate node demo-worker-1 masterplan/cordoned-by=0123456789abcdef");
        await stage.KubectlOfAsync("demo", "delete deployment exoscale-csi-controller --namespace kube-system");

        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
    }
}
