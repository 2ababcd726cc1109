using System.Net;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Plan;

/// <summary>The plan announces a consequence that can be known, and a further loss needs a further answer.</summary>
[Trait("Length", "long")]
public sealed class ConsequencesTests
{
    private const string Bare = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    [Theory]
    [InlineData(22, true)]
    [InlineData(8080, false)]
    public async Task A_new_load_balancer_on_a_taken_port_is_announced(int port, bool isRefused)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var service = $$"""{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {type: LoadBalancer, selector: {app: shop}, ports: [{port: {{port}} }]} }""";

        var plan = await PlanAsync(stage, $"manifests: [{{name: shop, content: '{service}'}}]");

        plan.Texts("warnings").Any(warning => warning.Contains("'default/shop' gets no address")).ShouldBe(isRefused, plan.Output);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("default", false)]
    public async Task A_stricter_level_names_the_workloads_that_can_start_no_pod(string exempt, bool isNamed)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.KubectlSucceedsAsync("create deployment shop --image web:1");

        var plan = await PlanAsync(stage, $"kubernetes: {{podSecurity: {{level: restricted, exemptNamespaces: [{exempt}]}}}}");

        plan.Texts("warnings").Any(warning => warning.Contains("Deployment 'default/shop'")).ShouldBe(isNamed, plan.Output);
    }

    [Fact]
    public async Task A_file_becomes_a_folder_and_a_file_again()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        foreach (var path in (string[])["/etc/agent", "/etc/agent/routes/main", "/etc/agent"])
        {
            var spec = stage.Write($"masters: {{count: 1}}\nworkers: {{count: 1, files: [{{path: {path}, content: route}}]}}\n{Bare}");
            await stage.ShouldRunAsPlannedAsync("--spec", spec);
            (await stage.MachineAsync("demo-worker-1")).Disk.ReadText(path).ShouldBe("route");
        }
    }

    [Fact]
    public async Task A_volume_that_appears_after_a_saved_plan_needs_an_approval()
    {
        await using var stage = await WithVolumeAsync();
        var saved = stage.Write("") + ".plan";
        await stage.SucceedAsync($"apply demo --spec {stage.Spec(workers: 1)} --dry-run --out {saved}");

        using (var first = stage.Start("apply", "demo", "--plan", saved))
        {
            await first.NextAsync(line => line["activity"] == "Turn.LastDrain");
            await first.KillAsync();
        }

        await AddVolumeAsync(stage, "later");
        await ShouldAskForLaterVolumeAsync(await stage.ServeAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("volume")]
    [InlineData("hostPath")]
    public async Task Data_that_appears_after_the_question_outdates_its_plan(string data)
    {
        await using var stage = await WithVolumeAsync();
        await stage.KubectlSucceedsAsync("label namespace default pod-security.kubernetes.io/enforce=privileged");
        var shown = (await stage.SucceedAsync("worker-replace demo worker-2 --dry-run")).Summary["acceptedLosses"];
        await (data == "volume" ? AddVolumeAsync(stage, "later") : AddFolderAsync(stage, "later"));

        using var answer = await ReplaceAsync(await stage.ServeAsync(TestContext.Current.CancellationToken), shown);

        answer.StatusCode.ShouldBe(HttpStatusCode.BadRequest);
        (await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)).ShouldContain("The plan has changed");
    }

    [Fact]
    public async Task A_hostPath_that_gets_data_during_the_drain_needs_an_approval()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.KubectlSucceedsAsync("label namespace default pod-security.kubernetes.io/enforce=privileged");
        await AddFolderAsync(stage, "listed");
        await stage.KubectlSucceedsAsync("create pdb strict --selector app=listed --min-available 1");
        await Pods.SettleAsync(stage);
        var shown = (await stage.RunAsync("worker-replace", "demo", "worker-2", "--dry-run")).Summary["acceptedLosses"];
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken, role: "admin");

        (await ReplaceAsync(remote, shown)).EnsureSuccessStatusCode();
        await stage.UntilAsync(async () => (await stage.KubectlAsync("get", "nodes")).Output.Contains("SchedulingDisabled"));
        await Task.Delay(TimeSpan.FromMinutes(1), stage.Clock, TestContext.Current.CancellationToken);
        await AddFolderAsync(stage, "later");

        await stage.KubectlSucceedsAsync("delete pdb strict");
        await ShouldAskAsync(remote, "Pod 'default/later' loses the data of its hostPath /srv/later on 'demo-worker-2'.");
    }

    [Fact]
    public async Task A_replica_with_a_hostPath_that_the_run_has_moved_needs_no_approval()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.KubectlSucceedsAsync("label namespace default pod-security.kubernetes.io/enforce=privileged");
        var deployment = stage.Write("""
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: cache}
            spec:
              replicas: 2
              selector: {matchLabels: {app: cache}}
              template:
                metadata: {labels: {app: cache}}
                spec: {containers: [{name: app, image: web:1}], volumes: [{name: data, hostPath: {path: /srv/cache}}]}
            """);
        await stage.KubectlSucceedsAsync($"apply -f {deployment}");
        await stage.KubectlSucceedsAsync("rollout status deployment/cache");
        var saved = stage.Write("") + ".plan";
        var spec = stage.Write($"masters: {{count: 1}}\nworkers: {{count: 0}}\nworkerPools: [{{name: big, count: 1}}]\n{Bare}");
        (await stage.SucceedAsync($"apply demo --spec {spec} --dry-run --out {saved}")).Output.ShouldContain("its hostPath /srv/cache");

        await stage.SucceedAsync($"apply demo --plan {saved}");
    }

    [Fact]
    public async Task The_plan_of_a_recovery_starts_a_master_that_is_still_stopping()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        using var portal = new Portal(stage);
        await portal.Cloud.Instances.StopAsync((await portal.InstanceAsync("demo-master-2")).Id);

        var plan = await stage.SucceedAsync("recover demo --dry-run");

        plan.Steps().ShouldContain(step => step.Contains("Start") && step.Contains("demo-master-2"), plan.Output);
        plan.Summary["warnings"].ShouldMatch("demo-master-2.* does not answer five minutes after its start, its machine is replaced");
    }

    private static async Task<HttpResponseMessage> ReplaceAsync(Remote remote, string shownPlan)
    {
        using var http = remote.Stage.Http(new(remote.Address));
        http.DefaultRequestHeaders.Authorization = new("ApiKey", remote.Key);
        return await http.PostAsJsonAsync($"workflows/worker-replace?acceptedLosses={shownPlan}", new { cluster = "demo", node = "demo-worker-2" });
    }

    private static Task ShouldAskForLaterVolumeAsync(Remote remote) =>
        ShouldAskAsync(remote, "PersistentVolume 'later' loses its data, which is on the disk of 'demo-worker-2'.");

    private static async Task AddFolderAsync(Stage stage, string name)
    {
        var pod = stage.Write($$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{name}}, labels: {app: {{name}} } }
            spec:
              nodeName: demo-worker-2
              containers: [{name: app, image: web:1}]
              volumes: [{name: data, hostPath: {path: /srv/{{name}} } }]
            """);
        await stage.KubectlSucceedsAsync($"apply -f {pod}");
        await stage.KubectlSucceedsAsync($"wait --for=condition=Ready pod/{name}");
    }

    private static async Task ShouldAskAsync(Remote remote, string loss)
    {
        await remote.Stage.UntilAsync(async () => (await remote.RunAsync("approvals")).Output.Contains("open"));
        var question = (await remote.RunAsync("approvals")).Lines.ShouldHaveSingleItem();
        question["plan"].ShouldBe(loss);

        (await remote.RunAsync("approvals", "approve", question["id"])).ShouldSucceed();
        await remote.Stage.UntilAsync(async () => await remote.Stage.StatusOfAsync(question["run"]) == "succeeded");
    }

    private static async Task<Stage> WithVolumeAsync()
    {
        var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await AddVolumeAsync(stage, "listed");
        return stage;
    }

    private static async Task AddVolumeAsync(Stage stage, string name)
    {
        var volume = stage.Write($$"""
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: {{name}} }
            spec:
              local: {path: /srv}
              nodeAffinity:
                required:
                  nodeSelectorTerms:
                  - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [demo-worker-2]}]
            """);
        await stage.KubectlSucceedsAsync($"apply -f {volume}");
    }

    private static Task<Ended> PlanAsync(Stage stage, string more) => stage.SucceedAsync($"plan demo --spec {stage.Spec(more: $"{Bare}\n{more}")}");
}
