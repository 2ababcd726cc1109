using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.Workers;

public sealed class SuccessorTests
{
    private const string Role = "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: shared}}";
    private const string Source = "repository: 'https://charts.example.org', version: 1.0.0";

    [Fact]
    [Trait("Length", "long")]
    public async Task Objects_pass_from_a_chart_to_a_moved_or_renamed_one_to_a_manifest_and_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ApplyAsync(stage, $"charts: [{Chart("chart: argo-cd,", Role)}]");
        var uid = await ReadAsync(stage, "clusterrole shared", "metadata.uid");
        string[] successors =
        [
            $"charts: [{Chart("chart: argo-cd, namespace: gitops,", Role)}]",
            $"charts: [{Chart("chart: argo-cd, namespace: gitops,", Role).Replace("name: web", "name: cd")}]",
            $"manifests: [{Manifest("own", "", Role)}]",
            $"charts: [{Chart("", Role)}]",
        ];

        foreach (var spec in successors)
        {
            (await stage.ApplyAsync(1, spec)).ShouldSucceed();
            (await ReadAsync(stage, "clusterrole shared", "metadata.uid")).ShouldBe(uid, spec);
        }

        (await ReadAsync(stage, "deployments -A", "items[*].metadata.namespace")).ShouldBe("default");
        await stage.ShouldHaveNothingToDoAsync();
        await ApplyAsync(stage, "");
        await ShouldBeGoneAsync(stage, "clusterrole/shared");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Add_on_that_succeeds_a_chart_names_and_keeps_their_common_objects()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ApplyAsync(stage, $"charts: [{Chart("namespace: kube-system,", "{apiVersion: v1, kind: ConfigMap, metadata: {name: coredns}}")}]");
        var spec = stage.Write(File.ReadAllText(stage.Spec()).Replace("coreDns: false", "coreDns: true"));

        var plan = await stage.ShouldRunAsPlannedAsync("--spec", spec);

