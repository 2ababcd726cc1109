using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Rehearsals.Harness.Applications;
using static Masterplan.Scenarios.Plan.Pods;

namespace Masterplan.Scenarios.Plan;

/// <summary>A plan objects to what its run would stop at, and to nothing else.</summary>
[Trait("Length", "long")]
public sealed class PlanAgreesTests
{
    private const string WithVolumes = "addOns: {coreDns: false, metricsServer: false, ingress: none, networkPolicies: false}";
    private const string Mount = "volumeMounts: [{name: data, mountPath: /data}]";

    [Theory]
    [InlineData("ReadWriteMany", "2Gi", "ReadWriteMany")]
    [InlineData("ReadOnlyMany", "2Gi", "ReadOnlyMany")]
    [InlineData("ReadWriteOnce", "500Mi", "whole GiB")]
    [InlineData("ReadWriteOnce", "10G", "whole GiB")]
    [InlineData("ReadWriteOnce", "10Ti", "whole GiB")]
    public async Task Plan_and_incident_name_the_limit_that_a_claim_breaks(string mode, string size, string limit)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 1, WithVolumes));
        var claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: photos}, "
            + $"spec: {{accessModes: [{mode}], resources: {{requests: {{storage: {size}}}}}}}}}";
        var album = Deployment("album", "volumes: [{name: data, persistentVolumeClaim: {claimName: photos}}]", container: Mount);

        var file = stage.Spec(1, 1, $"{WithVolumes}\nmanifests: [{Manifest("album", "", claim, album)}]");

        await ShouldBothStopAsync(stage, file, limit);
    }

    [Theory]
    [InlineData("policy/v1beta1", "PodDisruptionBudget", "Use policy/v1.")]
    [InlineData("extensions/v1beta1", "Ingress", "Use networking.k8s.io/v1.")]
    [InlineData("policy/v1beta1", "PodSecurityPolicy", "kubernetes.podSecurity")]
    public async Task Plan_and_incident_name_what_replaces_a_removed_API(string version, string kind, string successor)
    {
        await using var stage = new Stage();
        var file = Spec(stage, $"manifests: [{Manifest("old", "", $"{{apiVersion: {version}, kind: {kind}, metadata: {{name: shop}}}}")}]");
        (await stage.RunAsync("plan", "demo", "--spec", file)).Texts("obstacles").ShouldHaveSingleItem().ShouldContain(successor);
        await stage.BootstrapAsync();

        await ShouldBothStopAsync(stage, file, successor);
    }

    [Theory]
    [InlineData("secret: {secretName: gone}")]
    [InlineData("configMap: {name: gone}")]
    [InlineData("projected: {sources: [{secret: {name: gone}}]}")]
    public async Task Only_a_mounted_volume_needs_its_source(string source)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var volumes = $"volumes: [{{name: data, {source}}}]";
        var manifest = Manifest("web", "", Deployment("mounting", volumes, container: Mount), Deployment("idle", volumes));

        var plan = await stage.RunAsync("plan", "demo", "--spec", Spec(stage, $"manifests: [{manifest}]"));

        plan.Texts("warnings").Where(warning => warning.Contains("cannot start")).ShouldHaveSingleItem().ShouldContain("mounting");
    }

    [Fact]
    public async Task A_plan_refuses_the_file_that_apply_refuses()
    {
        await using var stage = new Stage();
        var file = Spec(stage, $"kubernetes: {{version: {Activities.Clusters.Specs.Pins.Kubernetes}}}");
        await stage.BootstrapAsync(file);
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();

        var plan = await stage.RunAsync("plan", "demo", "--spec", file);

        plan.ShouldExitWith(2).Errors.ShouldBe((await stage.RunAsync("apply", "demo", "--spec", file)).ShouldExitWith(2).Errors);
    }

    [Fact]
    public async Task A_full_pod_range_gets_advice_that_an_existing_cluster_can_follow()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(Spec(stage, "network: {podCidr: 10.244.0.0/22}"));

        var refusal = (await stage.RunAsync("worker-add", "demo", "--workers", "4")).ShouldExitWith(2).Errors;

        refusal.ShouldContain("limits the nodes to 4");
        refusal.ShouldNotContain("(line");
    }

    [Fact]
    public async Task The_simulated_API_server_gives_an_address_to_one_Service()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var taken = (await stage.KubectlAsync("get", "service", "kubernetes", "-o", "jsonpath={.spec.clusterIP}")).Output.Trim();
        var service = $"apiVersion: v1\nkind: Service\nmetadata: {{name: twin}}\nspec: {{clusterIP: {taken}, ports: [{{port: 80}}]}}";

        (await stage.KubectlAsync("create", "-f", stage.Write(service))).Errors.ShouldContain("already allocated");
    }

    private static async Task ShouldBothStopAsync(Stage stage, string file, string cause)
    {
        var plan = await stage.RunAsync("bootstrap", "demo", "--spec", file, "--dry-run");
        var run = await stage.RunAsync("bootstrap", "demo", "--spec", file);

        plan.ShouldExitWith(18).Texts("obstacles").ShouldHaveSingleItem().ShouldContain(cause);
        run.ShouldExitWith(3).Incidents.ShouldHaveSingleItem().ShouldContain(cause);
    }
}
