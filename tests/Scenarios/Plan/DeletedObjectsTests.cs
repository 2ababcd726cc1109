using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.Turns;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.Plan;

public sealed class DeletedObjectsTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task A_manifest_takes_the_names_and_the_namespace_of_an_add_on_that_is_switched_off()
    {
        const string Class = "{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: nginx}, "
            + "spec: {controller: example.org/own}}";
        const string AddOns = "coreDns: false, metricsServer: false, volumes: false, networkPolicies: false";
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 1, $"addOns: {{ingress: nginx, {AddOns}}}"));
        var own = Manifest("own", "namespace: ingress-nginx,", Class, Pods.Deployment("ingress-nginx-controller"));

        await ApplyAsync(stage, $"manifests: [{own}]");

        (await ReadAsync(stage, "ingressclass nginx", "spec.controller")).ShouldBe("example.org/own");
    }

    [Theory]
    [InlineData("app: web", "app: web", 0)]
    [InlineData("app: web", "app: other", 0)]
    [InlineData("image: app,", "", 18)]
    public async Task An_object_that_a_workflow_deletes_and_creates_again_is_checked_as_new(string old, string changed, int exitCode)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await new PrivateApps(stage).CreateAsync(Pods.Deployment("web"));
        await Runbook.PublishAsync(
            stage,
            Runbook.Step("DeleteObjects", new { kind = "Deployment", objectName = "web" }),
            Runbook.Step("ApplyObjects", new { manifest = Pods.Deployment("web").Replace(old, changed) }));

        if (exitCode == 0)
            await stage.SucceedAsPlannedAsync("run mine demo");
        else
            (await stage.RunAsync([.. Runbook.Run, "--dry-run"])).ShouldExitWith(exitCode).Output.ShouldNotContain("immutable");
    }
}
