using System.Text.Json;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;
using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios.FirstCluster;

public sealed class ApplyTests
{
    internal const string Bare = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }\n";

    [Fact]
    [Trait("Length", "long")]
    public async Task One_file_removes_workers_and_masters_and_upgrades_after_a_yes()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 2);
        var file = stage.Spec(1, 1, Bare + "kubernetes: {version: v1.37.1}");
        var before = (await stage.MutationsAsync()).Count;

        (await stage.RefuseAsync($"apply demo --spec {file}")).ShouldMatch("(?s)--yes.*demo-worker-2.*demo-master-3");
        (await stage.MutationsAsync()).Count.ShouldBe(before);

        (await ApplyAsPlannedAsync(stage, file)).ShouldBe(["worker-remove", "master-remove", "cluster-upgrade", "cluster-bootstrap"]);
        await stage.ShouldHaveVersionsAsync("v1.37.1", "v1.37.1");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_new_pool_exists_before_the_old_one_leaves()
    {
        await using var stage = new Stage();
        (await ApplyAsPlannedAsync(stage, stage.Spec(1, 0, Bare + "workerPools: [{name: old, count: 2}]"))).ShouldBe(["cluster-bootstrap"]);

        var runs = await ApplyAsPlannedAsync(stage, stage.Spec(1, 0, Bare + "workerPools: [{name: old, count: 0, diskGib: 50}, {name: new, count: 1, skip: [1]}]"));

        runs.ShouldBe(["cluster-bootstrap", "worker-remove", "cluster-bootstrap"]);
        (await stage.KubectlAsync("get", "nodes", "-o", "name")).Output.ShouldBe("node/demo-master-1\nnode/demo-new-2");
        (await ApplyAsPlannedAsync(stage, stage.Spec(1, 0))).ShouldBe(["worker-remove", "cluster-bootstrap"]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_default_add_ons_let_a_file_shrink_to_one_worker_and_upgrade()
    {
        await using var stage = new Stage();
        await stage.SucceedAsync($"apply demo --spec {stage.Spec(1, 2, "")}");

        await stage.SucceedAsync($"apply demo --yes --spec {stage.Spec(1, 1, "kubernetes: {version: v1.36.9}")}");

        await stage.ShouldHaveVersionsAsync("v1.36.9", "v1.36.9");
    }

    [Theory]
    [InlineData("zone: de-fra-1", "zone")]
    [InlineData("kubernetes: {version: v1.38.0}", "minor")]
    [InlineData("kubernetes: {version: v1.36.0}", "rollback")]
    [InlineData("workerPools: [{name: big, instanceType: standard.nothing}]", "instanceType")]
    [InlineData("wrokers: {}", "wrokers")]
    public async Task A_fault_of_a_later_run_prevents_the_removal(string fault, string named)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var before = (await stage.MutationsAsync()).Count;

        (await stage.RefuseAsync($"apply demo --yes --spec {stage.Spec(1, 0, Bare + fault)}")).ShouldContain(named);
        (await stage.RefuseAsync($"apply demo --yes --spec {stage.Write("# nothing")}")).ShouldContain("empty");

        (await stage.MutationsAsync()).Count.ShouldBe(before);
    }

    [Fact]
    public async Task Automatic_patches_may_be_ahead_of_the_file()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        var runs = await ApplyAsPlannedAsync(stage, stage.Spec(1, 1, Bare + "kubernetes: {version: v1.36.1, autoUpgrade: patch}"));

        runs.ShouldBe(["cluster-bootstrap"]);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_killed_apply_is_completed_by_the_next_one_with_its_own_file()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var before = (await stage.MutationsAsync()).Count;
        using var killed = stage.Start("apply", "demo", "--yes", "--spec", stage.Spec(1, 1));
        await stage.UntilAsync(async () => (await stage.MutationsAsync()).Count > before);
        await killed.KillAsync();

        await stage.SucceedAsync($"apply demo --spec {stage.Spec(1, 3)}");

        (await stage.KubectlAsync("get", "nodes", "-o", "name")).Lines.Count.ShouldBe(4);
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task An_operator_removes_nothing_with_a_file_that_needs_an_admin()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);

        var refused = await remote.RunAsync("apply", "demo", "--yes", "--spec", stage.Spec(1, 0, Bare + "backup: {bucket: mine}"));

        refused.ShouldExitWith(2).Errors.ShouldContain("Only an admin");
        await stage.KubectlSucceedsAsync("get node demo-worker-1");
        (await remote.RunAsync("apply", "demo", "--yes", "--spec", stage.Spec(1, 0))).ShouldSucceed();
    }

    /// <summary>Returns the workflows. A second apply must change nothing.</summary>
    private static async Task<IEnumerable<string>> ApplyAsPlannedAsync(Stage stage, string file)
    {
        var ended = await stage.SucceedAsync($"apply demo --yes --spec {file}");
        var plan = ended.Lines[0].Json.Deserialize<ApplyPlan>(JsonSerializerOptions.Web)!;
        var changes = new List<string>();
        foreach (var start in ended.Lines.Where(line => line.Event == "run-started"))
            changes.AddRange(await stage.ChangesAsync(start["run"]));
        string.Join('\n', PlanComparison.Differences(plan.Plan, changes).Concat(plan.Plan.Unreached).Concat(plan.Plan.Drift)).ShouldBeEmpty();
        changes.Where(change => change.Contains("Deleting instance")).ShouldBeUnique();

        (await stage.SucceedAsync($"apply demo --spec {file}")).Summary["changes"].ShouldBe("0");
        return plan.Runs.Select(run => run.Workflow);
    }
}