        plan.Texts("losses").ShouldContain("ConfigMap kube-system/coredns exists, and is overwritten by the add-on coredns.");
        await ShouldExistAsync(stage, "-n", "kube-system", "configmap/coredns");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Manifest_configures_an_object_of_the_specs_own_chart_without_adopting_it()
    {
        const string Map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: notes}, data: {a: first}}";
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var manifest = Manifest("own", "after: [web],", Map.Replace("first", "second"));

        (await stage.ApplyAsync(1, $"charts: [{Chart("mode: once,", Map)}]\nmanifests: [{manifest}]")).ShouldSucceed();

        (await ReadAsync(stage, "configmap notes", "data.a")).ShouldBe("second");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Nothing_is_deleted_until_its_successor_is_available()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ApplyAsync(stage, $"manifests: [{Manifest("shop", "", Deployment("old"))}]\ncharts: [{Chart("")}]");

        var stuck = await stage.ApplyAsync(1, $"manifests: [{Manifest("shop", "", Deployment("new", pod: "nodeSelector: {room: here},"))}]");

        stuck.Incidents.ShouldHaveSingleItem().ShouldContain("0 of 1 pods");
        await ShouldExistAsync(stage, "deployment/old", "deployment/web");
        (await stage.KubectlAsync("label", "node", "demo-worker-1", "room=here")).ShouldSucceed();
        (await stage.RunAsync("runs", "retry", stuck.Run)).ShouldSucceed();
        await ShouldBeGoneAsync(stage, "deployment/old", "deployment/web");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Foreign_release_and_object_need_adopt_and_the_plan_names_them()
    {
        const string Map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: notes}, data: {a: ours}}";
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ApplyAsync(stage, $"charts: [{Chart("mode: once,", Role)}]");
        await ApplyAsync(stage, "");
        (await stage.KubectlAsync("apply", "-f", stage.Write($"---\n{Map.Replace("ours", "theirs")}"))).ShouldSucceed();

        // The mode once is no way around the refusal.
        await ApplyAsync(stage, Both("mode: once,"));
        var errors = (await stage.ApplyAsync(1, Both(""))).ShouldExitWith(2).Errors;

        errors.ShouldContain("charts[0].adopt: The Helm release default/web exists");
        errors.ShouldContain("manifests[0].adopt: ConfigMap default/notes exists");
        var losses = (await ApplyAsync(stage, Both("adopt: true,"))).Texts("losses");
        losses[0].ShouldEndWith("lose their values: data.a.");
        losses[1].ShouldContain("ClusterRole shared");
        (await ApplyAsync(stage, Both(""))).Steps().WithoutRecords().ShouldBeEmpty();

        static string Both(string fields) => $"manifests: [{Manifest("own", fields, Map)}]\ncharts: [{Chart(fields)}]";
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Replicas_that_leave_a_manifest_or_chart_keep_their_pods()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ApplyAsync(stage, Both("replicas: 3,", "replicaCount: 3"));
        var pods = await ReadAsync(stage, "pods", "items[*].metadata.uid");

        await ApplyAsync(stage, Both("", "autoscaling: {enabled: true}"));

        (await ReadAsync(stage, "deployments", "items[*].spec.replicas")).ShouldBe("3 3");
        (await ReadAsync(stage, "pods", "items[*].metadata.uid")).ShouldBe(pods);
        await ApplyAsync(stage, Both("replicas: 2,", "replicaCount: 2"));
        (await ReadAsync(stage, "deployments", "items[*].spec.replicas")).ShouldBe("2 2");

        static string Both(string spec, string values) =>
            $"manifests: [{Manifest("shop", "", Deployment("shop", spec))}]\ncharts: [{{name: web, {Source}, values: {{{values}}}}}]";
    }

    [Fact]
    public async Task Plan_names_the_remedy_for_an_immutable_field()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var spec = $"manifests: [{Manifest("shop", "", Deployment("shop"))}]";
        await ApplyAsync(stage, spec);

        var plan = await stage.RunAsync("plan", "demo", "--spec", Spec(stage, spec.Replace("app: shop", "app: store")));

        plan.Texts("obstacles").ShouldHaveSingleItem().ShouldContain("give Deployment default/shop a new name");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Last_backend_of_a_webhook_stays_until_another_one_is_ready()
    {
        const string Service = "{apiVersion: v1, kind: Service, metadata: {name: gate}, spec: {selector: {app: gate}, ports: [{port: 443}]}}";
        const string Webhook = """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: gate}
            webhooks:
            - name: gate.example.org
              clientConfig: {service: {namespace: default, name: gate}}
              rules: [{operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [pods]}]
            """;
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        (await stage.ApplyAsync(2, $"manifests: [{Manifest("gate", "", Service, Deployment("gate", "strategy: {type: Recreate},"))}]")).ShouldSucceed();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Webhook))).ShouldSucceed();

        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch, "--check")).ShouldExitWith(2).Output.ShouldContain("last backend");
        var blocked = await stage.RunAsync("worker-remove", "demo", "--node", await ReadAsync(stage, "pods", "items[0].spec.nodeName"));

        blocked.Incidents.ShouldHaveSingleItem().ShouldContain("last backend of the webhook 'gate.example.org'");
        (await stage.KubectlAsync("scale", "deployment", "gate", "--replicas=2")).ShouldSucceed();
        (await stage.RunAsync("runs", "retry", blocked.Run)).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "deployment", "gate")).ShouldSucceed();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Losses_begin_with_durable_data_in_every_plan_that_deletes_it()
    {
        const string Volume = "{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {local: {path: /srv}, nodeAffinity: "
            + "{required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [demo-worker-1]}]}]}}}}";
        var files = Deployment("files", pod: "volumes: [{name: a, hostPath: {path: /data}}, {name: b, emptyDir: {}}],");
        var set = Deployment("db", "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}, volumeClaimTemplates: [{metadata: {name: d}, spec: {}}],")
            .Replace("Deployment", "StatefulSet");
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.AllowHostAccessAsync();
        var own = $"manifests: [{Manifest("db", "wait: false,", Volume, set)}, {Manifest("files", "", files)}]";
        await ApplyAsync(stage, own);
        var larger = stage.Write($"masters: {{count: 1}}\nworkers: {{count: 1, diskGib: 99}}\n{own}");

        foreach (var command in new[] { "worker-remove demo --workers 0 --dry-run", $"plan demo --spec {larger}" })
        {
            var losses = (await stage.RunAsync(command.Split(' '))).ShouldSucceed().Texts("losses");
            losses[0].ShouldStartWith("PersistentVolume 'disk' of PVC 'default/d-db-0' loses its data");
            losses[1].ShouldContain("hostPath /data");
        }

        (await stage.RunAsync("plan", "demo", "--spec", Spec(stage, ""))).Texts("losses")[0].ShouldContain("default/d-db-0 goes with StatefulSet");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Each_entry_gets_the_whole_deadline()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        string[] names = ["one", "two", "three"];
        var entries = names.Select(name => Manifest(name, "", Deployment(name, pod: $"nodeSelector: {{{name}: here}},")));
        using var running = stage.Start("bootstrap", "demo", "--spec", Spec(stage, $"manifests: [{string.Join(", ", entries)}]"));

        foreach (var name in names)
        {
            await Task.Delay(TimeSpan.FromMinutes(9), stage.Clock, TestContext.Current.CancellationToken);
            (await stage.KubectlAsync("label", "node", "demo-worker-1", $"{name}=here")).ShouldSucceed();
        }

        (await running.EndAsync()).ShouldSucceed();
    }

    private static string Deployment(string name, string spec = "", string pod = "") =>
        $"{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{{spec} selector: {{matchLabels: {{app: {name}}}}}, "
        + $"template: {{metadata: {{labels: {{app: {name}}}}}, spec: {{{pod} containers: [{{name: app, image: app}}]}}}}}}}}";
}
