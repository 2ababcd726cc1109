using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.WorstDay;

public sealed class UndeleteTests
{
    private const string Shop = """
        ---
        {apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {team: sales}}}
        ---
        {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: shop}, data: {word: c2VzYW1l}}
        ---
        {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}, ports: [{port: 80}]}}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, namespace: shop}
        spec:
          selector: {matchLabels: {app: web}}
          template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: app}]}}
        """;

    [Fact]
    [Trait("Needs", "system")]
    public async Task Namespace_returns_from_the_newest_backup_that_has_it_and_nothing_else_changes()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Shop)}");
        var owner = $$"""{"apiVersion":"apps/v1","kind":"Deployment","name":"web","uid":"{{await ReadAsync(stage, "deployment web -n shop", "metadata.uid")}}"}""";
        await stage.KubectlSucceedsAsync($$$"""patch secret login -n shop --type merge -p {"metadata":{"ownerReferences":[{{{owner}}}]}}""");
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync("delete namespace shop");
        await stage.CreateConfigMapAsync("elsewhere");
        await stage.SucceedAsync("backup demo");

        var plan = await stage.SucceedAsPlannedAsync("undelete demo --namespace shop");

        plan.Steps.Select(step => step.What).ShouldBe(
            ["Creating Namespace shop", "Creating Secret shop/login", "Creating Service shop/web", "Creating Deployment shop/web"], ignoreOrder: true);
        await stage.KubectlSucceedsAsync("rollout status deployment web -n shop");
        (await ReadAsync(stage, "secret login -n shop", "data.word")).ShouldBe("c2VzYW1l");
        (await ReadAsync(stage, "secret login -n shop", "metadata.ownerReferences[0].uid")).ShouldBe(await ReadAsync(stage, "deployment web -n shop", "metadata.uid"));
        await ShouldExistAsync(stage, "configmap/elsewhere");
        (await stage.SucceedAsync("undelete demo --namespace shop")).Summary["changes"].ShouldBe("0");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Diff_shows_no_values_and_a_changed_object_is_not_overwritten()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RefuseAsync("undelete demo --namespace shop")).ShouldContain("none yet");
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Shop)}");
        await stage.KubectlSucceedsAsync("rollout status deployment web -n shop");
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync("delete deployment/web service/web -n shop");
        await stage.KubectlSucceedsAsync("""patch secret login -n shop --type merge -p {"data":{"word":"bmV3"}}""");
        await stage.CreateConfigMapAsync("later", "shop");

        var diff = await stage.SucceedAsync("backup demo --diff");

        diff.Lines.Select(line => $"{line["change"]} {line["object"]}")
            .ShouldBe(["created configmap/later", "deleted deployment.apps/web", "changed secret/login", "deleted service/web"]);
        diff.Output.ShouldNotMatch("c2VzYW1l|bmV3|sesame");
        (await stage.RefuseAsync("backup demo --diff nope")).ShouldContain("'nope'");
        (await stage.RefuseAsync("undelete demo --namespace shoe")).ShouldContain("the namespace 'shoe'");
        (await stage.RefuseAsync("undelete demo --namespace shop --object svc/web --object deploy/wev")).ShouldContain("deploy/wev");
        (await stage.RefuseAsync("undelete demo --namespace Shop --object web --backup nope")).ShouldMatch("(?s)namespace:.*objects:.*backup:");

        var one = await stage.SucceedAsync("undelete demo --namespace shop --object Deployment/web --object secrets/login");

        (await stage.ChangesAsync(one.Run)).ShouldBe(["api: Creating Deployment shop/web"]);
        (await ReadAsync(stage, "secret login -n shop", "data.word")).ShouldBe("bmV3");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Refused_object_does_not_hold_up_the_others()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Shop)}");
        await stage.SucceedAsync("backup demo");
        await stage.KubectlSucceedsAsync("delete namespace shop");
        var webhook = stage.Write("""
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: policy}
            webhooks:
            - name: policy.example.org
              failurePolicy: Fail
              clientConfig: {service: {namespace: default, name: gone}}
              rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [secrets]}]
            """);
        await stage.KubectlSucceedsAsync($"apply -f {webhook}");

        var run = (await stage.RunAsync("undelete", "demo", "--namespace", "shop")).ShouldExitWith(3);

        run.Incidents.ShouldHaveSingleItem().ShouldContain("secrets/login");
        await stage.KubectlSucceedsAsync("get deployment web -n shop");
        await stage.KubectlSucceedsAsync($"delete -f {webhook}");
        await stage.SucceedAsync("backup demo");
        await stage.SucceedAsync($"runs retry {run.Run}");
        await stage.KubectlSucceedsAsync("get secret login -n shop");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Kept_volume_is_bound_again_and_a_deleted_one_is_not_replaced_by_an_empty_one()
    {
        await using var stage = new Stage();
        await stage.SucceedAsync($"bootstrap demo --spec {stage.Spec(more: "addOns: { coreDns: false, metricsServer: false, ingress: none, networkPolicies: false }\nbackup: { volumes: [] }")}");
        var lost = Workloads.Database.Replace("default", "shop");
        var kept = lost.Replace("database", "kept").Replace("accessModes", "storageClassName: exoscale-sbs-retain, accessModes");
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write($"{Shop}\n---\n{lost}\n---\n{kept}")}");
        await stage.KubectlSucceedsAsync("rollout status statefulset database -n shop");
        await stage.KubectlSucceedsAsync("rollout status statefulset kept -n shop");
        var volume = await ReadAsync(stage, "pvc data-kept-0 -n shop", "spec.volumeName");
        await stage.SucceedAsync("backup demo");

        foreach (var losesObject in new[] { false, true })
        {
            await stage.KubectlSucceedsAsync("delete namespace shop");
            await stage.UntilAsync(async () => await ReadAsync(stage, "pv", "items[*].status.phase") == "Released");
            (await stage.StatusAsync())["keptVolumes"].ShouldContain("""
                "claim":"shop/data-kept-0","gib":10,"costPerMonth":1.02
                """);
            if (losesObject)
                await stage.KubectlSucceedsAsync($"delete pv {volume}");

            var plan = await stage.SucceedAsPlannedAsync("undelete demo --namespace shop");

            plan.Effects.ShouldContain(effect => effect.Contains($"'{volume}' still exists"));
            plan.Warnings.ShouldContain(warning => warning.Contains("data-database-0 is left out"));
            await stage.KubectlSucceedsAsync("rollout status statefulset kept -n shop");
            (await ReadAsync(stage, "pvc -n shop", "items[*].spec.volumeName")).ShouldBe(volume);
            (await ReadAsync(stage, "statefulset database -n shop", "spec.replicas")).ShouldBe("0");
        }
    }
}
