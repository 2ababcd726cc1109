using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Plan;

public sealed class PlanTests
{
    private const string AddOns = "addOns: { ingress: none, volumes: false, networkPolicies: false }";

    [Fact]
    [Trait("Needs", "system")]
    public Task The_plan_equals_the_changes_of_the_run_after_random_drift() => CompareAsync([1, 2, 3], kinds: 6);

    [Fact]
    [Trait("Length", "long")]
    public Task The_plan_equals_the_changes_of_the_run_for_many_seeds() => CompareAsync(Enumerable.Range(100, 25), kinds: 4);

    [Fact]
    public async Task The_plan_of_a_new_cluster_equals_its_first_run()
    {
        await using var stage = new Stage();
        (await stage.RunAsync("rehearsal", "start")).ShouldSucceed();
        var plan = await stage.ShouldRunAsPlannedAsync("--spec", stage.Spec(3, 2, ""));
        plan.Summary["cloud"].ShouldBe("rehearsal");
        plan.Steps("create").ShouldBe(plan.Steps());
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    public async Task The_exit_code_tells_drift_from_a_node_that_cannot_be_compared()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var portal = new Portal(stage);
        await stage.ShouldHaveNothingToDoAsync();

        await using (var node = await stage.DoorAsync("demo-worker-1"))
            await node.DeleteAsync(["/etc/cni/net.d/10-flannel.conflist"]);
        (await stage.RunAsync("plan", "demo")).ShouldSucceed();
        (await stage.RunAsync("plan", "demo", "--exit-code")).ShouldExitWith(17)
            .Steps("revert").ShouldBe(["file: demo-worker-1: /etc/cni/net.d/10-flannel.conflist"]);

        await portal.FinishAsync(await portal.Cloud.Instances.StopAsync((await portal.InstanceAsync("demo-worker-1")).Id));
        var plan = (await stage.RunAsync("plan", "demo", "--exit-code")).ShouldExitWith(18);
        plan.Texts("unreached").ShouldHaveSingleItem().ShouldStartWith("Node 'demo-worker-1'");
        plan.Steps("restart").ShouldHaveSingleItem().ShouldContain("demo-worker-1");
    }

    [Fact]
    public async Task The_plan_names_the_unhealthy_control_plane_at_which_a_run_would_stop()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.InjectAsync("etcd-full");
        (await stage.RunAsync("plan", "demo", "--exit-code")).ShouldExitWith(18).Texts("obstacles").ShouldHaveSingleItem().ShouldContain("kubernetes-etcd: 0 of 1 members are healthy");
        var health = (await stage.SucceedAsync("doctor demo")).Lines.Single(line => line["check"] == "health");
        health["status"].ShouldBe("warning");
        health["message"].ShouldContain("full");
    }

    private static async Task CompareAsync(IEnumerable<int> seeds, int kinds)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(3, 2, AddOns));
        using var portal = new Portal(stage);
        foreach (var seed in seeds)
        {
            var staged = await new Drift(stage, portal, new Random(seed)).StageAsync(kinds);
            TestContext.Current.TestOutputHelper!.WriteLine($"Seed {seed}: {string.Join(", ", staged)}");
            (await stage.ShouldRunAsPlannedAsync()).Steps().Count.ShouldBeGreaterThanOrEqualTo(kinds - 1);
            await stage.ShouldHaveNothingToDoAsync();
        }
    }
}
