using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Plan;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Scenarios.Turns.PrivateApps;

namespace Masterplan.Scenarios.Turns;

public sealed class MovedWorkloadsTests
{
    private static readonly string[] Upgrade = ["upgrade", "demo", "--to", Meeting.Patch];

    [Fact]
    public async Task A_drain_keeps_the_last_replica_and_a_skip_still_upgrades_the_node()
    {
        await using var stage = new Stage();
        var apps = await StartAsync(stage, workers: 2, App("web", replicas: 1));
        await apps.LogOutAsync();

        var stopped = (await stage.RunAsync(Upgrade)).ShouldExitWith(3);

        stopped.Incidents.ShouldHaveSingleItem().ShouldMatch("'default/web' keeps its last.*ImagePullBackOff");
        stopped.Summary["incidents"].ShouldContain("runs skip");
        (await apps.WorkingAsync("web")).ShouldBe(1);

        (await stage.SucceedAsync($"runs skip {stopped.Run}")).Summary["warnings"].ShouldContain("default/web");
        (await apps.WorkingAsync("web")).ShouldBe(0);
        (await stage.StatusAsync())["nodes"].ShouldNotContain("v1.36.8");
        await using var records = stage.Records;
        records.Documents().ShouldNotContain(name => name.Contains(stopped.Run));
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("retry", 3)]
    [InlineData("skip", 0)]
    [InlineData("delete", 0)]
    [InlineData("rollback", 2)]
    public async Task A_turn_whose_pods_do_not_return_stops_the_run_before_the_next_node(string way, int working)
    {
        await using var stage = new Stage();
        var apps = await StartAsync(stage, workers: 3, App("web", replicas: 3));
        await apps.LogOutAsync();

        var stopped = (await stage.RunAsync(Upgrade)).ShouldExitWith(3);

        stopped.Incidents.ShouldHaveSingleItem().ShouldMatch("'default/web' has 2 of 3.*ImagePullBackOff");
        (await stage.ChangesAsync(stopped.Run)).ShouldNotContain("api: Cordoning node 'demo-worker-2'");
        if (way == "retry")
            await apps.CreateAsync(Login);
        if (way == "delete")
            await apps.DeleteAsync("deployments", "web");

        await stage.SucceedAsync(way switch
        {
            "rollback" => "rollback demo",
            "skip" => $"runs skip {stopped.Run}",
            _ => $"runs retry {stopped.Run}",
        });
        (await apps.WorkingAsync("web")).ShouldBe(working);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("Deployment")]
    [InlineData("StatefulSet")]
    [InlineData("ReplicaSet")]
    public async Task Drains_side_by_side_keep_one_replica_between_them(string kind)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 3);
        await stage.KubectlSucceedsAsync("cordon demo-worker-1");
        var apps = new PrivateApps(stage);
        await apps.CreateAsync(Login, App("web", replicas: 4, kind));
        await stage.KubectlSucceedsAsync("uncordon demo-worker-1");
        await apps.LogOutAsync();

        var stopped = (await stage.RunAsync("worker-remove", "demo", "--workers", "1")).ShouldExitWith(3);

        stopped.Incidents.ShouldContain(incident => incident.Contains($"{kind} 'default/web'"));
        (await apps.WorkingAsync("web")).ShouldBeGreaterThan(0);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_rollback_leaves_the_last_replica_on_its_node_instead_of_waiting()
    {
        await using var stage = new Stage();
        var apps = await StartAsync(stage, workers: 2);
        (await stage.RunAsync(Upgrade)).ShouldSucceed();
        await apps.CreateAsync(App("web", replicas: 1), App("db", replicas: 2, "StatefulSet"));
        await apps.LogOutAsync();

        var back = await stage.SucceedAsync("rollback demo");

        back.Summary["warnings"].ShouldContain("no other replica works");
        (await apps.WorkingAsync("web"), await apps.WorkingAsync("db")).ShouldBe((1, 1));
        (await stage.StatusAsync())["leftovers"].ShouldBe("[]");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_refused_successor_is_named_with_the_reason_of_its_controller()
    {
        await using var stage = new Stage();
        var web = App("web", replicas: 2, "StatefulSet", "serviceAccountName: web");
        var apps = await StartAsync(stage, workers: 1, "{kind: ServiceAccount, metadata: {name: web}}", web);
        await apps.DeleteAsync("serviceaccounts", "web");

        var stopped = (await stage.RunAsync(Upgrade)).ShouldExitWith(3);

        stopped.Incidents.ShouldHaveSingleItem().ShouldContain("service account default/web: not found");
        (await apps.WorkingAsync("web")).ShouldBe(1);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, 1)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    public async Task Announced_gaps_and_failing_workloads_stop_nothing(int workers, int atOnce)
    {
        await using var stage = new Stage();
        var apps = await StartAsync(
            stage,
            workers,
            App("single", replicas: 1, "StatefulSet"),
            App("pinned", replicas: 2, pod: Pods.On("worker-1")),
            App("named", replicas: 2, pod: "nodeName: demo-worker-1"),
            App("apart", replicas: workers + 1, pod: Pods.Apart("apart")),
            App("failing", replicas: 2).Replace("Always", "Never").Replace("app:1", "app:2"));
        (await stage.ApplyAsync(workers, $"maintenance: {{maxUnavailable: {atOnce}}}")).ShouldSucceed();

        (await stage.RunAsync(Upgrade)).ShouldSucceed();

        var working = await Task.WhenAll("single pinned named apart failing".Split(' ').Select(apps.WorkingAsync));
        working.ShouldBe([1, 2, 2, workers, 0]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_stopped_turn_keeps_the_next_batch_from_beginning()
    {
        await using var stage = new Stage();
        var apps = await StartAsync(stage, workers: 1, App("web", replicas: 2));
        (await stage.ApplyAsync(3, "maintenance: {maxUnavailable: 2}")).ShouldSucceed();
        await apps.LogOutAsync();

        var stopped = (await stage.RunAsync(Upgrade)).ShouldExitWith(3);

        var changes = await stage.ChangesAsync(stopped.Run);
        changes.ShouldContain("api: Cordoning node 'demo-worker-2'");
        changes.ShouldNotContain("api: Cordoning node 'demo-worker-3'");
        await apps.CreateAsync(Login);
        await stage.SucceedAsync($"runs retry {stopped.Run}");
    }

    private static async Task<PrivateApps> StartAsync(Stage stage, int workers, params string[] manifests)
    {
        await stage.BootstrapAsync(workers: workers);
        var apps = new PrivateApps(stage);
        await apps.CreateAsync([Login, .. manifests]);
        return apps;
    }
}
