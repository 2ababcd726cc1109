using System.Text.Json.Nodes;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Workers;

public sealed class DrainTests
{
    private const string NoAddOns = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";
    private const string Target = "v1.37.1";

    private const string Autoscaler = """
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: { name: scaled }
        spec: { minReplicas: 1, maxReplicas: 1, scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: scaled } }
        """;

    private const string Service = """
        apiVersion: v1
        kind: Service
        metadata: { name: web }
        spec: { selector: { app: web }, ports: [{ port: 80 }] }
        """;

    private const string HostPort = ", ports: [{ containerPort: 80, hostPort: 8080 }]";

    [Fact]
    [Trait("Needs", "system")]
    public async Task An_upgrade_moves_single_replicas_as_forecast_and_leaves_numbers_and_their_owners_as_they_were()
    {
        await using var stage = await StartAsync(workers: 2, "extraReplicaMinutes: 45");
        await ApplyAsync(stage, Deployment("web"), Service, Deployment("guarded"), Budget("guarded", "minAvailable: 1"),
            Deployment("scaled"), Autoscaler, Deployment("single", spec: "strategy: { type: Recreate }"));

        var forecast = (await stage.RunAsync("upgrade", "demo", "--to", Target, "--check")).ShouldSucceed().Lines
            .Where(line => line["warning"] == "")
            .Select(line => line.Json.GetProperty("workload")).Select(one => $"{one.GetProperty("name")} {one.GetProperty("outcome")}");
        forecast.ShouldBe(["single interrupted", "guarded moves", "scaled moves", "web moves"]);

        var changes = await stage.ChangesAsync((await stage.RunAsync("upgrade", "demo", "--to", Target)).ShouldSucceed().Run);
        foreach (var name in new[] { "web", "guarded", "scaled" })
        {
            var moves = changes.Where(change => change.Contains($"'default/{name}", StringComparison.Ordinal)).ToList();
            string.Concat(moves.Select(Letter)).ShouldMatch(@"\A(UEB)+\z", string.Join('\n', moves));
        }

        changes.ShouldNotContain(change => change.Contains("Deployment 'default/single'", StringComparison.Ordinal));
        (await GetAsync(stage, "deployments", "{.items[*].spec.replicas}")).ShouldBe("1 1 1 1");
        (await GetAsync(stage, "hpa/scaled", "{.spec.minReplicas} {.spec.maxReplicas}")).ShouldBe("1 1");
        (await GetAsync(stage, "deployments,hpa", "{.items[*].metadata.managedFields[*].manager}")).ShouldNotContain("masterplan");
        await ApplyAsync(stage, Deployment("web", replicas: 3));

        static char Letter(string change) => change.Contains("Evicting", StringComparison.Ordinal) ? 'E' : change.EndsWith("back", StringComparison.Ordinal) ? 'B' : 'U';
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task The_old_number_returns_after_a_kill_and_a_cancel_unless_somebody_has_set_another()
    {
        await using var stage = await StartWithoutRoomAsync(minutes: 45);
        using (var killed = await RemoveUntilPendingAsync(stage))
            await killed.Running.KillAsync();
        (await GetAsync(stage, "deployment/web", "{.spec.replicas}")).ShouldBe("2");
        var run = (await stage.RunAsync("runs")).Lines[0]["id"];
        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();
        (await GetAsync(stage, "deployment/web", "{.spec.replicas}")).ShouldBe("1");

        using var second = await RemoveUntilPendingAsync(stage);
        (await stage.KubectlAsync("scale", "deployment/web", "--replicas=3")).ShouldSucceed();
        (await stage.RunAsync("runs", "cancel", second.Run)).ShouldSucceed();
        (await second.Running.EndAsync()).ShouldExitWith(14);
        (await GetAsync(stage, "deployment/web", "{.spec.replicas}")).ShouldBe("3");
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["leftovers"].ShouldBe("[]");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_replica_that_stays_pending_is_given_up_with_the_schedulers_reason()
    {
        await using var stage = await StartWithoutRoomAsync(minutes: 1);
        var removed = (await stage.RunAsync("worker-remove", "demo", "--workers", "1")).ShouldSucceed();
        removed.Summary["warnings"].ShouldContain("was ready after 1 min");
        removed.Summary["warnings"].ShouldContain("nodes are available");
        (await GetAsync(stage, "deployment/web", "{.spec.replicas}")).ShouldBe("1");
    }

    [Fact] // Seed 7001
    [Trait("Needs", "system")]
    public async Task The_raised_number_stays_if_somebody_has_applied_it_too()
    {
        await using var stage = await StartWithoutRoomAsync(minutes: 45);
        using var removal = await RemoveUntilPendingAsync(stage);
        var same = stage.Write("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: 2}");

        (await stage.KubectlAsync("apply", "--server-side", "--field-manager=team", "-f", same)).ShouldSucceed();
        (await stage.RunAsync("runs", "cancel", removal.Run)).ShouldSucceed();

        (await removal.Running.EndAsync()).ShouldExitWith(14);
        (await GetAsync(stage, "deployment/web", "{.spec.replicas}")).ShouldBe("2");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_manager_that_resets_the_number_twice_stops_the_run_before_the_eviction()
    {
        await using var stage = await StartWithoutRoomAsync(minutes: 45);
        var pod = await GetAsync(stage, "pods", "{.items[?(@.spec.nodeName=='demo-worker-2')].metadata.name}");
        using var removal = await RemoveUntilPendingAsync(stage);
        for (var reset = 0; reset < 2; reset++)
        {
            (await stage.KubectlAsync("wait", "--for=jsonpath={.spec.replicas}=2", "deployment/web", "--timeout=120s")).ShouldSucceed();
            var manifest = stage.Write(Deployment("web", container: HostPort));
            (await stage.KubectlAsync("apply", "--server-side", "--force-conflicts", "--field-manager=kustomize-controller", "-f", manifest)).ShouldSucceed();
        }

        (await removal.Running.EndAsync()).ShouldExitWith(3).Summary["incidents"].ShouldContain("kustomize-controller");
        (await GetAsync(stage, $"pod/{pod}", "{.metadata.deletionTimestamp}")).ShouldBeEmpty();
        (await stage.KubectlAsync("annotate", "deployment/web", "masterplan/extra-replica=false")).ShouldSucceed();
        (await stage.RunAsync("runs", "retry", removal.Run)).ShouldSucceed();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_spare_worker_takes_the_first_pods_of_an_upgrade_and_the_others_move_once()
    {
        await using var stage = await StartAsync(workers: 3, "maxSurge: 1");
        await ApplyAsync(stage, Deployment("web", replicas: 6));

        var changes = (await stage.ChangesAsync((await stage.RunAsync("upgrade", "demo", "--to", Target)).ShouldSucceed().Run)).ToList();

        IndexOf(changes, "Creating instance 'demo-worker-spare1'").ShouldBeLessThan(IndexOf(changes, "Cordoning node 'demo-worker-1'"));
        changes.Where(change => change.Contains("Evicting", StringComparison.Ordinal)).CountBy(change => change.Split('\'')[^2])
            .Select(count => $"{count.Key}: {count.Value}").ShouldBe(["demo-worker-1: 2", "demo-worker-2: 2", "demo-worker-3: 2", "demo-worker-spare1: 2"]);
        (await stage.KubectlAsync("rollout", "status", "deployment/web")).ShouldSucceed();
        (await GetAsync(stage, "pods", "{.items[*].spec.nodeName}")).Split(' ').Distinct().Count().ShouldBe(3);
        await ShouldHaveNoSpareAsync(stage);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_only_worker_is_replaced_without_a_gap_as_the_plan_says_unless_the_quota_is_used_up()
    {
        await using var stage = await StartAsync(workers: 1, "maxSurge: 2, extraReplicaMinutes: 45");
        await ApplyAsync(stage, Deployment("web"), Budget("web", "minAvailable: 1"));
        var larger = stage.Write($"masters: {{ count: 1 }}\nworkers: {{ count: 1, diskGib: 200 }}\nmaintenance: {{ maxSurge: 2, extraReplicaMinutes: 45 }}\n{NoAddOns}");

        var plan = (await stage.RunAsync("plan", "demo", "--spec", larger)).ShouldSucceed().Summary;
        JsonNode.Parse(plan["workloads"])!.AsArray().ShouldHaveSingleItem()!["reason"]!.ToString().ShouldBe("a surge pod starts first");
        plan["warnings"].ShouldNotContain("may not leave");
        var changes = (await stage.ChangesAsync((await stage.RunAsync("bootstrap", "demo", "--spec", larger)).ShouldSucceed().Run)).ToList();

        IndexOf(changes, "Creating instance 'demo-worker-spare1'").ShouldBeLessThan(IndexOf(changes, "Deleting instance 'demo-worker-1'"));
        changes.ShouldNotContain(change => change.Contains("spare2", StringComparison.Ordinal));
        await ShouldHaveNoSpareAsync(stage);

        (await stage.RunAsync("worker-add", "demo", "--workers", "3")).ShouldSucceed();
        await stage.InjectAsync(FaultNames.Quota);
        (await stage.RunAsync("upgrade", "demo", "--to", Target)).ShouldSucceed().Summary["warnings"].ShouldContain("0 of the 2 surge nodes");
    }

    [Fact]
    [Trait("Needs", "system")]
    public Task An_upgrade_cancelled_in_a_drain_leaves_no_spare_worker_and_no_taint() => CancelAtAsync("DrainAndUpgrade");

    [Fact]
    [Trait("Length", "long")]
    public Task An_upgrade_cancelled_while_a_spare_worker_boots_leaves_none() => CancelAtAsync("WaitForBoot");

    [Fact]
    [Trait("Length", "long")]
    public async Task A_spare_worker_that_two_cancels_leave_is_shown_gets_no_repair_and_goes_with_the_teardown()
    {
        const string Spare = "demo-worker-spare1";
        await using var stage = await StartAsync(workers: 2, "maxSurge: 1");
        await BlockDrainAsync(stage, "demo-worker-2");
        using var repairs = new RepairDrill(stage);
        using var upgrade = stage.Start("upgrade", "demo", "--to", Target);
        var draining = await upgrade.NextAsync(line => line["message"].Contains("may not leave", StringComparison.Ordinal));
        await BlockDrainAsync(stage, Spare);

        using var cancel = stage.Start("runs", "cancel", draining.ShouldNotBeNull()["run"]);
        (await stage.KubectlAsync("wait", $"node/{Spare}", "--for=jsonpath={.spec.unschedulable}=true", "--timeout=120s")).ShouldSucceed();
        var cleanup = (await stage.RunAsync("runs", "--cluster", "demo")).ShouldSucceed().Lines.First(line => line.Text.Contains("drain-cleanup", StringComparison.Ordinal));
        (await stage.RunAsync("runs", "cancel", cleanup["id"])).ShouldSucceed();
        await Task.WhenAll(cancel.EndAsync(), upgrade.EndAsync());

        (await stage.RunAsync("status", "demo")).Summary["leftovers"].ShouldContain(Spare);
        await repairs.PowerOffAsync(Spare);
        await repairs.UntilAsync(Spare, "Unknown");
        var before = (await stage.MutationsAsync()).Count;
        (await repairs.CheckTwiceAsync()).ShouldSucceed();
        (await stage.MutationsAsync()).Count.ShouldBe(before);
        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        (await repairs.Portal.Cloud.Instances.ListAsync(cancellationToken: TestContext.Current.CancellationToken)).ShouldBeEmpty();
    }

    private static async Task CancelAtAsync(string step)
    {
        await using var stage = await StartAsync(workers: 2, "maxSurge: 1");
        await BlockDrainAsync(stage, "demo-worker-2");
        using var running = stage.Start("upgrade", "demo", "--to", Target);
        await running.NextAsync(line => line["activity"] == "PlanSpares");
        var line = await running.NextAsync(line => line["activity"] == step);

        (await stage.RunAsync("runs", "cancel", line!["run"])).ShouldSucceed();

        (await running.EndAsync()).ShouldExitWith(14);
        await ShouldHaveNoSpareAsync(stage);
    }

    /// <summary>The budget lets the preflight pass, and one pod leave. Its successor can start on no other node.</summary>
    internal static async Task BlockDrainAsync(Stage stage, string node)
    {
        var manifests = Deployment(node, replicas: 2, pod: $"nodeSelector: {{ kubernetes.io/hostname: {node} }}") + $"\n---\n{Budget(node, "minAvailable: 1")}";
        (await stage.KubectlAsync("apply", "--server-side", "-f", stage.Write(manifests))).ShouldSucceed();
        (await stage.KubectlAsync("wait", $"pdb/{node}", "--for=jsonpath={.status.disruptionsAllowed}=1", "--timeout=120s")).ShouldSucceed();
    }

    private static async Task<Stage> StartAsync(int workers, string maintenance)
    {
        var stage = new Stage();
        await stage.BootstrapAsync(workers: workers);
        await stage.BootstrapAsync(stage.Spec(1, workers, $"{NoAddOns}\nmaintenance: {{ {maintenance} }}"));
        return stage;
    }

    /// <summary>The Deployment 'web' runs on the second worker, and another has its host port on the first.</summary>
    private static async Task<Stage> StartWithoutRoomAsync(int minutes)
    {
        var stage = await StartAsync(workers: 2, $"extraReplicaMinutes: {minutes}");
        await stage.AllowHostAccessAsync();
        await ApplyAsync(stage, Deployment("other", container: HostPort, pod: "nodeSelector: { kubernetes.io/hostname: demo-worker-1 }"));
        await ApplyAsync(stage, Deployment("web", container: HostPort));
        return stage;
    }

    private static async Task<Removal> RemoveUntilPendingAsync(Stage stage)
    {
        var running = stage.Start("worker-remove", "demo", "--workers", "1");
        var waiting = await running.NextAsync(line => line["message"].Contains("is Pending: 0/3 nodes are available", StringComparison.Ordinal));
        return new(running, waiting.ShouldNotBeNull()["run"]);
    }

    private static async Task ShouldHaveNoSpareAsync(Stage stage)
    {
        await stage.ShouldBeAsPlannedAsync();
        var nodes = await GetAsync(stage, "nodes", "{.items[*].metadata.name} {.items[*].spec.taints[*].key}");
        nodes.ShouldNotContain("spare");
        nodes.ShouldNotContain("masterplan");
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["leftovers"].ShouldBe("[]");
    }

    private static int IndexOf(List<string> changes, string text)
    {
        changes.ShouldContain($"api: {text}");
        return changes.IndexOf($"api: {text}");
    }

    private static async Task ApplyAsync(Stage stage, params string[] manifests)
    {
        (await stage.KubectlAsync("apply", "--server-side", "-f", stage.Write(string.Join("\n---\n", manifests)))).ShouldSucceed();
        if (manifests[0].Contains("kind: Deployment", StringComparison.Ordinal))
            (await stage.KubectlAsync("wait", "--for=condition=Available", "deployments", "--all", "--timeout=120s")).ShouldSucceed();
    }

    private static async Task<string> GetAsync(Stage stage, string objects, string path) =>
        (await stage.KubectlAsync("get", objects, "-o", $"jsonpath={path}")).ShouldSucceed().Output.Trim();

    private static string Deployment(string name, int replicas = 1, string spec = "", string pod = "", string container = "") => $$"""
        apiVersion: apps/v1
        kind: Deployment
        metadata: { name: {{name}} }
        spec:
          replicas: {{replicas}}
          {{spec}}
          selector: { matchLabels: { app: {{name}} } }
          template:
            metadata: { labels: { app: {{name}} } }
            spec:
              containers: [{ name: app, image: registry.example/app:1{{container}} }]
              {{pod}}
        """;

    private static string Budget(string name, string demand) => $$"""
        apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: { name: {{name}} }
        spec: { {{demand}}, selector: { matchLabels: { app: {{name}} } } }
        """;

    private sealed record Removal(Running Running, string Run) : IDisposable
    {
        public void Dispose() => Running.Dispose();
    }
}
