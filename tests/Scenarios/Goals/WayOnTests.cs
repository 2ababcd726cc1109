using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.Goals;

public sealed class WayOnTests
{
    /// <summary>A restore and a teardown wait for no healthy master.</summary>
    [Fact]
    public void No_suspended_operation_keeps_its_masters_from_being_recovered()
    {
        var recovery = Operation.Find(WorkflowIds.Recovery)!;

        var blocking =
            from operation in Operation.All
            where operation.Footprint.Reach is not (Reach.Alone or Reach.Final)
            let run =
                new ActiveRun("run", operation.Id, RunPace.Halted, []) { Footprint = operation.Footprint }
            where !Arbiter.Decide(new Request.Start(recovery.Id, recovery.Footprint), new([run])).IsYes
            select operation.Id;

        blocking.ShouldBeEmpty();
    }

    [Fact]
    [Trait("Needs", "system")]
    public Task Master_with_another_address_is_replaced() =>
        FollowAdviceAsync(3, "master-3", "master-replace demo demo-master-3", replaced: 1);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "master-1", 0)]
    [InlineData(3, "master-1 master-2 master-3", 0)]
    [InlineData(5, "master-1 master-4", 2)]
    public Task Masters_with_other_addresses_are_recovered_without_a_backup(
        int masters, string moved, int replaced) =>
        FollowAdviceAsync(masters, moved, "recover demo", replaced);

    [Fact]
    [Trait("Length", "long")]
    public Task Worker_with_another_address_is_adopted() =>
        FollowAdviceAsync(1, "worker-1", "bootstrap demo", replaced: 0);

    [Fact]
    [Trait("Length", "long")]
    public async Task Bootstrap_does_not_wait_for_the_member_whose_manifest_it_repairs()
    {
        const string Path = $"{NodePaths.Manifests}/{StaticPods.Etcd}.yaml";
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        var disk = (await stage.MachineAsync("demo-master-2")).Disk;
        disk.WriteText(
            Path, disk.ReadText(Path)!.Replace("--data-dir", "--date-dir").Replace("uid: \"", "uid: \"0"));
        await Task.Delay(TimeSpan.FromMinutes(1), stage.Clock);
        (await stage.StatusAsync())["findings"].ShouldContain("masterplan bootstrap demo");

        await stage.SucceedAsync("bootstrap demo");

        await stage.ShouldHaveAllMembersAsync();
    }

    private static async Task FollowAdviceAsync(int masters, string moved, string advice, int replaced)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters);
        await stage.CreateConfigMapAsync("kept");
        foreach (var node in moved.Split(' '))
            await stage.ChangeAddressAsync($"demo-{node}");

        (await stage.StatusAsync())["findings"].ShouldMatch($"has the address.*masterplan {advice}");
        if (moved.Contains("master"))
            (await stage.RefuseAsync("bootstrap demo")).ShouldContain(advice);
        var changes = await stage.ChangesAsync((await stage.SucceedAsync(advice)).Run);

        changes.Count(change => change.Contains("Deleting instance")).ShouldBe(replaced);
        await ShouldExistAsync(stage, "configmap/kept");
        await Task.Delay(TimeSpan.FromSeconds(30), stage.Clock);
        (await stage.StatusAsync())["findings"].ShouldNotContain("key");
    }
}
