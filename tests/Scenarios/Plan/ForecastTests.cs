using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Rehearsals.Harness.Applications;
using static Masterplan.Scenarios.Plan.Pods;

namespace Masterplan.Scenarios.Plan;

public sealed class ForecastTests
{
    private const string Ignoring =
        "backoffLimit: 0, podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}";

    [Fact]
    [Trait("Needs", "system")]
    public async Task The_losses_of_a_removal_are_the_workloads_that_do_not_return()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await StartAsync(
            stage,
            Deployment("apart", Apart("apart"), replicas: 2),
            Deployment("big", replicas: 2, container: "resources: {requests: {cpu: 2100m}}"),
            Deployment("free", replicas: 2),
            Deployment("pinned", On("worker-2")),
            Deployment("agent", On("worker-2")).Replace("Deployment", "DaemonSet").Replace("replicas: 1,", ""),
            Job("fragile", "backoffLimit: 0, parallelism: 2", ""),
            Job("patient", $"{Ignoring}, parallelism: 2", ""));
        string[] removal = ["worker-remove", "demo", "--workers", "1"];

        var plan = (await stage.RunAsync([.. removal, "--dry-run"])).ShouldSucceed();
        (await stage.RunAsync(removal)).ShouldSucceed();
        await SettleAsync(stage);

        (await InPhaseAsync(stage, "Pending")).ShouldBe("apart big pinned");
        (await InPhaseAsync(stage, "Running")).ShouldBe("apart big free free patient patient");
        Lost(plan).ShouldBe(["apart", "big", "fragile", "pinned", "agent"]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Pods_beyond_five_volumes_per_node_are_a_loss_of_a_removal_and_an_obstacle_of_a_manifest()
    {
        const string AddOns = "addOns: {coreDns: false, metricsServer: false, ingress: none, networkPolicies: false}";
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 2, AddOns));
        await StartAsync(stage, StatefulSet("db", replicas: 6));
        await stage.KubectlSucceedsAsync("rollout status statefulset db");
        string[] removal = ["worker-remove", "demo", "--workers", "1"];

        (await PlanAsync(replicas: 4)).ShouldSucceed();
        (await PlanAsync(replicas: 5)).ShouldExitWith(18).Output.ShouldContain("no node can attach more volumes");
        var plan = (await stage.RunAsync([.. removal, "--dry-run"])).ShouldSucceed();
        (await stage.RunAsync(removal)).ShouldSucceed();
        await SettleAsync(stage);

        (await InPhaseAsync(stage, "Pending")).ShouldBe("db");
        plan.Summary["losses"].ShouldContain("lacks 1 of its pods after the run, because no node can attach more volumes");

        Task<Ended> PlanAsync(int replicas)
        {
            var manifest = Manifest("more", "", StatefulSet("more", replicas));
            return stage.RunAsync("apply", "demo", "--spec", stage.Spec(1, 2, $"{AddOns}\nmanifests: [{manifest}]"), "--dry-run");
        }
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_forecast_has_the_nodes_and_manifests_of_the_new_file()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("bootstrap", "demo", "--spec", File("blue", "labels: {disk: fast}"))).ShouldSucceed();
        await StartAsync(
            stage,
            Deployment("named", "nodeSelector: {masterplan/pool: blue}"),
            Deployment("labelled", "nodeSelector: {disk: fast}", container: "resources: {requests: {memory: 2500Mi}}"));

        Lost(await PlanAsync("green", "labels: {disk: fast}")).ShouldBe(["named"]);
        Lost(await PlanAsync("blue", "labels: {disk: slow}, diskGib: 99")).ShouldBe(["labelled"]);
        Lost(await PlanAsync("blue", "labels: {disk: fast}, instanceType: standard.small")).ShouldBe(["labelled"]);
        Lost(await PlanAsync("blue", "labels: {disk: fast}, taints: ['a=b:NoExecute']")).ShouldBe(["labelled", "named", "own"]);

        (await stage.RunAsync("apply", "demo", "--spec", File("green", "labels: {disk: fast}"), "--yes")).ShouldSucceed();
        await SettleAsync(stage);
        (await InPhaseAsync(stage, "Pending")).ShouldBe("named");

        async Task<Ended> PlanAsync(string pool, string fields) =>
            (await stage.RunAsync("apply", "demo", "--spec", File(pool, fields), "--dry-run")).ShouldSucceed();

        string File(string pool, string fields)
        {
            var own = Deployment("own", $"nodeSelector: {{masterplan/pool: {pool}}}");
            var manifest = Manifest("own", "", own, Budget("own", "minAvailable: 1"));
            var pools = $"workerPools: [{{name: {pool}, count: 1, {fields}}}]";
            return Spec(stage, $"{pools}\nmaintenance: {{maxSurge: 1}}\nmanifests: [{manifest}]");
        }
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Every_operation_that_evicts_names_the_Job_that_fails_and_the_budget_that_stops_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 2);
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        foreach (var node in new[] { "worker-2", "master-3" })
        {
            var job = Job($"job-{node}", "backoffLimit: 0", On(node));
            await StartAsync(stage, job, Deployment(node, On(node)), Budget(node, "minAvailable: 1"));
        }

        var spec = stage.Write("masters: {count: 3}\nworkers: {count: 2, diskGib: 99}");
        var (evicting, silent) = (new List<string>(), new List<string>());
        foreach (var operation in Operation.All)
        {
            var plan = await EveryOperation.DryRunAsync(stage, operation, spec);
            if (!plan.Part("steps").Any(step => step.Contains("default/job-", StringComparison.Ordinal)))
                continue;

            evicting.Add(operation.Command);
            if (plan.ExitCode != 18 || !Lost(plan).Any(name => name.StartsWith("job-", StringComparison.Ordinal)))
                silent.Add(operation.Id);
        }

        silent.ShouldBeEmpty();
        "bootstrap upgrade rollback maintenance worker-remove worker-replace master-remove master-replace"
            .Split(' ').ShouldBeSubsetOf(evicting);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task What_an_operator_or_a_webhook_may_solve_is_only_a_warning()
    {
        const string Owner = "{apiVersion: db.example.org/v1, kind: Cluster, name: db, uid: u1, controller: true}";
        const string Operated = $$"""
            {apiVersion: v1, kind: Pod, metadata: {name: db-1, labels: {app: db}, ownerReferences: [{{Owner}}]},
             spec: {nodeName: demo-worker-2, containers: [{name: app, image: app}]} }
            """;
        const string Webhook = """
            {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: fix},
             webhooks: [{name: fix.example.org, failurePolicy: Ignore, sideEffects: None, admissionReviewVersions: [v1],
              clientConfig: {service: {name: fix, namespace: default}},
              rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}]}
            """;
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await StartAsync(stage, Operated, Budget("db", "minAvailable: 1"));
        var manifest = Manifest(
            "all", "", Webhook.ReplaceLineEndings(""),
            Deployment("driver", "serviceAccountName: default"),
            Deployment("store", "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"),
            Deployment("host", "hostPID: true"));

        var plan = await stage.RunAsync("apply", "demo", "--dry-run", "--spec", Spec(stage, $"manifests: [{manifest}]"));

        var warnings = string.Join('\n', plan.ShouldSucceed().Part("warnings"));
        "default/db default/store default/host".Split(' ').ShouldAllBe(name => warnings.Contains(name), warnings);
    }

    private static IEnumerable<string> Lost(Ended plan) => plan.Part("losses")
        .Where(loss => loss.Contains("'default/", StringComparison.Ordinal))
        .Select(loss => loss.Split('\'', '/')[2]);
}
