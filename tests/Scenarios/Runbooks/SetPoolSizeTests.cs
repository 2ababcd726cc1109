using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class SetPoolSizeTests
{
    [Fact]
    public async Task One_step_grows_keeps_and_shrinks_a_pool_as_its_plan_says()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(stage, Step("SetPoolSize", new { workers = "=getInput('Count')" }));
        using var cloud = stage.Cloud();

        foreach (var (workers, planned) in new[] { (2, "demo-worker-2"), (2, "No change"), (1, "demo-worker-2") })
        {
            string[] run = [.. Run, "--input", $"Count={workers}"];
            (await stage.RunPlainAsync([.. run, "--dry-run"])).ShouldSucceed().Output.ShouldContain(planned);
            (await stage.RunAsync(run)).ShouldSucceed();
            (await cloud.Instances.ListAsync()).Count.ShouldBe(1 + workers);
        }
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_pool_whose_remaining_workers_lack_machines_is_no_success_until_a_retry_has_launched_them()
    {
        await using var stage = new Stage();
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(workers: 4, more: "addOns: {ingress: nginx}"))).ShouldSucceed();

        // The budget of the ingress controller keeps the last worker.
        var removal = (await stage.RunAsync("worker-remove", "demo", "--workers", "0", "--yes")).ShouldExitWith(3);
        await stage.RunAsync("runs", "cancel", removal.Run);
        await PublishAsync(stage, Step("SetPoolSize", new { workers = 3 }));
        using var cloud = stage.Cloud();

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("have no machine");
        (await stage.RunAsync("runs", "retry", ended.Run)).ShouldSucceed();
        (await cloud.Instances.ListAsync()).Count.ShouldBe(1 + 3);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("=getInput('Count')", "", "'Workers' needs the total number")]
    [InlineData("2", "large", "There is no pool 'large'")]
    public async Task A_missing_total_or_an_unknown_pool_changes_nothing(string workers, string pool, string cause)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(stage, Step("SetPoolSize", new { workers, pool }));
        using var cloud = stage.Cloud();

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain(cause);
        (await cloud.Instances.ListAsync()).Count.ShouldBe(2);
    }
}
