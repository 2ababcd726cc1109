using Masterplan.Exoscale;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Goals;

public sealed class DestroyLastTests
{
    [Fact]
    public void Every_operation_that_replaces_a_node_asks_for_the_check_of_its_successor()
    {
        var removals =
            from workflow in Operation.All.Select(one => one.Id).SelectMany(ShippedSteps.Below).Distinct()
            where ShippedSteps.Has(workflow, "LaunchCoreOsNode")
            from step in ShippedSteps.Of(workflow)
            where step.Callee() == "node-remove"
            select $"{workflow}: {step.Input("input")}";

        removals.ShouldNotBeEmpty();
        removals.ShouldAllBe(removal => removal.Contains("IsReplaced: true"));
    }

    [Fact]
    public async Task Machine_stays_if_the_quota_allows_no_successor()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        await stage.InjectAsync(FaultNames.Quota);
        (await stage.SucceedAsync("master-replace demo master-2 --dry-run")).Summary["obstacles"]
            .ShouldBe("[]");
        await stage.InjectAsync();
        await stage.SucceedAsync("worker-add demo --workers 2");
        await stage.InjectAsync(FaultNames.Quota);

        string[] commands =
            ["master-replace demo master-2", "worker-replace demo worker-1", "rotate demo --leak worker-1"];
        foreach (var command in commands)
            (await stage.RefuseAsync($"{command} --yes")).ShouldContain("is 4 with 5 in use");

        var larger =
            stage.Write(File.ReadAllText(stage.Spec(3, 2)).Replace("count: 3", "count: 3, diskGib: 99"));
        var plan = await stage.RunAsync("plan", "demo", "--spec", larger);
        plan.Summary["obstacles"].ShouldContain("is 4 with 5 in use");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Template_that_is_deleted_during_the_drain_stops_the_run_before_the_deletion()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var portal = new Portal(stage);
        await stage.GuardAsync("demo-worker-1");
        var run = (await stage.RunAsync("worker-replace", "demo", "worker-1", "--yes")).ShouldExitWith(3).Run;
        var templates = await portal.Cloud.Templates.ListAsync(Visibility.Private);
        await portal.FinishAsync(await portal.Cloud.Templates.DeleteAsync(templates.Single().Id));
        await stage.KubectlSucceedsAsync("delete pdb web");

        var stopped = (await stage.RunAsync("runs", "retry", run)).ShouldExitWith(3);

        (await stage.ChangesAsync(run)).ShouldNotContain(change => change.Contains("Deleting instance"));
        stopped.Incidents.ShouldHaveSingleItem().ShouldContain("template");
    }
}
