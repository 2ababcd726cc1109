using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Runbooks;
using static Masterplan.Rehearsals.Harness.Applications;
using static Masterplan.Scenarios.Plan.Pods;

namespace Masterplan.Scenarios.Plan;

public sealed class ObstacleTests
{
    private const string Open = "{apiVersion: v1, kind: Namespace, metadata: {name: open, labels: {pod-security.kubernetes.io/enforce: privileged}}}";
    private const string Account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}";

    [Fact]
    public async Task A_plan_names_each_object_that_is_refused_and_each_workload_whose_pods_cannot_start()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (string Fields, string Objects, string Cause)[] faults =
        [
            ("", "{apiVersion: apps/v1, kind: Deploymnet, metadata: {name: typo}}", "does not serve"),
            ("", Deployment("host", "hostPID: true"), "PodSecurity"),
            ("namespace: new,", Deployment("root", container: "securityContext: {privileged: true}"), "PodSecurity"),
            ("namespace: new,", Deployment("odd").Replace("image: app,", ""), "image: Required"),
            ("", Deployment("typed", container: "resources: {requests: {memory: 1GB}}"), "quantities"),
            ("", Deployment("robot", "serviceAccountName: robot"), "robot"),
            ("", Deployment("lost", On("worker-9")), "selector"),
            ("", Deployment("huge", container: "resources: {limits: {memory: 1Ti}}"), "memory"),
            ("", Deployment("apart", Apart("apart"), replicas: 2), "anti-affinity"),
            ("", Deployment("wide", container: "resources: {limits: {cpu: 64}}"), "CPU"),
            ("", Service("low", 80), "between"),
            ("", $@"{Service("one", 30080)}\n---\n{Service("two", 30080)}", "30080"),
        ];
        var manifests = faults.Select((fault, index) => Manifest($"m{index}", fault.Fields, fault.Objects));

        var plan = await stage.RunAsync("bootstrap", "demo", "--spec", File(stage, [.. manifests]), "--dry-run");

        var obstacles = plan.ShouldExitWith(18).Texts("obstacles");
        obstacles.Count.ShouldBe(faults.Length, string.Join('\n', obstacles));
        foreach (var (obstacle, fault) in obstacles.Zip(faults))
            obstacle.ShouldContain(fault.Cause);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Nothing_is_an_obstacle_that_the_same_run_provides_or_does_not_wait_for()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.ShouldRunAsPlannedAsync("--spec", File(stage, Manifest("ports", "", Service("one", 30080))));
        string[] manifests =
        [
            Manifest("ports", "", Service("one", 30081), Service("two", 30080)),
            Manifest("open", "namespace: open,", Deployment("host", "hostPID: true"), Open),
            Manifest("exempt", "namespace: exempt,", Deployment("host", "hostPID: true")),
            Manifest("robot", "", Deployment("robot", "serviceAccountName: robot"), Account),
            Manifest("pool", "", Deployment("pool", On("more-1")), Deployment("idle", "hostPID: true", replicas: 0)),
            Manifest("later", "wait: false,", Deployment("later", "hostPID: true")),
        ];

        var plan = await ApplyAsync(stage, $$"""
            workerPools: [{name: more, count: 1}]
            kubernetes: {podSecurity: {exemptNamespaces: [exempt]} }
            manifests: [{{string.Join(", ", manifests)}}]
            """);

        plan.Texts("warnings").Where(warning => warning.Contains("PodSecurity")).ShouldHaveSingleItem().ShouldContain("later");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("hostIPC: true", 30081, "PodSecurity", "PodSecurity")]
    [InlineData("hostname: next", 30081, "maxUnavailable", "Unschedulable")]
    [InlineData("", 30080, "30080", "already allocated")]
    public async Task A_run_stops_where_its_plan_said(string pod, int port, string planned, string met)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var first = File(stage, Manifest("web", "", Deployment("web", Apart("web")), Service("old", 30080)));
        await stage.ShouldRunAsPlannedAsync("--spec", first);
        var next = File(stage, Manifest("web", "", Deployment("web", $"{Apart("web")}, {pod}"), Service("new", port)));

        var plan = await stage.RunAsync("bootstrap", "demo", "--spec", next, "--dry-run");
        var run = await stage.RunAsync("bootstrap", "demo", "--spec", next);

        run.ShouldExitWith(3).Incidents.ShouldHaveSingleItem().ShouldContain(met);
        plan.ShouldExitWith(18).Texts("obstacles").ShouldHaveSingleItem().ShouldContain(planned);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_plan_of_a_new_cluster_applies_Pod_Security()
    {
        await using var stage = new Stage();
        var file = File(stage, Manifest("web", "", Deployment("host", "hostPID: true"), Deployment("web", "tolerations: [null]")));

        var plan = await stage.RunAsync("bootstrap", "demo", "--spec", file, "--dry-run");

        plan.ShouldExitWith(18).Texts("obstacles").ShouldHaveSingleItem().ShouldContain("PodSecurity");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_plan_of_a_runbook_names_the_pods_that_it_would_wait_for()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await Runbook.PublishAsync(
            stage,
            Runbook.Step("ApplyObjects", new { manifest = Deployment("host", "hostPID: true") }),
            Runbook.Step("WaitForCondition", new { kind = "deploy", objectName = "host", condition = "rollout" }),
            Runbook.Step("RunJob", new { image = "app", @namespace = "nowhere" }));

        var obstacles = (await stage.RunAsync([.. Runbook.Run, "--dry-run"])).ShouldExitWith(18).Texts("obstacles");

        obstacles.Count.ShouldBe(2);
        obstacles[0].ShouldContain("PodSecurity");
        obstacles[1].ShouldContain("nowhere");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Every_operation_names_the_bucket_and_the_pods_that_would_stop_it()
    {
        const string Bucket = "backup: {bucket: closed, endpoint: 'http://127.0.0.1:9'}";
        const string AddOns = "addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}";
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 2);
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(3, 2, $"{AddOns}\n{Bucket}"))).ShouldSucceed();
        var manifest = Manifest("host", "", Deployment("host", "hostPID: true"));
        var spec = stage.Spec(3, 2, $"{AddOns}\n{Bucket}\nmanifests: [{manifest}]");

        var stopped = new List<string>();
        foreach (var operation in Operation.All)
        {
            var plan = await EveryOperation.DryRunAsync(stage, operation, spec);
            var obstacles = plan.Part("obstacles");
            if (plan.Part("steps").Exists(step => step.Contains("Deployment host")))
                obstacles.ShouldContain(one => one.Contains("PodSecurity"), operation.Id);
            if (plan.Part("effects").Exists(effect => effect.Contains("copied to bucket")))
                obstacles.Concat(plan.Part("warnings")).ShouldContain(one => one.Contains("was not opened"), operation.Id);
            if (plan.ExitCode == 18)
                stopped.Add(operation.Command);
        }

        "bootstrap backup upgrade patch".Split(' ').ShouldBeSubsetOf(stopped);
        stopped.ShouldNotContain("worker-add");
        (await stage.RunAsync("backup", "demo")).ShouldExitWith(3);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_plan_names_the_node_port_that_a_new_add_on_needs()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await StartAsync(stage, Service("own", 30443));

        var plan = await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: "addOns: {ingress: traefik}"), "--dry-run");

        plan.ShouldExitWith(18).Texts("obstacles").ShouldHaveSingleItem().ShouldContain("30443 belongs to Service 'default/own'");
    }

    private static string File(Stage stage, params string[] manifests) =>
        Spec(stage, $"manifests: [{string.Join(", ", manifests)}]");
}
